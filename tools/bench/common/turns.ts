import { pause } from './program.ts';
import { after, runCommands } from './command-load.ts';
import { inTurn, median } from './statistics.ts';

/** A slow machine needs as many requests as a fast one until V8 has compiled their path. */
const warmingPipelines = 5_000;

/**
 * Runs several loads in turns, after a round that warms the servers up. The order alternates, so
 * that a drift of the machine meets all alike. All loads send the same number of commands, so that
 * the servers end with the same history. Returns the runs of each load.
 *
 * @param loads each with a `server`, and with what `runCommands` needs
 */
export async function takeTurns(loads, { rounds, seconds }) {
  const servers = loads.map(({ server }) => server);
  const rates = [];
  for (const load of loads) {
    await settle(servers);
    const isLate = after(seconds / 2);
    let pipelines = 0;
    const isOver = () => ++pipelines > warmingPipelines && isLate();
    rates.push((await measure({ ...load, isOver })).rate);
  }
  // An average run then takes the wanted time.
  const count = Math.ceil(
    (seconds * rates.length) / rates.reduce((sum, rate) => sum + 1 / rate, 0),
  );
  const runs = loads.map(() => []);
  for (let round = 0; round < rounds; round++) {
    for (const [i, load] of inTurn(round, [...loads.entries()])) {
      await settle(servers);
      runs[i].push(await measure({ ...load, count }));
    }
  }
  return runs;
}

/**
 * Runs a load, and adds to its figures what the server has used per command. The load `beside` runs
 * meanwhile.
 */
export async function measure({ server, beside = null, ...load }) {
  const before = server.usage();
  let isOver = false;
  const [run] = await Promise.all([
    runCommands({ port: server.port, ...load }).finally(() => (isOver = true)),
    beside && runCommands({ port: server.port, ...beside, isOver: () => isOver }),
  ]);
  const now = server.usage();
  const perCommand = (name) => (now[name] - before[name]) / run.count;
  return {
    ...run,
    microseconds: 1e6 * perCommand('processorSeconds'),
    readBytes: perCommand('readBytes'),
  };
}

/**
 * Waits until no server writes a checkpoint or rewrites its log, so that no run pays for an earlier
 * one. Other work, such as a merge, shows only as CPU time and gets up to `patienceMs`.
 */
export async function settle(servers, patienceMs = 2_000) {
  const used = () => servers.reduce((sum, server) => sum + server.usage().processorSeconds, 0);
  const endMs = performance.now() + patienceMs;
  for (;;) {
    const before = used();
    await pause(100);
    const isBusy = used() - before > 0.025 && performance.now() < endMs;
    if (!isBusy && !(await Promise.all(servers.map((server) => server.isSaving()))).includes(true))
      return;
  }
}

export function medianOf(runs, figure) {
  return median(runs.map((run) => run[figure]));
}

/** The median of the ratios within each round, in which the machine was in nearly one state. */
export function ratioOf(runs, others, figure) {
  return median(runs.map((run, round) => run[figure] / others[round][figure]));
}
