import { execFile, spawn } from 'node:child_process';
import type { ChildProcessByStdio, SpawnOptions } from 'node:child_process';
import type { Readable } from 'node:stream';
import { serverMainOf } from './kiwi-command.ts';
import { patienceMs } from './wait-until.ts';

/** The server as it was built, or that of another release. */
export const serverProgram = process.env['E2E_SERVER'] ?? serverMainOf();

/** A program whose output can be read. */
export type RunningProgram = ChildProcessByStdio<null, Readable, Readable>;

const running = new Set<RunningProgram>();

/**
 * Starts a program that ends with the tests of its file at the latest, even if one of them fails.
 */
export function startChild(
  program: string,
  args: readonly string[],
  options: Omit<SpawnOptions, 'stdio'>,
): RunningProgram {
  const child = spawn(program, [...args], { ...options, stdio: ['ignore', 'pipe', 'pipe'] });
  running.add(child);
  child.once('exit', () => running.delete(child));
  return child;
}

/**
 * Kills all programs that still run with kill -9. Any that remained would keep the test runner
 * alive.
 */
export async function killChildren(): Promise<void> {
  const exits = [...running].map(
    (child) => new Promise((resolve) => child.once('exit', resolve).kill('SIGKILL')),
  );
  await Promise.all(exits);
}

export interface ProgramResult {
  readonly code: number;
  readonly output: string;
}

/** Runs a program to its end. Returns standard output and standard error together. */
export function runProgram(
  program: string,
  args: readonly string[],
  options: {
    readonly cwd?: string;
    readonly env?: NodeJS.ProcessEnv;
    readonly timeoutMs?: number;
  } = {},
): Promise<ProgramResult> {
  return new Promise((resolve) => {
    execFile(
      program,
      [...args],
      {
        timeout: options.timeoutMs ?? patienceMs,
        env: { ...process.env, NODE_OPTIONS: '', ...options.env },
        cwd: options.cwd,
      },
      (error, stdout, stderr) => {
        const code = error === null ? 0 : typeof error.code === 'number' ? error.code : -1;
        resolve({ code, output: stdout + stderr });
      },
    );
  });
}

/** Runs the program `kiwi`. */
export const runKiwi = (...args: readonly string[]): Promise<ProgramResult> =>
  // Node.js would parse the certificates of this machine at every start.
  runProgram(process.execPath, [serverProgram, ...args], {
    env: { NODE_EXTRA_CA_CERTS: undefined },
  });
