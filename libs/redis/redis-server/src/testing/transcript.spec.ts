import { expect, it } from '@jest/globals';
import { hasReply } from './transcript.ts';

it.each(['_', '*1\r\n$1\r\nk', '*2\r\n$1\r\nk\r\n$1\r\nl'])(
  'does not take the invalidation of %j for a reply',
  (keys) => {
    const push = `>2\r\n$10\r\ninvalidate\r\n${keys}\r\n`;
    const received = ['', push, push + push, `${push}$1\r\n1\r\n`, `_\r\n${push}`];
    expect(received.map(hasReply)).toEqual([false, false, false, true, true]);
  },
);
