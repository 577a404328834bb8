import { describe, expect, it } from '@jest/globals';
import { parseConfig } from '../index.ts';
import { decodeText } from './text-encoding.ts';

const parse = (bytes: Uint8Array) =>
  parseConfig({ file: { name: 'my.conf', text: decodeText(bytes) }, env: {}, argv: [] });

describe.each([
  ['TOML', '# Größe\r\n[server]\r\nport = 7400 # für\r\nrequirepass = "grün"\r\n'],
  ['the format of Redis', '# Größe\r\n\r\nport 7400 # für\r\nrequirepass "grün"\r\n'],
])('A configuration file in %s', (_, text) => {
  it.each(['', '\uFEFF'])('is read as UTF-8 after the prefix %j', (mark) => {
    const { server } = parse(Buffer.from(mark + text));
    expect(server).toMatchObject({ port: 7400, requirepass: 'grün' });
  });

  it('may have any bytes in its comments', () => {
    const { server } = parse(Buffer.from(text.replace('grün', 'x'), 'latin1'));
    expect(server).toMatchObject({ port: 7400, requirepass: 'x' });
  });

  it.each([
    ['"grün"', 'my.conf:4: the file is not in UTF-8; save it as UTF-8'],
    ['\x93x\x94', 'my.conf:4: the file is not in UTF-8; save it as UTF-8'],
    ['"#grün"', 'my.conf:4: server.requirepass: the value is not in UTF-8'],
  ])('is refused with the value %s in a code page', (value, message) => {
    expect(() => parse(Buffer.from(text.replace('"grün"', value), 'latin1'))).toThrow(message);
  });

  it.each([
    ['with a byte-order mark, as from PowerShell', Buffer.from(`\uFEFF${text}`, 'utf16le')],
    ['without that mark', Buffer.from(text, 'utf16le')],
    ['with the high byte first', Buffer.from(text, 'utf16le').swap16()],
  ])('is refused in UTF-16 %s', (_form, bytes) => {
    expect(() => parse(bytes)).toThrow(/my.conf:\d: the file is not in UTF-8, but .* UTF-16/);
  });
});

it('A value of the environment that is not in UTF-8 is refused', () => {
  // Node.js represents an invalid byte in this way.
  expect(() => parseConfig({ env: { KIWI_REQUIREPASS: 'gr\uFFFDn' }, argv: [] })).toThrow(
    'KIWI_REQUIREPASS: server.requirepass: the value is not in UTF-8',
  );
});

it.each(['a\u00A0b', 'gru\u0308n'])('The password %j is kept, with a notice', (password) => {
  const { server, notices } = parse(Buffer.from(`requirepass "${password}"`));
  expect(server.requirepass).toBe(password);
  expect(notices).toEqual([expect.stringContaining('my.conf:1: server.requirepass: the password')]);
});
