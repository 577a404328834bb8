import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const ignored = new Set(['dist', 'node_modules', 'out-tsc']);

function* specsIn(folder) {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (entry.isDirectory() && !ignored.has(entry.name)) yield* specsIn(path);
    else if (entry.name.endsWith('.spec.ts')) yield path;
  }
}

/** Returns the spec files whose text matches a pattern. */
export function specsWith(pattern) {
  const specs = [...specsIn('apps'), ...specsIn('libs')];
  return specs.filter((spec) => pattern.test(readFileSync(spec, 'utf8')));
}
