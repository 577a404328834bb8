import { hashedLengthMax } from './long-names.ts';

/**
 * The value that a fixed table has for a client's word. Plain access would find `constructor` in
 * every table. It would also enter a long word into V8's own table of property names, where such
 * words take quadratic time (see `hashedLengthMax`).
 */
export function lookUp<V>(table: Readonly<Record<string, V>>, word: string): V | undefined {
  return word.length <= hashedLengthMax && Object.hasOwn(table, word) ? table[word] : undefined;
}
