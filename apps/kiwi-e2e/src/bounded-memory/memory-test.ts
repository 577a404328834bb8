/**
 * No command ends a node. Every case runs against large, cold and oddly shaped values, under the
 * smallest heap that the manual allows. The node must answer or refuse, and start again.
 */
import { rmSync } from 'node:fs';
import { messageOf } from '@kiwi/kernel';
import type { ValueType } from '@kiwi/keyspace';
import { KiwiCluster } from '../harness/kiwi-cluster.ts';
import { backgroundWork } from './background-work.ts';
import type { Databases } from './background-work.ts';
import { callsOf, forms } from './calls.ts';
import type { Form } from './calls.ts';
import { casesByType, genericCases, keylessCases } from './command-cases.ts';
import type { Cases } from './command-cases.ts';
import {
  copyData,
  expectAlive,
  fill,
  heaps,
  send,
  smallNodeFlags,
  startSmall,
} from './small-node.ts';
import { keysOf, shapes } from './values.ts';
import type { ShapeName } from './values.ts';

export interface MemoryTestOptions {
  readonly type: ValueType;
  /** Chooses among the names of the trials, such as `HGETALL KEY (many, script)`. */
  readonly only: RegExp;
  readonly log: (line: string) => void;
}

/** Each has a database of its own, so that one case can consume the values of all. */
const layouts: readonly (readonly [ShapeName, Form])[] = [
  ['many', 'pipeline'],
  ['many', 'multi'],
  ['many', 'script'],
  ['largest', 'alone'],
  ['crowded', 'alone'],
  ['lump', 'multi'],
];

/** The manual adds working memory for large values and results, which only `many` lacks. */
const heapOf = (shape: ShapeName): number =>
  shape === 'many' ? heaps.smallest : heaps.forLargestValues;

interface Trial {
  readonly shape: ShapeName;
  readonly db: number;
}

const isFirstOfShape = ({ shape, db }: Trial): boolean => layouts[db - 1]?.[0] !== shape;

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
  for (const heap of Object.values(heaps)) failures.push(...(await runTrials(options, heap)));
  return failures;
}

/** Runs the trials that have this heap. */
async function runTrials({ type, only, log }: MemoryTestOptions, heap: number): Promise<string[]> {
  const trialsOf = (line: string) =>
    layouts
      .map(([shape, form], db) => ({ shape, form, db, name: `${line} (${shape}, ${form})` }))
      .filter(({ shape, name }) => heapOf(shape) === heap && only.test(name));
  const { keeping, consuming } = casesOf(type);
  const works = backgroundWork(type)
    .map(({ name, cause }) => ({ name, cause, trials: trialsOf(name).filter(isFirstOfShape) }))
    .filter(({ trials }) => trials.length > 0);
  const all = [
    ...[...keeping, ...consuming].flatMap(trialsOf),
    ...works.flatMap(({ trials }) => trials),
  ];
  if (all.length === 0) return [];
  log(`The heap has ${heap} MiB.`);
  const cluster = await KiwiCluster.prepared(1, smallNodeFlags);
  const [node, saved] = [cluster.node(0), `${cluster.directory}-saved`];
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
      log(`ok    ${name}, ${Date.now() - startedMs} ms ${outcome ?? ''}`);
      return true;
    } catch (error) {
      failures.push(`${type}: ${name}: ${messageOf(error)}`);
      log(`FAIL  ${name}: ${messageOf(error)}`);
      return false;
    }
  }

  async function restartAfter(what: string): Promise<void> {
    await attempt(`the start after ${what}`, () => node.kill().then(() => startSmall(node, heap)));
  }

  async function run(line: string): Promise<void> {
    for (const { shape, form, db, name } of trialsOf(line)) {
      const commands = forms[form](callsOf(line, shapes[shape]), keysOf(shapes[shape]));
      const refusal = async () => /^-.{0,60}/m.exec(await send(node, db, commands))?.[0];
      if (!(await attempt(name, refusal))) await restore();
    }
  }

  try {
    await startSmall(node, heap);
    for (const [db, shape] of databasesOf(all)) await fill(node, db, type, shape);
    await node.stop();
    copyData(cluster.directory, saved);
    await startSmall(node, heap);
    for (const line of keeping) await run(line);
    await restartAfter('the cases that keep their values');
    for (const line of consuming.filter((one) => trialsOf(one).length > 0)) {
      await restore();
      await run(line);
      await restartAfter(line);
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
