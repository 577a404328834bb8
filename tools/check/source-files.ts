import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const ignored = new Set(['dist', 'node_modules', 'out-tsc']);

function* filesIn(folder: string): Generator<string> {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    if (entry.isDirectory() && !ignored.has(entry.name)) yield* filesIn(path);
    else if (entry.name.endsWith('.ts')) yield path;
  }
}

/** Returns the TypeScript files below a folder or of all projects, with their specs. */
export function sourceFiles(folder?: string): string[] {
  return (folder === undefined ? ['apps', 'libs'] : [folder]).flatMap((one) => [...filesIn(one)]);
}

/** Returns the spec files whose text matches a pattern. */
export function specsWith(pattern: RegExp): string[] {
  const specs = sourceFiles().filter((file) => file.endsWith('.spec.ts'));
  return specs.filter((spec) => pattern.test(readFileSync(spec, 'utf8')));
}
