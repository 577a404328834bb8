import { expect, it } from '@jest/globals';
import { ReplySplitter, textOf } from './reply-splitter.ts';

const replies = [
  ...['+OK\r\n', '-ERR no\r\n', ':-5\r\n', '$-1\r\n', '*-1\r\n', '*0\r\n', '_\r\n', '$0\r\n\r\n'],
  ...['$12\r\n\r\n*2\r\n$1\r\n\xff\n\r\n', '@1\r\nw\r\n', '=6\r\ntxt:\r\n\r\n'],
  '%2\r\n+a\r\n~2\r\n#t\r\n,1.5\r\n(7\r\n*2\r\n*-1\r\n$1\r\nx\r\n',
];

it('finds the same replies however the bytes arrive', () => {
  const text = replies.join('');
  for (let size = 1; size <= text.length; size++) {
    const found: string[] = [];
    const splitter = new ReplySplitter((reply) => found.push(textOf(reply)));
    for (let at = 0; at < text.length; at += size) splitter.feed(text.slice(at, at + size));
    expect(found).toEqual(replies);
  }
});
