import { execFileSync } from 'node:child_process';
import { root } from '../../docs/repository-files.ts';

/** Runs a program on the host, and returns the last line of its output. */
export function onHost(program: string, args: readonly string[], cwd = root): string {
  const output = execFileSync(program, args, { cwd, encoding: 'utf8', maxBuffer: Infinity });
  return output.trimEnd().split('\n').at(-1) ?? '';
}
