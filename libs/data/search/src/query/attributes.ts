import { weightMax } from '../limits.ts';
import { foldCase } from '../text/fold-case.ts';
import { quoted } from '../text/quoted.ts';
import type { QueryScanner } from './query-scanner.ts';
import type { QueryNode } from './query-tree.ts';
import { readVectorOption } from './vector-clauses.ts';

/** Takes `=>` if this bracket follows it, and the bracket. */
export function acceptArrow(scanner: QueryScanner, bracket: '{' | '['): boolean {
  scanner.skipBlanks();
  const start = scanner.at;
  if (scanner.accept('=>') && scanner.accept(bracket)) return true;
  scanner.at = start;
  return false;
}

/**
 * Reads the attributes of `=>{$name: value; ...}`, if they come next.
 *
 * @param readValue gets each name in small letters, and returns false for one that it does not know
 */
export function readAttributes(scanner: QueryScanner, readValue: (name: string) => boolean): void {
  if (!acceptArrow(scanner, '{')) return;
  while (!scanner.accept('}')) {
    const start = scanner.at;
    scanner.countClauses(1);
    scanner.expect('$');
    const name = scanner.word('the name of an attribute');
    scanner.expect(':');
    if (!readValue(foldCase(name))) {
      throw scanner.error(`the attribute ${quoted(name)} is not supported here`, start);
    }
    if (!scanner.accept(';') && scanner.next !== '}') throw scanner.error('expected ; or }');
  }
}

/** The node with the attributes that follow it. Null stands for a clause of stop words. */
export function withAttributes(scanner: QueryScanner, plain: QueryNode | null): QueryNode | null {
  let node = plain;
  let weight = 1;
  readAttributes(scanner, (name) => {
    if (name === 'weight') {
      weight = scanner.number(
        `a weight from 0 to ${weightMax}`,
        (it) => it >= 0 && it <= weightMax,
      );
    } else if (name === 'slop') {
      const slop = scanner.number('a slop', (it) => Number.isSafeInteger(it) && it >= -1);
      if (node?.kind === 'and') node = { ...node, slop: slop < 0 ? null : slop };
    } else if (name === 'inorder') {
      const inOrder = readBoolean(scanner);
      if (node?.kind === 'and') node = { ...node, inOrder };
    } else if (name === 'phonetic') {
      return !readBoolean(scanner);
    } else if (node?.kind === 'vectorRange') {
      const option = readVectorOption(scanner, name, node.distanceName);
      if (option === null) return false;
      node = { ...node, ...option };
    } else return false;
    return true;
  });
  return node === null || weight === 1 ? node : { kind: 'weighted', weight, child: node };
}

function readBoolean(scanner: QueryScanner): boolean {
  const start = scanner.at;
  const value = foldCase(scanner.value('true or false'));
  if (value !== 'true' && value !== 'false') throw scanner.error('expected true or false', start);
  return value === 'true';
}
