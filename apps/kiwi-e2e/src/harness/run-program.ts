import { execFile, execFileSync } from 'node:child_process';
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

/** Where a program is installed. Throws if it is not. */
export const programPath = (program: string): string =>
  execFileSync('which', [program], { encoding: 'utf8' }).trim();

/** Whether a program is installed. Warns if it is not, because tests will be skipped. */
export function isInstalled(program: string): boolean {
  try {
    programPath(program);
    return true;
  } catch {
    console.warn(`LEFT OUT: ${program} is not installed, tests that need it do not run`);
    return false;
  }
}
