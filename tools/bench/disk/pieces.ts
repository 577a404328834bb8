// Writes and reads the pieces of large values, beside Kvrocks.
import { at } from '../../common/lists.ts';
import { after, fill, repeating } from '../common/command-load.ts';
import { frame } from '../common/commands.ts';
import { grouped, megabytes } from '../common/program.ts';
import { atMost, milliseconds, ratio } from '../common/scorecard.ts';
import { inTurn } from '../common/statistics.ts';
import { measure, medianOf, ratioOf, settle } from '../common/turns.ts';
import type { Run } from '../common/turns.ts';
import { withoutPageCache } from './page-cache.ts';
import { peakDuring } from './peak.ts';
import { mergesPatienceMs } from './trial.ts';
import type { Trial } from './trial.ts';
import type { Read } from './values.ts';

const readBytesMax = 32 * 1024;
/** Few, so that the elements stay cold. */
const readsPerRound = 2_000;

export async function fillValues(trial: Trial) {
  const { node, stores, values, card } = trial;
  for (const key of values.keys) {
    const rates: number[] = [];
    const peak = await peakDuring(node, async () => {
      for (const server of stores) {
        const framesOf = (n: number) => [values.frameOf(key, n)];
        const { rate } = await fill({ port: server.port, to: values.commands, framesOf });
        rates.push((rate * values.length) / values.commands);
        await settle([server], mergesPatienceMs);
      }
    });
    const name = `elements per second into a ${key} of ${megabytes(values.bytesEach)}`;
    card.add([name, grouped(at(rates, 0)), trial.ofKvrocks(rates, grouped)]);
    trial.reportMemory('  most memory', peak);
  }
}

export async function measureColdPieces(trial: Trial) {
  const { stores, values, card } = trial;
  for (const name of values.reads) {
    const runs = await withoutPageCache(stores, () => readInTurns(trial, name));
    const [own = [], kvrocks] = runs;
    const cells = [`cold ${name}, p50 of one client`, milliseconds(medianOf(own, 'p50Ms'))];
    if (kvrocks) {
      const factor = ratioOf(own, kvrocks, 'p50Ms');
      const beside = `${milliseconds(medianOf(kvrocks, 'p50Ms'))} in Kvrocks (${ratio(factor)})`;
      card.add([...cells, beside], atMost(factor, 1));
    } else card.add(cells);
    const bytes = runs.map((some) => medianOf(some, 'readBytes'));
    card.add(
      ['  bytes read', grouped(at(bytes, 0)), trial.ofKvrocks(bytes, grouped)],
      atMost(at(bytes, 0), readBytesMax, grouped),
    );
  }
}

/** Time ends a run too, because Kvrocks finds a rank by counting the elements before it. */
async function readInTurns({ stores, values, options }: Trial, name: Read) {
  const commandsOf = repeating(() => [frame(...values.randomRead(name)[0])]);
  const runs = stores.map((): Run[] => []);
  for (let round = 0; round <= options.rounds; round++) {
    for (const [i, server] of inTurn(round, [...stores.entries()])) {
      await settle(stores);
      const limits = { count: readsPerRound, isOver: after(options.seconds) };
      at(runs, i).push(await measure({ server, commandsOf, clients: 1, depth: 1, ...limits }));
    }
  }
  return runs.map((some) => some.slice(1));
}
