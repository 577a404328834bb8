import { execFile } from 'node:child_process';
import { serverProgram } from './server-program.ts';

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
        timeout: options.timeoutMs ?? 20_000,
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
  runProgram(process.execPath, [serverProgram, ...args]);
