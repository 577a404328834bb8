import { describe, expect, it } from '@jest/globals';
import { jsonLine, textLine } from './change-line.ts';
import type { Change } from './change-line.ts';

const id = '1800000000025-1';
const bytesOf = (text: string) => Buffer.from(text).toString('latin1');
const set = (key: string, value?: string, type = 'string'): Change => ({
  id,
  op: 'set',
  key,
  type,
  ...(value !== undefined && { value }),
});
const hash = set('h', '*2\r\n$1\r\nf\r\n$2\r\n\xff\n\r\n', 'hash');

describe('a change as text', () => {
  it.each<[Change, string]>([
    [set('k', bytesOf('grün "x" \\')), String.raw`set "k" string "grün \"x\" \\"`],
    [
      set('\x1b[2J', bytesOf('\n\u009b\u202e')),
      String.raw`set "\x1b[2J" string "\n\xc2\x9b\xe2\x80\xae"`,
    ],
    [hash, String.raw`set "h" hash ["f" "\xff\n"]`],
    [set('long'), 'set "long" string (value not recorded)'],
    [{ ...set('', ''), deadline: '0' }, 'set "" string "" until 1970-01-01T00:00:00.000Z'],
    [{ ...set('', ''), deadline: '9000000000000000' }, 'set "" string "" until 9000000000000000'],
    [{ id, op: 'del', key: 'k' }, 'del "k"'],
    [{ id, op: 'reset' }, 'reset (all keys were replaced)'],
  ])('is one harmless line: %j', (change, text) => {
    expect(textLine(change).replace(/^\d\d:\d\d:00\.025 /, '')).toBe(text);
  });
});

describe('a change as JSON', () => {
  it('keeps every character, and escapes those that a terminal obeys', () => {
    const value = '\ufeffü\x1b\x7f\u009b\u2028\u202e\u{e0001}';
    const line = jsonLine({ ...set('k', bytesOf(value)), deadline: '7' });
    expect(line).toMatch(/^[ -~ü]+$/);
    expect(JSON.parse(line)).toEqual({ ...set('k', value), deadline: 7 });
  });

  it('has the elements of a collection, and other bytes than UTF-8 in base64', () => {
    expect(JSON.parse(jsonLine(hash))).toEqual({ ...hash, value: ['f', { base64: '/wo=' }] });
  });
});
