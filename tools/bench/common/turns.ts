import { at } from '../../common/lists.ts';
import type { CommandLoad } from './command-load.ts';
import { pause } from './program.ts';
import { after, runCommands } from './command-load.ts';
import type { Figures } from './recorder.ts';
import type { Server } from './server.ts';
import { inTurn, median, sum } from './statistics.ts';

interface ServerLoad extends CommandLoad {
  server: Server;
  /** Another load that runs meanwhile. */
  beside?: CommandLoad;
}

export interface Rounds {
  rounds: number;
  seconds: number;
}

/** The figures of a load, with what its server has used per command. */
export interface Run extends Figures {
  microseconds: number;
  readBytes: number;
}

/** A slow machine needs as many requests as a fast one until V8 has compiled their path. */
const warmingPipelines = 5_000;

/**
 * Runs several loads in turns, after a round that warms the servers up. The order alternates, so
 * that a drift of the machine meets all alike. All loads send the same number of commands, so that
 * the servers end with the same history. Returns the runs of each load.
 */
export async function takeTurns(loads: ServerLoad[], { rounds, seconds }: Rounds) {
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
  const count = Math.ceil((seconds * rates.length) / sum(rates.map((rate) => 1 / rate)));
  const runs = loads.map((): Run[] => []);
  for (let round = 0; round < rounds; round++) {
    for (const [i, load] of inTurn(round, [...loads.entries()])) {
      await settle(servers);
      at(runs, i).push(await measure({ ...load, count }));
    }
  }
  return runs;
}

export async function measure({ server, beside, ...load }: ServerLoad): Promise<Run> {
  const before = server.usage();
  let isOver = false;
  const [run] = await Promise.all([
    runCommands({ port: server.port, ...load }).finally(() => (isOver = true)),
    beside && runCommands({ port: server.port, ...beside, isOver: () => isOver }),
  ]);
  const now = server.usage();
  const perCommand = (name: keyof typeof now) => (now[name] - before[name]) / run.count;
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
export async function settle(servers: Server[], patienceMs = 2_000) {
  const used = () => sum(servers.map((server) => server.usage().processorSeconds));
  const endMs = performance.now() + patienceMs;
  for (;;) {
    const before = used();
    await pause(100);
    const isBusy = used() - before > 0.025 && performance.now() < endMs;
    if (!isBusy && !(await Promise.all(servers.map((server) => server.isSaving()))).includes(true))
      return;
  }
}

export function medianOf<Name extends string>(runs: Record<NoInfer<Name>, number>[], figure: Name) {
  return median(runs.map((run) => run[figure]));
}

/** The median of the ratios within each round, in which the machine was in nearly one state. */
export function ratioOf<Name extends string>(
  runs: Record<NoInfer<Name>, number>[],
  others: typeof runs,
  figure: Name,
) {
  return median(runs.map((run, round) => run[figure] / at(others, round)[figure]));
}
