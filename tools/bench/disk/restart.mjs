import { atMost } from '../common/scorecard.mjs';
import { measure } from '../common/turns.mjs';
import { grouped, seconds } from '../common/program.mjs';
import { timedRestart } from '../common/timed-restart.mjs';
import { coldLoad } from './cold.mjs';
import { withoutPageCache } from './page-cache.mjs';

/** Cold writes are the slowest to replay. These are nearly as many as start a checkpoint. */
const writesBeforeKill = 32_000;

export async function measureRestarts(trial) {
  await restart(trial, 'stop', 'restart after a stop', 2_000);
  const count = Math.ceil(writesBeforeKill * Math.min(1, trial.options.scale));
  await restart(
    trial,
    'kill',
    `restart after ${grouped(count)} cold writes and kill -9`,
    10_000,
    (server) => measure({ ...coldLoad(trial, server, 'SET'), depth: 16, count }),
  );
  trial.reportMemory('  most memory of the new process', trial.node.memory().highest);
}

async function restart(trial, how, name, limitMs, prepare = () => undefined) {
  const times = [];
  for (const server of trial.stores) {
    await prepare(server);
    times.push(await timedRestart(server, how, () => withoutPageCache([server])));
  }
  const cells = [name, seconds(times[0]), trial.ofKvrocks(times, seconds)];
  trial.card.add(cells, atMost(times[0], limitMs, seconds));
}
