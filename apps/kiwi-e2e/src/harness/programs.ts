import { realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { findProgram } from '@kiwi/test-needs';
import type { Program } from '@kiwi/test-needs';

export function pathOf(program: Program): string {
  const path = findProgram(program);
  if (path !== null) return path;
  throw new Error(`${program} is missing: run "sudo tools/test-programs/install.sh" first`);
}

/** The Python whose environment has this program. */
export const pythonOf = (program: Program): string =>
  join(dirname(realpathSync(pathOf(program))), 'python3');
