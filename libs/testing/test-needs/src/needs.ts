import { appendFileSync } from 'node:fs';
import { findProgram } from './programs.ts';
import type { Program } from './programs.ts';

/** Jest's `describe` or `it`. */
export interface Skippable {
  readonly skip: unknown;
}

/** Returns `describe` or `it` itself if all these programs are installed, and its `skip` if not. */
export function needs<T extends Skippable>(define: T, ...wanted: readonly Program[]): T['skip'] {
  const missing = wanted.filter((program) => findProgram(program) === null);
  return missing.length === 0 ? define : skipped(define, missing);
}

/**
 * Works like {@link needs}, for something that is no program, such as the right to mount a disk.
 */
export function needsThat<T extends Skippable>(define: T, isMet: boolean, what: string): T['skip'] {
  return isMet ? define : skipped(define, [what]);
}

/** The reporter in `tools/jest/skips.ts` names the file, and lists it at the end of the run. */
function skipped<T extends Skippable>(define: T, missing: readonly string[]): T['skip'] {
  const file = process.env['TEST_MISSING_FILE'];
  if (file !== undefined) appendFileSync(file, missing.map((what) => `${what}\n`).join(''));
  return define.skip;
}
