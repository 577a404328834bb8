import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/**
 * The total size of all files in a directory and below. Files that disappear in the meantime count
 * as 0.
 */
export function bytesIn(directory: string) {
  let sum = 0;
  for (const entry of readdirSync(directory, { recursive: true, encoding: 'utf8' })) {
    const status = statSync(join(directory, entry), { throwIfNoEntry: false });
    if (status?.isFile()) sum += status.size;
  }
  return sum;
}
