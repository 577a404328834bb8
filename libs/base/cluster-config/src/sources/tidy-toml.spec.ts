import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { parse } from 'smol-toml';
import { parseConfig } from '../index.ts';
import { tomlLiteral } from '../schema/literals.ts';
import { tidyToml } from './tidy-toml.ts';

const env = { KIWI_CLUSTER_SECRET_FILE: 'secret' };
const file = (text: string) => ({ file: { name: 'cluster.conf', text }, env, argv: [] });

const clean = `[server]
port = 7379
binding = "127.0.0.1"
mode = "proxy"
requirepass = "it's #1"
maxmemory_bytes = 2147483648
[cluster]
enabled = true
node_id = 1
members = ["1:127.0.0.1:7379", "2:127.0.0.1:7380"]
data_dir = 'C:\\kiwi\\new\\table'
`;

describe('A file that is not quite TOML', () => {
  it.each<[string, (text: string) => string]>([
    ['as it is', (text) => text],
    ['with typographic quotes', (text) => text.replaceAll(/"(.*?)"/g, '“$1”')],
    ['with German quotes', (text) => text.replaceAll(/"(.*?)"/g, '„$1“')],
    ['with one quote of each kind', (text) => text.replaceAll(/"([^",]*?)"\n/g, '"$1”\n')],
    ['with yes', (text) => text.replace('true', 'yes')],
    ['with "true"', (text) => text.replace('true', '"true"')],
    ['with words in capitals', (text) => text.replace('"proxy"', 'Proxy').replace('true', 'TRUE')],
    ['without quotes', (text) => text.replaceAll(/"([\w.:]+)"/g, '$1')],
    ['with numbers in quotes', (text) => text.replaceAll(/= (\d+)$/gm, '= "$1"')],
    ['with a size', (text) => text.replace('2147483648', '2gb')],
    [
      'with a path in double quotes',
      (text) => text.replaceAll("'C:\\kiwi\\new\\table'", '"C:\\kiwi\\new\\table"'),
    ],
    [
      'with a path without quotes',
      (text) => text.replaceAll("'C:\\kiwi\\new\\table'", 'C:\\kiwi\\new\\table'),
    ],
    ['with no-break spaces', (text) => text.replaceAll(' = ', '\u00A0=\u00A0')],
    ['with invisible characters', (text) => text.replaceAll('\n', '\u200B\n')],
    ['with old line ends', (text) => text.replaceAll('\n', '\r')],
    ['with the code fence of a web page', (text) => `\`\`\`toml\n${text}\`\`\`\n`],
    ['with comments behind the values', (text) => text.replaceAll(/(?<=[^\]])$/gm, '  # why')],
  ])('gives the same settings %s', (_, change) => {
    const changed = change(clean);
    const values = (text: string) =>
      parseConfig(file(text)).settings.map(({ path, value }) => [path, value]);
    expect(values(changed)).toEqual(values(clean));
  });

  it('does not change a password', () => {
    for (const [written, password] of [
      ['007', '007'],
      ['4711', '4711'],
      ['1_000', '1_000'],
      ['1e3', '1e3'],
      ['2026-12-18', '2026-12-18'],
      ['true', 'true'],
      ['a b', 'a b'],
      ["it's", "it's"],
      ['x # why', 'x'],
      ['"“x”"', '“x”'],
      [String.raw`"\\"`, '\\'],
      [String.raw`"a\\b"`, 'a\\b'],
    ] as const) {
      const { requirepass } = parseConfig(file(`[server]\nrequirepass = ${written}`)).server;
      expect([written, requirepass]).toEqual([written, password]);
    }
  });

  it.each([
    ['requirepass = a#b', /^cluster\.conf:2:\d+: not valid TOML: .*; put text in double quotes$/m],
    ["requirepass = 'a", /^cluster\.conf:2:\d+: not valid TOML: a quote is missing$/m],
    ['x = "a", "b"', /^cluster\.conf:2:\d+: not valid TOML: .*; put a list in square brackets$/m],
    ['port 7379', /^cluster\.conf:2:\d+: not valid TOML: .*; write key = value$/m],
    ['port: 7379', /^cluster\.conf:2:\d+: not valid TOML: .*; write key = value$/m],
    ['requirepass = "a', /^cluster\.conf:2:\d+: not valid TOML: a quote is missing$/m],
    ['x = "\0"', /the file is not in UTF-8/],
  ])('is refused where %j may mean several things', (line, message) => {
    const error = (() => {
      try {
        return parseConfig(file(`[server]\n${line}\n`));
      } catch (caught) {
        return (caught as Error).message.replaceAll(/^ +/gm, '');
      }
    })();
    expect(error).toMatch(message);
  });
});

describe('Tidying', () => {
  it('does not change valid TOML, except in Windows paths', async () => {
    const text = fc.string({ unit: 'binary' }).filter((one) => !/^(\w:|\\)/.test(one));
    const value = fc.oneof(text, fc.integer(), fc.boolean(), fc.array(text));
    const spaced = fc.constantFrom('', ' ', '\t', '  # comment "\'“', ' # = [');
    await fc.assert(
      fc.property(fc.array(fc.tuple(value, spaced)), (values) => {
        const lines = values.map(([one, end], i) => `key-${i} = ${tomlLiteral(one)}${end}`);
        const document = `[section] # "\n${lines.join('\n')}\n`;
        expect(parse(tidyToml(document))).toEqual(parse(document));
      }),
    );
  });

  it('keeps strings and lists with several lines', () => {
    const text =
      'a = """\nx = y\n"""\nb = [\n  "1", # one\n  "2",\n]\nc = { d = 1 }\n"e f" = \'g\'\n';
    expect(tidyToml(text)).toBe(text);
  });
});
