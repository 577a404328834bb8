import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { reportFailure } from '../../common/errors.ts';
import { describeEnvironment } from './environment.ts';
import type { Definition, OptionsOf } from './options.ts';
import { stopBenchmark } from './redis-benchmark.ts';
import { helpText, parseOptions } from './options.ts';

export type Cleanup = (undo: () => unknown) => void;

/** What `runProgram` provides. */
export interface Program<Options = unknown> {
  options: Options & { nodeFlags: string[] };
  directory: string;
  cleanup: Cleanup;
}

/**
 * Runs a measurement. Parses its options, and provides a directory that is removed afterwards.
 * Undoes everything registered with `cleanup(undo)`, last in, first out, even after errors and
 * Ctrl-C.
 */
export async function runProgram<D extends Definition>(
  definition: D,
  measure: (program: Program<OptionsOf<D>>) => Promise<void>,
) {
  const cleanups: (() => unknown)[] = [];
  let cleaning: Promise<void> | null = null;
  const cleanUp = () => {
    cleaning ??= (async () => {
      stopBenchmark();
      while (cleanups.length > 0) await cleanups.pop()?.();
    })();
    return cleaning;
  };
  const interrupt = async () => {
    await cleanUp();
    process.exit(130);
  };
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, interrupt);
  // The reader of a pipe, such as `head`, may end first.
  process.stdout.on('error', interrupt);
  try {
    const options = parseOptions(process.argv.slice(2), definition);
    if (options === null) return void process.stdout.write(helpText(definition));
    // In the repository and not in /tmp, which may be in memory, because the disk is half of the
    // measurement.
    mkdirSync('bench-results', { recursive: true });
    const directory = mkdtempSync(resolve('bench-results', 'tmp-'));
    cleanups.push(() => rmSync(directory, { recursive: true, force: true }));
    await measure({ options, directory, cleanup: (undo) => cleanups.push(undo) });
    say(describeMachine());
  } catch (error) {
    if (cleaning === null) reportFailure(error);
    process.exitCode = 1;
  } finally {
    await cleanUp();
  }
}

export function say(text: string) {
  process.stdout.write(`${text}\n`);
}

export function pause(ms: number) {
  return new Promise<void>((resume) => setTimeout(resume, ms));
}

/** `1,234,567` */
export function grouped(value: number) {
  return Math.round(value).toLocaleString('en');
}

export function megabytes(bytes: number) {
  return `${(bytes / 1e6).toFixed(0)} MB`;
}

export function seconds(ms: number) {
  return `${(ms / 1000).toFixed(2)} s`;
}

function describeMachine() {
  const { cpu, cores, node, commit, uncommittedChanges } = describeEnvironment();
  const state = uncommittedChanges ? ' with uncommitted changes' : '';
  return `${cores} x ${cpu}, Node.js ${node}, commit ${commit?.slice(0, 10)}${state}`;
}
