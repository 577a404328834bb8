import { describe, expect, it } from '@jest/globals';
import { PrefixTree } from './prefix-tree.ts';

describe('a tree of prefixes', () => {
  const long = 'a'.repeat(40);
  const prefixes = ['', 'a', 'ab', 'b', long, `${long}b`];
  const tree = new PrefixTree<string>();
  for (const prefix of prefixes) tree.add(prefix, prefix);

  it.each(['', 'a', 'abc', 'c', long.slice(1), long, `${long}bc`])('finds those of %j', (key) => {
    const found: string[] = [];
    tree.match(key, (prefix) => found.push(prefix));
    expect(found).toEqual(prefixes.filter((prefix) => key.startsWith(prefix)));
  });
});
