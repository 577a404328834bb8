import { describe, expect, it } from '@jest/globals';
import { parseConfig } from '../index.ts';
import { decodeText, detectEncoding } from './text-encoding.ts';

const text = '# Größe\r\n[server]\r\nport = 7400\r\nrequirepass = "grün"\r\n';
const utf16 = Buffer.from(text, 'utf16le');

const parse = (bytes: Uint8Array) =>
  parseConfig({ file: { name: 'cluster.conf', text: decodeText(bytes) }, env: {}, argv: [] });

describe('A configuration file', () => {
  it.each<[string, Uint8Array]>([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a byte-order mark', Buffer.from(`\uFEFF${text}`)],
    ['UTF-16 with a byte-order mark, as from PowerShell', Buffer.from(`\uFEFF${text}`, 'utf16le')],
    ['UTF-16 without a byte-order mark', utf16],
    ['big-endian UTF-16', Buffer.from(utf16).swap16()],
  ])('is read in %s', (_, bytes) => {
    expect(decodeText(bytes)).toBe(text);
    expect(parse(bytes).server).toMatchObject({ port: 7400, requirepass: 'grün' });
  });

  it('may have comments in any code page, and the quotation marks of Windows', () => {
    const bytes = Buffer.from(
      '# Gr\xf6\xdfe\n[server]\nport\xa0=\xa07400\nrequirepass = \x93x\x94\n',
      'latin1',
    );
    expect(detectEncoding(bytes)).toBe('unknown');
    expect(parse(bytes).server).toMatchObject({ port: 7400, requirepass: 'x' });
  });

  it('is refused with the line if a value depends on the code page', () => {
    expect(() => parse(Buffer.from(text, 'latin1'))).toThrow(
      'cluster.conf:4: server.requirepass: the letters of this value are ambiguous, since the file is not in UTF-8; save it as UTF-8',
    );
  });
});

it('A value of the environment that is not in UTF-8 is refused', () => {
  // Node.js represents an invalid byte in this way.
  expect(() => parseConfig({ env: { KIWI_REQUIREPASS: 'gr\uFFFDn' }, argv: [] })).toThrow(
    'KIWI_REQUIREPASS: server.requirepass: the value is not in UTF-8',
  );
});
