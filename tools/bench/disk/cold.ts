import { at } from '../../common/lists.ts';
import { atLeast, atMost, milliseconds, ratio } from '../common/scorecard.ts';
import type { Format } from '../common/scorecard.ts';
import type { Server } from '../common/server.ts';
import { medianOf, ratioOf, settle, takeTurns } from '../common/turns.ts';
import { grouped } from '../common/program.ts';
import type { Run } from '../common/turns.ts';
import { bareReads, blockBytes, measureReads } from './device.ts';
import type { BareReads } from './device.ts';
import type { Command } from './keys.ts';
import { withoutPageCache } from './page-cache.ts';
import type { Trial } from './trial.ts';

const countedReads = 5_000;
/** So few keys that the round before the measurement brings them into memory. */
const fewHotKeys = 30;

export async function measureColdReads(trial: Trial) {
  const { directory, keys, options } = trial;
  const bare = await bareReads(directory, keys.dataBytes, options.seconds);
  await withoutPageCache(trial.stores, async () => {
    await measureLatency(trial, bare);
    await measureRate(trial, bare);
    await countReads(trial);
  });
}

function coldLoad({ keys }: Trial, server: Server, name: Command, clients = 50) {
  return { server, commandsOf: keys.onCold(name), clients, depth: 1 };
}

async function measureLatency(trial: Trial, bare: BareReads) {
  const { node, stores, keys, card, options } = trial;
  const hotLoad = { server: node, commandsOf: keys.onHot('GET', fewHotKeys), clients: 1, depth: 1 };
  const coldLoads = stores.map((server) => coldLoad(trial, server, 'GET', 1));
  const [hot = [], own = [], kvrocks] = await takeTurns([hotLoad, ...coldLoads], options);
  const p50 = (runs: Run[]) => medianOf(runs, 'p50Ms');
  const parts = `${milliseconds(p50(hot))} hot, ${milliseconds(bare.p50Ms)} a bare read`;
  card.add(
    ['cold GET, p50 of one client', milliseconds(p50(own)), parts],
    atMost(p50(own), p50(hot) + bare.p50Ms + 0.1, milliseconds),
  );
  if (!kvrocks) return;
  const factor = ratioOf(own, kvrocks, 'p50Ms');
  const beside = `${milliseconds(p50(kvrocks))} in Kvrocks (${ratio(factor)})`;
  card.add(['  against Kvrocks', milliseconds(p50(own)), beside], atMost(factor, 1));
}

async function measureRate(trial: Trial, bare: BareReads) {
  const loads = trial.stores.map((server) => coldLoad(trial, server, 'GET'));
  const [own = [], kvrocks] = await takeTurns(loads, trial.options);
  const rate = medianOf(own, 'rate');
  const beside = `${grouped(bare.rate)} bare reads (${ratio(rate / bare.rate)})`;
  trial.card.add(
    ['cold GET per second, 50 clients', grouped(rate), beside],
    atLeast(rate / bare.rate, 0.7),
  );
  if (kvrocks) trial.reportRates('  against Kvrocks', own, 'in Kvrocks', kvrocks, 1);
}

async function countReads(trial: Trial) {
  const runs: Awaited<ReturnType<typeof measureReads>>[] = [];
  for (const server of trial.stores) {
    await settle(trial.stores);
    runs.push(await measureReads({ ...coldLoad(trial, server, 'GET'), count: countedReads }));
  }
  const report = (name: string, figure: 'readBytes' | 'reads', limit: number, format: Format) => {
    const values = runs.map((run) => run[figure] ?? NaN);
    const cells = [name, format(at(values, 0)), trial.ofKvrocks(values, format)];
    trial.card.add(cells, atMost(at(values, 0), limit, format));
  };
  report('bytes read per cold GET', 'readBytes', 1.05 * blockBytes, grouped);
  if (at(runs, 0).reads !== null)
    report('  reads of the device', 'reads', 1.05, (n) => n.toFixed(2));
}
