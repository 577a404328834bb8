/**
 * A file system lists a directory in no order, and only completely. So the files of a large folder
 * are kept in a tree beside it, whose directories are named by the beginnings of their names:
 *
 *     log.d/00000/000/012/000000000123456-….gz
 *     data.d/9f/9f86d081…
 *
 * Kiwi 1.2 knows only the folder itself, so a file may be in either place. It only ever moves into
 * the tree. Whoever looks into the folder first therefore misses none.
 */
import { basename, dirname, join } from 'node:path';
import type { NameRange } from '../backup-target.ts';
import { isWithin } from '../format/listing.ts';

/** Calls `visit` for the entries of a directory, until it returns false. */
export type Scan = (
  directory: string,
  visit: (name: string, isDirectory: boolean) => boolean | undefined,
) => Promise<void>;

export const treeOf = (folder: string): string => `${join(folder, '.')}.d`;

/** The place of a file in the tree of its folder. Null for a kind of which there are few. */
export function pathInTree(path: string): string | null {
  const name = basename(path);
  const parts =
    /^(\d{5})(\d{3})(\d{3})\d{4}-[\d-]+\.(?:gz|json)$/.exec(name) ??
    /^([\da-f]{2})[\da-f]{62}$/.exec(name);
  return parts && join(treeOf(dirname(path)), ...parts.slice(1), name);
}

/** The first or the last names of a range, in ascending order. It holds twice its limit at most. */
export async function namesIn(
  scan: Scan,
  folder: string,
  range: NameRange,
  end: 'first' | 'last',
): Promise<string[]> {
  const { after = '', before, limit } = range;
  let names: string[] = [];
  let open = range;
  const trim = (): string[] => {
    const sorted = [...new Set(names)].sort();
    names = end === 'first' ? sorted.slice(0, limit) : sorted.slice(-limit);
    if (names.length < limit) return names;
    open = { ...range, ...(end === 'first' ? { before: names.at(-1) } : { after: names[0] }) };
    return names;
  };
  /** Resolves with the number of files that it has found in the range. */
  const walk = async (directory: string, prefix: string | null, wanted: number) => {
    const children: string[] = [];
    let found = 0;
    await scan(directory, (name, isDirectory) => {
      if (isDirectory) return void children.push(name);
      if (name.endsWith('.tmp') || !isWithin(name, range)) return;
      found++;
      if (isWithin(name, open) && names.push(name) >= 2 * limit) trim();
    });
    if (prefix === null) return found;
    for (const child of end === 'first' ? children.sort() : children.sort().reverse()) {
      const start = prefix + child;
      if (start < after.slice(0, start.length) || (before !== undefined && start >= before))
        continue;
      found += await walk(join(directory, child), start, wanted - found);
      if (found >= wanted) break;
    }
    return found;
  };
  await walk(folder, null, limit);
  if (folder !== '') await walk(treeOf(folder), '', limit);
  return trim();
}
