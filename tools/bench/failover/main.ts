// Measures how long writes pause when the leader dies: npm run bench -- failover.
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { at } from '../../common/lists.ts';
import { buildHelp, buildsOf } from '../common/builds.ts';
import { pause, runProgram, say } from '../common/program.ts';
import { inTurn, median } from '../common/statistics.ts';
import { startNodes } from './nodes.ts';
import type { Nodes } from './nodes.ts';
import { Writer } from './writer.ts';

/** Duration of writes before the kill, so that it hits an active cluster. */
const warmUpMs = 300;
/** A round fails without a success after this time. */
const roundTimeoutMs = 30_000;

const definition = {
  command: 'bench -- failover',
  summary:
    'Kills the leader of three nodes with kill -9 while a program writes all the time, and measures\n' +
    `how long it takes until writes succeed again.\n${buildHelp}`,
  numbers: {
    rounds: [20, 1, 10_000, 'leaders to kill'],
    'interval-ms': [2, 1, 1_000, 'each surviving node gets a write this often'],
    'aim-ms': [500, 1, 60_000, 'exit with 1 when the median is not below this'],
  },
  texts: { against: [null, 'other builds, separated by commas, whose clusters take turns'] },
} as const;

type Round = Awaited<ReturnType<typeof measure>>;

interface Cluster {
  name: string;
  nodes: Nodes;
  rounds: Round[];
}

await runProgram(definition, async ({ options, directory, cleanup }) => {
  const clusters: Cluster[] = [];
  for (const build of buildsOf('.', options.against)) {
    const nodes = await startNodes(mkdtempSync(join(directory, 'data-')), options.nodeFlags, build);
    cleanup(() => nodes.stop());
    clusters.push({ name: build.name, nodes, rounds: [] });
  }
  for (let round = 1; round <= options.rounds; round++) {
    for (const { name, nodes, rounds } of inTurn(round, clusters)) {
      // A node that starts would take the processor from the election of another cluster.
      for (const cluster of clusters) await cluster.nodes.settled();
      const result = await measure(nodes, round, options['interval-ms']);
      rounds.push(result);
      say(`round ${round}, ${name}: ${describe(result)}`);
      nodes.launch(result.killed);
    }
  }
  for (const cluster of clusters) report(cluster, options['aim-ms']);
});

async function measure(nodes: Nodes, round: number, intervalMs: number) {
  const killed = await nodes.settled();
  const survivors = [1, 2, 3].filter((id) => id !== killed);
  const writers = survivors.map(
    (id) => new Writer(at(nodes.ports, id - 1), `failover:${round}:${id}`, intervalMs),
  );
  await pause(warmUpMs + Math.random() * 200);
  const elections = watchElections(nodes);
  const { killedAt, goneAt } = await nodes.kill(killed);
  // Sent after the leader had died, so it cannot have committed them.
  const successes = writers.map((writer) => writer.firstSuccessAfter(goneAt));
  const first = await withTimeout(Promise.race(successes));
  const all = await withTimeout(Promise.all(successes));
  nodes.onLine(() => undefined);
  await Promise.all(writers.map((writer) => writer.finish(10_000)));
  return {
    killed,
    firstMs: first - killedAt,
    bothMs: Math.max(...all) - killedAt,
    noticedMs: since(killedAt, elections.begun),
    leaderMs: since(killedAt, elections.won),
    ballots: elections.ballots,
    faults: writers.flatMap((writer) => writer.faults),
  };
}

/**
 * The times at which the survivors began to look for a leader and at which one was elected,
 * measured when their log lines arrive here.
 */
function watchElections(nodes: Nodes) {
  const seen: { begun: number | null; won: number | null; ballots: number } = {
    begun: null,
    won: null,
    ballots: 0,
  };
  nodes.onLine((_, line) => {
    if (line.includes('"election"')) {
      seen.begun ??= performance.now();
      if (line.includes('"pre":false')) seen.ballots++;
    } else if (line.includes('"role":"leader"')) seen.won ??= performance.now();
  });
  return seen;
}

function report({ name: build, rounds }: Cluster, aimMs: number) {
  const line = (name: string, figure: keyof Round & `${string}Ms`) => {
    const values = rounds.map((round) => round[figure]).filter((value) => value !== null);
    if (values.length === 0) return `${name.padEnd(44)}unknown`;
    const min = Math.min(...values);
    const mid = median(values);
    const max = Math.max(...values);
    return `${name.padEnd(44)}min ${ms(min)}  median ${ms(mid)}  max ${ms(max)}`;
  };
  const faults = rounds.flatMap((round) => round.faults);
  say(`\n${build}, from kill -9 to ...`);
  say(line('a survivor looks for a new leader', 'noticedMs'));
  say(line('a survivor leads', 'leaderMs'));
  say(line('the first write through a survivor succeeds', 'firstMs'));
  say(line('writes succeed through both survivors', 'bothMs'));
  const again = rounds.filter((round) => round.ballots > 1).length;
  say(
    `Rounds with more than one ballot: ${again}. Errors, lost or doubled writes: ${faults.length}.`,
  );
  for (const fault of faults.slice(0, 10)) say(`  ${fault}`);
  const middle = median(rounds.map((round) => round.firstMs));
  const good = middle < aimMs && faults.length === 0;
  say(
    `rounds=${rounds.length} median_ms=${middle.toFixed(0)} aim_ms=${aimMs} faults=${faults.length} ${good ? 'met' : 'MISSED'}`,
  );
  if (!good) process.exitCode = 1;
}

function describe({ killed, firstMs, bothMs, noticedMs, leaderMs, faults }: Round) {
  const steps = `noticed ${ms(noticedMs)}, elected ${ms(leaderMs)}, both nodes ${ms(bothMs)}`;
  return `leader ${killed} killed, first write after ${ms(firstMs)} (${steps})${faults.length > 0 ? ` ${faults.length} FAULTS` : ''}`;
}

function since(begin: number, time: number | null) {
  return time === null ? null : time - begin;
}

function ms(value: number | null) {
  return value === null ? '?' : `${value.toFixed(0)} ms`;
}

function withTimeout<T>(promise: Promise<T>) {
  let timer: NodeJS.Timeout;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(
      () => reject(new Error(`No write succeeded within ${roundTimeoutMs / 1000} s.`)),
      roundTimeoutMs,
    );
  });
  return Promise.race([promise, timeout]).finally(() => clearTimeout(timer));
}
