import { afterEach, describe, expect, it } from '@jest/globals';
import { storedIndexes } from '@kiwi/commands';
import { until } from '@kiwi/redis-server/testing';
import { encodeCommand } from '@kiwi/resp-protocol';
import { plainReply } from '@kiwi/resp-protocol/testing';
import { startFollower } from './testing/follower.ts';
import { PartialRedis } from './testing/partial-redis.ts';

const idCharacters = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

/** The record of a module with one number, for a key of one letter or for none. */
function recordOf(module: string, key: string | null): string {
  const id = [...module].reduce((sum, one) => sum * 64n + BigInt(idCharacters.indexOf(one)), 0n);
  const start = key === null ? 'f7' : `0701${Buffer.from(key).toString('hex')}`;
  return `${start}81${(id << 10n).toString(16).padStart(16, '0')}020200`;
}

/** Follows a server that sends these records and commands, until it has all or halts. */
async function follow(
  records: readonly string[],
  lines: readonly string[],
  skips = 'no',
  replies = {},
) {
  const body = Buffer.from(`${records.join('')}ff${'00'.repeat(8)}`, 'hex');
  const file = Buffer.concat([Buffer.from('REDIS0012'), body]);
  const stream = lines.map((line) => encodeCommand(line.split(' ')).toString('latin1')).join('');
  const redis = await PartialRedis.start(file, file.length, stream, replies);
  const server = await startFollower();
  const client = await server.connect();
  cleanups.push(
    () => redis.stop(),
    () => server.stop(),
    () => client.close(),
  );
  const ask = async (line: string) => plainReply(await client.command(...line.split(' ')));
  await ask(`CONFIG SET kiwi-skip-unsupported ${skips}`);
  await ask(`REPLICAOF 127.0.0.1 ${redis.port}`);
  const end = new RegExp(
    `master_repl_offset:${100 + stream.length}\\r|data_missing|link_fault:it creates`,
  );
  await until(async () => end.test(String(await ask('INFO replication'))));
  return Object.assign(ask, { catalog: server.redis.context.coordinator.stateMachine.catalog });
}

it('applies the commands of JSON, Bloom filters and suggestions', async () => {
  const kiwi = await follow(
    [],
    [
      ...['JSON.SET j $ {"a":[1],"n":1}', 'JSON.ARRAPPEND j $.a 2.0', 'JSON.NUMINCRBY j $.n 2'],
      ...['BF.RESERVE b 0.001 100', 'BF.MADD b x y', 'FT.SUGADD s word 1'],
    ],
  );
  expect(await kiwi('JSON.GET j')).toBe('{"a":[1,2.0],"n":3}');
  expect(await kiwi('BF.MEXISTS b x y z')).toEqual([1, 1, 0]);
  expect(await kiwi('FT.SUGGET s w')).toEqual(['word']);
});

it("reads the CBOR of Redis 8.8, and applies JSON.MSET by Redis's rules", async () => {
  // The key j with {"a":1} in encoding 4.
  const document = '07016a' + '8145e25238df912c04' + '0504a1616101' + '00';
  const kiwi = await follow([document], ['JSON.MSET j $.b {"x":1} j $.b 2']);
  expect(await kiwi('JSON.GET j')).toBe('{"a":1,"b":{"x":1}}');
});

it.each([
  'JSON.SET d $.a.b.c 5',
  'JSON.SET d $.a.b.c 5 NX',
  'JSON.MSET d $.x 1 d $.a.b.c 5',
  'JSON.MERGE d $.a.b.c 5',
  'JSON.NUMINCRBY d $.a.n 5',
  'JSON.ARRAPPEND d $.a.list 5',
  'JSON.STRAPPEND d $.a.text "x"',
])('halts at %s, whose path only the source has created', async (line) => {
  const kiwi = await follow([], ['JSON.SET d $ {"a":{}}', line]);
  expect(await kiwi('INFO replication')).toMatch(/fault:its JSON.*json-auto-create-deep-paths/);
  expect(await kiwi('REPLICAOF NO ONE')).not.toBe('OK');
});

it('does not follow a Redis that says that it creates paths', async () => {
  const parameter = 'json-auto-create-deep-paths';
  const replies = { [`CONFIG GET ${parameter}`]: encodeCommand([parameter, 'yes']).toString() };
  const kiwi = await follow([], ['JSON.SET d $ {}'], 'no', replies);
  expect(await kiwi('INFO replication')).toMatch(/link_status:down.*set json-auto-create-deep/s);
  expect(await kiwi('EXISTS d')).toBe(0);
});

it.each([
  [[recordOf('TSDB-TYPE', 't')], [], 'a time series in the key "t"'],
  [[recordOf('trietype0', 't')], [], 'a list of suggestions in the key "t"'],
  [[recordOf('graphdata', 'g')], [], 'data of the module graphdata in the key "g"'],
  [[recordOf('Vk-Search', null)], [], storedIndexes],
  [
    [recordOf('ft_index0', null)],
    [],
    `${storedIndexes} (it refused FT._LIST: ERR unknown command)`,
  ],
  [[], ['FT.DICTADD i g a b'], 'the effect of FT.DICTADD'],
  [[], ['CF.ADD c x'], 'a cuckoo filter in the key "c"'],
])('halts at %s %s, or goes on without it', async (records, lines, what) => {
  const halted = await follow(records, lines);
  expect(await halted('INFO')).toContain(`link_fault:it has ${what}, which Kiwi lacks`);
  const kiwi = await follow(records, [...lines, 'SET s v'], 'yes');
  expect(await kiwi('INFO')).toContain(`kiwi_left_out_keys:1\r\nkiwi_left_out:${what}\r\n`);
  expect(await kiwi('KEYS *')).toEqual(['s']);
});

it('does not make a new filter of the later items of one that was left out', async () => {
  const kiwi = await follow([recordOf('bloomfltr', 'b')], ['BF.ADD b x', 'RENAME b c'], 'yes');
  expect(await kiwi('INFO')).toContain('left_out:a Bloom filter of Valkey in the key "c"\r\n');
  expect(await kiwi('DBSIZE')).toBe(0);
});

it('halts at a write that needs the deadline of a key that was left out', async () => {
  const kiwi = await follow([], ['TS.ADD t 1 1', 'PEXPIRE t 9000', 'SET t v KEEPTTL'], 'yes');
  expect(await kiwi('INFO')).toMatch(/link_fault:its SET of the key "t" .* was left out/);
});

describe('the search indexes of the Redis', () => {
  type Nested = string | readonly Nested[];
  const resp = (value: Nested): string =>
    typeof value === 'string' ? `+${value}\r\n` : `*${value.length}\r\n${value.map(resp).join('')}`;
  const infoOf = (...definition: readonly Nested[]) =>
    resp([
      ...['index_name', 'old', 'index_options', []],
      'index_definition',
      ['key_type', 'HASH', 'prefixes', ['p:'], 'default_score', '1', ...definition],
      ...['attributes', [['identifier', 'a', 'attribute', 'a', 'type', 'NUMERIC']]],
    ]);
  const replies = {
    'FT._LIST': resp(['old']),
    'FT.INFO old': infoOf(),
    'FT.ALIASLIST old': resp(['alias']),
    'FT.SYNDUMP old': resp(['tv', ['g']]),
    'FT.CONFIG GET DEFAULT_DIALECT': resp([['DEFAULT_DIALECT', '1']]),
  };
  const stored = [recordOf('ft_index0', null)];

  it('are asked for, and then follow its commands', async () => {
    const { catalog } = await follow(
      stored,
      [
        // The answers of the Redis have included these two.
        ...['FT._CREATEIFNX old SCHEMA z TAG', 'FT._ALTERIFNX old SCHEMA ADD a NUMERIC'],
        ...['FT._ALTERIFNX alias SCHEMA ADD b TAG', 'FT._CREATEIFNX new SCHEMA c TEXT'],
        ...['FT._CREATEIFNX gone SCHEMA d TEXT', 'FT._ALIASADDIFNX also gone'],
        ...['FT.ALIASUPDATE other new', 'FT._DROPINDEXIFX gone _FORCEKEEPDOCS'],
      ],
      'no',
      replies,
    );
    const { indexes, aliases } = catalog.current;
    expect(indexes.map(({ name, args }) => `${name} ${args.join(' ')}`)).toEqual([
      expect.stringMatching(/^old .*PREFIX 1 p: .*SCHEMA a NUMERIC b TAG/),
      'new SCHEMA c TEXT',
    ]);
    expect(Object.fromEntries(aliases)).toEqual({ alias: 'old', other: 'new' });
  });

  const refused = '-NOPERM no\r\n';

  it('bring their synonyms, their fields for scores, and the default dialect', async () => {
    const lines = [
      'FT.SYNUPDATE alias g TV telly',
      'FT._CREATEIFNX new SKIPINITIALSCAN SCHEMA c TAG',
    ];
    const kiwi = await follow(stored, lines, 'no', {
      ...replies,
      'FT.INFO old': infoOf('language_field', '__language', 'score_field', '__score'),
      'FT.CONFIG GET DEFAULT_DIALECT': refused,
      'CONFIG GET search-default-dialect': resp(['search-default-dialect', '2']),
    });
    const [old, added] = kiwi.catalog.current.indexes;
    expect(old?.synonyms?.join(' ')).toBe('tv,g telly,g');
    expect(old?.args.join(' ')).toContain('LANGUAGE_FIELD __language SCORE_FIELD __score');
    expect(added?.args.join(' ')).toMatch(/^ON HASH SCHEMA c TAG/);
    expect(await kiwi('CONFIG GET search-default-dialect')).toContain('2');
  });

  it.each(['FT.INFO old', 'FT.SYNDUMP old', 'FT.CONFIG GET DEFAULT_DIALECT'])(
    'halt the link without the permission for %s',
    async (call) => {
      const kiwi = await follow(stored, [], 'no', { ...replies, [call]: refused });
      expect(await kiwi('INFO')).toMatch(/link_fault:.*NOPERM.*Give its user the rules ~\* /);
    },
  );

  it.each([
    'FT._ALTERIFNX live SCHEMA ADD b TAG',
    'FT.SYNUPDATE live g a',
    'FT._DROPINDEXIFX live',
  ])('halt the link at %s, if that may be an alias', async (line) => {
    const kiwi = await follow(stored, [line], 'no', { ...replies, 'FT.ALIASLIST old': refused });
    expect(await kiwi('INFO')).toMatch(/link_fault:.*unknown search index or alias "live"/);
    expect(await (await follow(stored, [line], 'no', replies))('INFO')).toContain('link_status:up');
  });

  it('are not asked for if the file counts none', async () => {
    const counting = (count: string) => [`${recordOf('ft_index0', null).slice(0, -2)}02${count}00`];
    expect(await (await follow(counting('00'), ['SET a 1']))('GET a')).toBe('1');
    expect(await (await follow(counting('01'), []))('INFO')).toContain('it refused FT._LIST');
  });

  it('do not return after a flush', async () => {
    const lines = ['FLUSHALL', 'FT._CREATEIFNX new SCHEMA c TEXT'];
    const { catalog } = await follow(stored, lines, 'no', replies);
    expect(catalog.current).toMatchObject({ indexes: [{ name: 'new' }], aliases: [] });
  });

  it.each([
    ['matched_terms', [], { ...replies, 'FT.INFO old': infoOf('filter', 'matched_terms()') }],
    ['PHONETIC', ['FT._ALTERIFNX old SCHEMA ADD g TEXT PHONETIC dm:en'], replies],
  ])('halt the link with %s, or are left out', async (feature, lines, answers) => {
    const named = `the search index "old" with a feature \\(.*${feature}`;
    const halted = await follow(stored, lines, 'no', answers);
    expect(await halted('INFO')).toMatch(new RegExp(`link_fault:it has ${named}`));
    const kiwi = await follow(stored, lines, 'yes', answers);
    expect(await kiwi('INFO')).toMatch(new RegExp(`kiwi_left_out:${named}`));
    expect(kiwi.catalog.current.indexes).toEqual([]);
  });

  it('halt the link if one is dropped with its documents in a single command', async () => {
    const kiwi = await follow(stored, ['FT._DROPINDEXIFX old DD'], 'yes', replies);
    expect(await kiwi('INFO')).toContain('link_fault:it sent the command "FT._DROPINDEXIFX"');
  });
});
