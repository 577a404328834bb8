/**
 * No command ends a node. Every case runs against large, cold and oddly shaped values, under the
 * smallest heap that the manual allows, and on a nearly full node without a budget. The node must
 * answer or refuse, and start again.
 */
import { rmSync } from 'node:fs';
import { messageOf } from '@kiwi/kernel';
import type { ValueType } from '@kiwi/keyspace';
import { KiwiCluster } from '@kiwi/test-cluster';
import { backgroundWork } from './background-work.ts';
import type { Databases } from './background-work.ts';
import { callsOf, forms } from './calls.ts';
import type { Form } from './calls.ts';
import { casesByType, genericCases, keylessCases } from './command-cases.ts';
import type { Cases } from './command-cases.ts';
import { setups } from './setups.ts';
import type { Setup } from './setups.ts';
import {
  copyData,
  expectAlive,
  fill,
  fillUp,
  plainNodeFlags,
  send,
  smallNodeFlags,
  startSmall,
} from './small-node.ts';
import { keysOf, shapes } from './values.ts';
import type { ShapeName } from './values.ts';

export interface MemoryTestOptions {
  readonly types: readonly ValueType[];
  /** Chooses among the names of the trials, such as `HGETALL KEY (many, script)`. */
  readonly only: RegExp;
  /** A slow case has only one form in a run. Three turns in a row give it all forms. */
  readonly turn: number;
  /** How many nodes are tried at the same time. */
  readonly jobs: number;
  readonly log: (line: string) => void;
}

interface Trial {
  readonly name: string;
  readonly line: string;
  readonly shape: ShapeName;
  readonly form: Form;
  readonly db: number;
}

/** These types take longest, so they begin first. */
const slowTypes: readonly ValueType[] = ['hash', 'set', 'zset'];

const databasesOf = (trials: readonly Trial[]): Databases =>
  new Map(trials.map(({ db, shape }) => [db, shapes[shape]]));

export function casesOf(type: ValueType): Cases {
  const all = [genericCases, casesByType[type], ...(type === 'hash' ? [keylessCases] : [])];
  return {
    keeping: all.flatMap(({ keeping }) => keeping),
    consuming: all.flatMap(({ consuming }) => consuming),
  };
}

/** Runs each trial once. Returns those that have failed, each with its reason. */
export async function testMemory(options: MemoryTestOptions): Promise<string[]> {
  const failures: string[] = [];
  const queue = options.types
    .toSorted((a, b) => slowTypes.indexOf(b) - slowTypes.indexOf(a))
    .flatMap((type) => setups.map((setup) => () => runTrials(type, setup, options)))
    .values();
  const work = async (): Promise<void> => {
    for (const run of queue) failures.push(...(await run()));
  };
  await Promise.all(Array.from({ length: options.jobs }, work));
  return failures;
}

/**
 * The trials of a case, in rounds that use each database at most once.
 *
 * @param turn chooses one of the forms of each shape
 */
function roundsOf(line: string, { layouts }: Setup, only: RegExp, turn?: number): Trial[][] {
  const rounds: Trial[][] = [];
  for (const [db, [shape, formsOfShape]] of layouts.entries()) {
    formsOfShape
      .map((form) => ({ name: `${line} (${shape}, ${form})`, line, shape, form, db }))
      .filter(({ name }) => only.test(name))
      .filter((_, i, { length }) => turn === undefined || i === turn % length)
      .forEach((trial, round) => (rounds[round] ??= []).push(trial));
  }
  return rounds;
}

/** Builds the data once. Whatever consumes them gets a copy of their directory. */
async function runTrials(
  type: ValueType,
  setup: Setup,
  { only, turn, log }: MemoryTestOptions,
): Promise<string[]> {
  const { heap, hasBudget } = setup;
  // Trials are slow if their values come from disk, or if the node restarts after each.
  const keeping = casesOf(type).keeping.flatMap((line, i) =>
    roundsOf(line, setup, only, hasBudget ? turn + i : undefined).flat(),
  );
  const consuming = casesOf(type).consuming.flatMap((line, i) =>
    roundsOf(line, setup, only, turn + i),
  );
  const works = backgroundWork(type, hasBudget)
    .map((work) => ({ ...work, trials: roundsOf(work.name, setup, only)[0] ?? [] }))
    .filter(({ trials }) => trials.length > 0);
  const all = [...keeping, ...consuming.flat(), ...works.flatMap(({ trials }) => trials)];
  if (all.length === 0) return [];
  const title = `${type}, heap ${heap}`;
  const cluster = await KiwiCluster.prepared(1, hasBudget ? smallNodeFlags : plainNodeFlags);
  const node = cluster.node(0);
  const saved = `${cluster.directory}-saved`;
  const failures: string[] = [];
  const cleanUp = (): void => {
    node.signal('SIGKILL');
    for (const path of [saved, cluster.directory]) rmSync(path, { recursive: true, force: true });
  };
  process.once('exit', cleanUp);

  async function restore(): Promise<void> {
    await node.kill();
    copyData(saved, cluster.directory);
    await startSmall(node, heap);
  }

  async function attempt(name: string, trial: () => Promise<string | void>): Promise<boolean> {
    const startedMs = Date.now();
    try {
      const outcome = await trial();
      await expectAlive(node);
      log(`ok    ${title}: ${name}, ${Date.now() - startedMs} ms ${outcome ?? ''}`);
      return true;
    } catch (error) {
      failures.push(`${title}: ${name}: ${messageOf(error)}`);
      log(`FAIL  ${title}: ${name}: ${messageOf(error)}`);
      return false;
    }
  }

  async function restartAfter(what: string): Promise<void> {
    await attempt(`the start after ${what}`, () => node.kill().then(() => startSmall(node, heap)));
  }

  async function run(trials: readonly Trial[]): Promise<void> {
    for (const { name, line, shape, form, db } of trials) {
      const commands = forms[form](callsOf(line, shapes[shape]), keysOf(shapes[shape]));
      const refusal = async () => /^-.{0,60}/m.exec(await send(node, db, commands))?.[0];
      if (!(await attempt(name, refusal))) await restore();
    }
  }

  async function build(): Promise<void> {
    await startSmall(node, heap);
    for (const [db, shape] of databasesOf(all)) await fill(node, db, type, shape);
    if (!hasBudget) await fillUp(node);
    // Each copy then starts without replaying the log.
    await send(node, 0, [['SAVE']]);
    await node.stop();
    copyData(cluster.directory, saved);
    await startSmall(node, heap);
  }

  try {
    if (!(await attempt('building the values', build))) return failures;
    await run(keeping);
    await restartAfter('the cases that keep their values');
    for (const round of consuming) {
      await restore();
      await run(round);
      await restartAfter(round.map(({ name }) => name).join(' and '));
    }
    for (const { name, cause, trials } of works) {
      await restore();
      if (await attempt(name, () => cause(node, databasesOf(trials), heap)))
        await restartAfter(name);
    }
    return failures;
  } finally {
    process.off('exit', cleanUp);
    await node.kill();
    cleanUp();
  }
}
