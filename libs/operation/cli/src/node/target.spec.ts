import { expect, it } from '@jest/globals';
import { parseTarget, targetAt } from './target.ts';

it.each([
  ['10.0.0.1:7380', 'http://10.0.0.1:7380', 'default', null],
  ['kiwi.example', 'http://kiwi.example:7379', 'default', null],
  ['[::1]:7380', 'http://[::1]:7380', 'default', null],
  ['redis://ada:p%40ss@host:1', 'http://host:1', 'ada', 'p@ss'],
  ['redis://:secret@host', 'http://host:7379', 'default', 'secret'],
  ['rediss://host', 'https://host:7379', 'default', null],
])('%s is %s', (text, origin, user, password) => {
  expect(parseTarget(text)).toEqual({ origin, user, password });
});

it.each(['', 'host:port', 'ftp://host', 'redis://'])('"%s" is refused with an example', (text) => {
  expect(() => parseTarget(text)).toThrow(/is not an address. Use host:port/);
});

it('other members are asked with the same credentials', () => {
  const target = parseTarget('rediss://ada:secret@host:1');
  expect(targetAt(target, 'other:2')).toEqual({ ...target, origin: 'https://other:2' });
});
