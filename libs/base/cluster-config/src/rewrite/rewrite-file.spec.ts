import { createHash } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import { parseConfig } from '../parse-config.ts';
import { decodeText } from '../sources/text-encoding.ts';
import { rewriteFile } from './rewrite-file.ts';

const port = { name: 'port', value: '7400' };
const password = { name: 'requirepass', value: 'gr"ün' };
const limits = { name: 'client-output-buffer-limit', value: 'normal 0 0 0 slave 1 1 1' };

describe('A rewritten file', () => {
  it.each([['[server]\r\nport = 7379 # Größe\r\n'], ['port 7379 # Größe\r\nhz 10\r\n']])(
    'keeps the byte-order mark, line ends and comment of %j',
    (text) => {
      expect(rewriteFile(Buffer.from(`\uFEFF${text}`), [port])).toEqual(
        Buffer.from(`\uFEFF${text.replace('7379', '7400')}`),
      );
    },
  );

  it.each([
    ['[server]\nrequirepass = "a #b" # Größe #ß\n# ä\n# ö\n'],
    ['requirepass "a #b" # Größe #ß\n# ä\n# ö\n'],
  ])('keeps comments that are not in UTF-8, as in %j', (text) => {
    const value = Buffer.from('"gr\\"ün"').toString('latin1');
    expect(rewriteFile(Buffer.from(text, 'latin1'), [password])).toEqual(
      Buffer.from(text.replace('"a #b"', value), 'latin1'),
    );
  });

  it('keeps the comment of a repeated directive', () => {
    const rewritten = rewriteFile(Buffer.from('port 1\nport 2 # since May\n'), [port]);
    expect(decodeText(rewritten)).toBe('port 7400\n# since May\n');
  });

  it('has the new password where Redis repeated the old one', () => {
    const hash = (text: string): string => createHash('sha256').update(text).digest('hex');
    const file = (text: string): Buffer =>
      Buffer.from(`requirepass ${text}\nuser default on #${hash(text)} ~* &* +@all\n`);
    expect(rewriteFile(file('old'), [{ name: 'requirepass', value: 'new' }])).toEqual(file('new'));
  });

  it('may be a redis.conf', () => {
    const text = [
      '# ours',
      'port 7379',
      'client-output-buffer-limit normal 0 0 0',
      'client-output-buffer-limit pubsub 1 1 1',
      'hz 10',
      '',
    ].join('\n');
    const rewritten = rewriteFile(Buffer.from(text), [port, password, limits]);
    expect(decodeText(rewritten)).toBe(
      [
        '# ours',
        'port 7400',
        'client-output-buffer-limit normal 0 0 0 slave 1 1 1',
        'hz 10',
        'requirepass "gr\\"ün"',
        '',
      ].join('\n'),
    );
    const file = { name: 'redis.conf', text: decodeText(rewritten) };
    const parameterRules = { names: ['client-output-buffer-limit'], check: () => null };
    const { server } = parseConfig({ file, env: {}, argv: [], parameterRules });
    expect(server).toMatchObject({ port: 7400, requirepass: 'gr"ün' });
  });

  it('has each parameter in the place where it takes effect', () => {
    const changes = [
      { name: 'maxmemory', value: '1024' },
      { name: 'timeout', value: '5' },
    ];
    const rewrite = (text: string): string => decodeText(rewriteFile(Buffer.from(text), changes));
    const own = '[server]\nmaxmemory_bytes = "2gb" # much\n';
    expect(rewrite(own)).toBe(
      '[server]\nmaxmemory_bytes = 1024 # much\n\n[parameters]\ntimeout = "5"\n',
    );
    const both = '[server]\nmaxmemory_bytes = 1\n[parameters]\nmaxmemory = "2gb"\ntimeout = 1\n';
    expect(rewrite(both)).toBe(both.replace('2gb', '1024').replace('timeout = 1', 'timeout = "5"'));
  });
});
