import { at } from '../../common/lists.ts';
import { fill } from '../common/command-load.ts';
import { frame, keyOf, valueOf } from '../common/commands.ts';
import type { Dataset } from '../common/dataset.ts';
import { bytesIn } from '../common/directory-size.ts';
import { atMost, ratio } from '../common/scorecard.ts';
import type { Server } from '../common/server.ts';
import { sum } from '../common/statistics.ts';
import { settle } from '../common/turns.ts';
import { grouped, megabytes } from '../common/program.ts';
import { valueBytes } from './keys.ts';
import { peakDuring } from './peak.ts';
import { mergesPatienceMs } from './trial.ts';
import type { Trial } from './trial.ts';

const parts = 10;
const keysPerBatch = 1_000;

interface Part {
  rate: number;
  peak: number;
}

/** Starts the servers and writes the keys. */
export async function fillServers(trial: Trial) {
  const { card, keys, options } = trial;
  trial.node = await trial.startKiwi('node', trial.flags);
  trial.inMemory = await trial.startKiwi('in-memory', options.nodeFlags);
  const inMemory = await fillInParts(trial.inMemory, keys.hot);
  await settle([trial.inMemory]);
  const own = await fillInParts(trial.node, keys.all, (count, { rate, peak }) =>
    card.add([
      `${grouped(count)} keys are written`,
      `${grouped(rate)}/s`,
      `${megabytes(peak)} resident`,
    ]),
  );
  const merging = await peakDuring(trial.node, () => settle([trial.node], mergesPatienceMs));
  trial.reportRates('new keys per second', [rateOf(own)], 'in memory', [rateOf(inMemory)], 0.6);
  const peakUpTo = (count: number) => Math.max(...own.slice(0, count).map(({ peak }) => peak));
  trial.reportMemory('most memory during the fill', Math.max(merging, peakUpTo(parts)));
  const perKey = (peakUpTo(parts) - peakUpTo(parts / 2)) / (keys.all.keys / 2);
  const bytes = (value: number) => `${value.toFixed(1)} bytes`;
  card.add(['  growth per key in the second half', bytes(perKey)], atMost(perKey, 4, bytes));

  if (trial.kvrocks !== null) await fillKvrocks(trial.kvrocks, keys.all.keys);
  const written = trial.stores.map((server) => server.usage().writtenBytes / keys.dataBytes);
  card.add(
    ['bytes written per byte of data', ratio(at(written, 0)), trial.ofKvrocks(written, ratio)],
    atMost(at(written, 0), 10),
  );
  reportFiles(trial);
}

export function reportFiles(trial: Trial) {
  const sizes = trial.stores.map(({ directory }) => bytesIn(directory) / trial.keys.dataBytes);
  const name = `files against ${megabytes(trial.keys.dataBytes)} of data`;
  trial.card.add(
    [name, ratio(at(sizes, 0)), trial.ofKvrocks(sizes, ratio)],
    atMost(at(sizes, 0), 2),
  );
}

async function fillInParts(
  server: Server,
  dataset: Dataset,
  report?: (count: number, part: Part) => void,
) {
  const figures = [];
  let present: Dataset | null = null;
  for (let part = 1; part <= parts; part++) {
    const next = dataset.scaled(part / parts);
    const beginMs = performance.now();
    const peak = await peakDuring(server, () => next.fill(server.port, present));
    const rate = (1000 * dataset.keys) / parts / (performance.now() - beginMs);
    figures.push({ rate, peak });
    report?.(next.keys, { rate, peak });
    present = next;
  }
  return figures;
}

/** The rate over all parts except the first, in which V8 still compiles. */
function rateOf([, ...figures]: Part[]) {
  return { rate: figures.length / sum(figures.map(({ rate }) => 1 / rate)) };
}

/** Kvrocks syncs after each command of a pipeline, so single SETs would take hours. */
async function fillKvrocks(server: Server, count: number) {
  const framesOf = (batch: number) => {
    const args = ['MSET'];
    for (let n = batch * keysPerBatch; n < Math.min(count, (batch + 1) * keysPerBatch); n++) {
      args.push(keyOf(n), valueOf(n, valueBytes));
    }
    return [frame(...args)];
  };
  await fill({ port: server.port, to: Math.ceil(count / keysPerBatch), framesOf });
  await settle([server], mergesPatienceMs);
}
