import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** An edit of the source. `find` must occur exactly once. */
export interface Edit {
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

/**
 * The files below `root` that a mutant changes, with its edits applied.
 *
 * @throws Error if an edit does not match exactly one place in the source
 */
export function editedFiles(
  root: string,
  { name, edits }: { readonly name: string; readonly edits: readonly Edit[] },
): ReadonlyMap<string, string> {
  const texts = new Map<string, string>();
  for (const { file, find, replace } of edits) {
    const parts = (texts.get(file) ?? readFileSync(join(root, file), 'utf8')).split(find);
    if (parts.length !== 2) {
      throw new Error(`${name}: ${file} holds the text ${parts.length - 1} times: ${find}`);
    }
    texts.set(file, parts.join(replace));
  }
  return texts;
}
