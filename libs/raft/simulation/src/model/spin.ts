import { execFile, spawnSync } from 'node:child_process';
import { cp, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

const folder = fileURLToPath(new URL('../../model', import.meta.url));

/** The order is that of `checks.pml`. */
const properties = [
  'oneLeaderPerTerm',
  'noEntryLost',
  'noStaleRead',
  'commitOnAQuorum',
  'majorityCanElect',
  'committedLogKept',
  'readOfOneHistory',
  'noKnownCopyElected',
  'noFalseAlarm',
] as const;
export type Property = (typeof properties)[number];

/** A file in the folder `model`, with the values of its macros. */
export interface Model {
  readonly file: 'raft.pml' | 'bootstrap.pml' | 'copies.pml';
  readonly macros: Readonly<Record<string, number>>;
}

interface Verdict {
  /** It is null if the search has visited every state and found nothing. */
  readonly violated: Property | null;
  readonly states: number;
  /** The steps that lead to the violation. */
  readonly trace: readonly string[];
}

export interface Search extends Model {
  readonly name: string;
  /** A mutant must break this property, and no other is checked. With null, all must hold. */
  readonly expected: Property | null;
  readonly effort: Effort;
}

export interface Effort {
  /** Optimizing the verifier takes seconds, so only a long search gains from it. */
  readonly optimization: 0 | 1 | 2;
  readonly memoryMegabytesMax: number;
  readonly depthMax: number;
  /** The hash table starts with two to the power of this many slots. */
  readonly hashBits: number;
}

/** Searches all states of a model with Spin. Throws if a limit has cut the search short. */
export async function search({ file, macros, expected, effort }: Search): Promise<Verdict> {
  await using scratch = await mkdtempDisposable(join(tmpdir(), 'kiwi-model-'));
  const cwd = scratch.path;
  const run = async (program: string, ...args: string[]) =>
    (await promisify(execFile)(program, args, { cwd })).stdout;
  const CHECKED =
    expected === null ? 2 ** properties.length - 1 : 2 ** properties.indexOf(expected);
  const defines = Object.entries({ ...macros, CHECKED }).map(([name, is]) => `-D${name}=${is}`);
  await cp(folder, cwd, { recursive: true });
  await run('spin', ...defines, '-a', file);
  // All variables are global, so partial order reduction would gain nothing.
  const options = ['-DSAFETY', '-DNOREDUCE', `-DMEMLIM=${effort.memoryMegabytesMax}`];
  await run('gcc', '-w', `-O${effort.optimization}`, ...options, '-o', 'pan', 'pan.c');
  // With -E, a run may end anywhere, as each does when it has used up its bounds.
  const report = await run('./pan', '-E', '-n', `-m${effort.depthMax}`, `-w${effort.hashBits}`);
  const verdict = readReport(report);
  if (verdict.violated === null) return { ...verdict, trace: [] };
  // The replay ends with the violation, and so with an exit code other than 0.
  const replay = spawnSync('spin', [...defines, '-T', '-t', file], { cwd }).stdout.toString();
  return { ...verdict, trace: replay.split('\n').filter((line) => line.startsWith('> ')) };
}

/** The verifier's exit code says nothing about its result. */
function readReport(report: string): Omit<Verdict, 'trace'> {
  const states = Number(/(\S+) states, stored/.exec(report)?.[1]);
  const violated = properties.find((name) => report.includes(`assertion violated ${name}`));
  if (violated !== undefined) return { violated, states };
  const isComplete = report.includes('errors: 0') && !/not completed|too small/.test(report);
  if (!isComplete || !(states > 0)) throw new Error(`The search is incomplete:\n${report}`);
  return { violated: null, states };
}
