import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { keySlot, slotCount } from '@kiwi/keyspace';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryServer } from '../../testing/memory-server.ts';
import { until } from '../../testing/until.ts';

const passOn = 'return redis.call(unpack(ARGV))';
const library = `#!lua name=l
  redis.register_function('f', function(_, ARGV) ${passOn} end)
  redis.register_function('endless', function() while true do end end)`;
const permitted = ['app:1', 'log:1', 'other:1'];

let server: MemoryServer;
let admin: RespClient;
let client: RespClient;

const ask = async (...call: string[]) => plainReply(await client.command(...call));
const sorted = (keys: unknown) => (keys as string[]).toSorted();
const fill = (prefix: string, count: number) =>
  admin.command('MSET', ...Array.from({ length: count }, (_, i) => [prefix + i, '']).flat());

beforeEach(async () => {
  server = await MemoryServer.start();
  admin = await server.connect();
  client = await server.connect();
  const rules = ['%R~app:*', '%W~log:*', '&*', '+@all', '(~other:* +get)', '(~* db=1 +get)'];
  await admin.pipeline([
    ...[...permitted, 'secret:1', ''].map((key) => ['SET', key, 'v']),
    ['FUNCTION', 'LOAD', library],
    ['ACL', 'SETUSER', 'u', 'on', 'nopass', ...rules],
  ]);
  await client.command('AUTH', 'u', 'x');
});

afterEach(async () => {
  await Promise.all([admin.close(), client.close()]);
  await server.stop();
});

/** The cursors and the keys of a whole scan. */
async function scanAll(who: RespClient, ...options: string[]) {
  const cursors: number[] = [];
  const keys: string[] = [];
  do {
    const reply = await who.command('SCAN', String(cursors.at(-1) ?? 0), ...options);
    const [next, page] = plainReply(reply) as [string, string[]];
    cursors.push(Number(next));
    keys.push(...page);
  } while (cursors.at(-1) !== 0);
  return { cursors, keys: keys.sort() };
}

describe.each<[string, (...call: string[]) => Promise<unknown>]>([
  ['alone', ask],
  ['in EVAL', (...call) => ask('EVAL', passOn, '0', ...call)],
  ['in EVAL_RO', (...call) => ask('EVAL_RO', passOn, '0', ...call)],
  ['in FCALL', (...call) => ask('FCALL', 'f', '0', ...call)],
  ['in a transaction that reads', (...call) => inTransaction(['PING'], call)],
  ['in a transaction that writes', (...call) => inTransaction(['SET', 'log:1', 'w'], call)],
])('a listing %s', (_, run) => {
  it('names the keys that any selector allows in any way, and no others', async () => {
    expect(sorted(await run('KEYS', '*'))).toEqual(permitted);
    expect(await run('KEYS', 'secret:*')).toEqual([]);
    const [, page] = (await run('SCAN', '0', 'COUNT', '100')) as [string, string[]];
    expect(sorted(page)).toEqual(permitted);
    expect(await run('SCAN', '0', 'MATCH', 'app:*', 'COUNT', '100')).toEqual(['0', ['app:1']]);
    for (let i = 0; i < 20; i++) expect(permitted).toContain(await run('RANDOMKEY'));
  });
});

async function inTransaction(...calls: string[][]): Promise<unknown> {
  const replies = await client.pipeline([['MULTI'], ...calls, ['EXEC']]);
  return (replies.map(plainReply).at(-1) as unknown[]).at(-1);
}

it('a selector counts only in its databases', async () => {
  await admin.command('COPY', 'secret:1', 'secret:2', 'DB', '1');
  const script = `redis.call('SELECT', 1) return redis.call('KEYS', '*')`;
  expect(await ask('EVAL', script, '0')).toEqual(['secret:2']);
  expect(await inTransaction(['SELECT', '1'], ['KEYS', '*'])).toEqual(['secret:2']);
});

it('a listing belongs to the user who has sent it', async () => {
  const [keys] = await client.pipeline([
    ['KEYS', 'secret:*'],
    ['AUTH', 'default', 'x'],
  ]);
  expect(keys).toMatchObject({ items: [] });
});

it('RANDOMKEY finds each of a few permitted keys among many, and none if there is none', async () => {
  await fill('secret:', 2000);
  const replies = await client.pipeline(Array.from({ length: 200 }, () => ['RANDOMKEY']));
  expect(sorted([...new Set(replies.map(plainReply))])).toEqual(permitted);
  await admin.command('DEL', ...permitted);
  expect(await ask('RANDOMKEY')).toBeNull();
});

it('a cursor holds no hash of a name, and the scan finds each key once', async () => {
  await Promise.all([fill('secret:{a}', 3000), fill('app:{a}', 100)]);
  const placesOf = (cursors: number[]) =>
    cursors.map((one) => Math.floor(one / slotCount)).filter(Boolean);
  const { cursors, keys } = await scanAll(client);
  const all = await scanAll(admin);
  expect(keys).toEqual(all.keys.filter((key) => /^(?:app|log|other):/.test(key)));
  expect(placesOf(cursors).length).toBeGreaterThan(2);
  expect(placesOf(cursors).filter((place) => place % 2 ** 27 !== 0)).toEqual([]);
  // Nor does a cursor that the client makes up tell where a key lies.
  const first = cursors.find((one) => one > slotCount) as number;
  expect(await ask('SCAN', String(first + slotCount * 2 ** 26))).toEqual(
    await ask('SCAN', String(first)),
  );
});

it('CLUSTER GETKEYSINSLOT counts only permitted keys towards its limit', async () => {
  await Promise.all([fill('secret:{a}', 50), fill('app:{a}', 1)]);
  expect(await ask('CLUSTER', 'GETKEYSINSLOT', String(keySlot('a')), '1')).toEqual(['app:{a}0']);
});

it('keyspace notifications of every kind are only about permitted keys', async () => {
  await admin.command('CONFIG', 'SET', 'notify-keyspace-events', 'KEhSTIV');
  await client.command('PSUBSCRIBE', '*');
  await admin.pipeline([
    ['HSET', 'secret:|app:h', 'f', 'v'],
    ['HSET', 'app:h', 'f', 'v'],
    ['PUBLISH', 'end', '\r\n__keyspace@0__:x'],
  ]);
  const messages: string[] = [];
  while (messages.at(-1)?.startsWith('end') !== true) {
    messages.push((plainReply(await client.receive()) as string[]).slice(2).join(' '));
  }
  expect(messages.slice(0, -1)).toEqual([
    '__keyspace@0__:app:h hset',
    '__keyevent@0__:hset app:h',
    '__subkeyspace@0__:app:h hset|1:f',
    '__subkeyevent@0__:hset 5:app:h|1:f',
    '__subkeyspaceitem@0__:app:h\nf hset',
    '__subkeyspaceevent@0__:hset|app:h 1:f',
  ]);
});

it('PUBSUB CHANNELS leaves out the channels of other keys', async () => {
  const shown = ['__keyevent@0__:del', '__keyspace@0__:app:1', 'news'];
  for (const one of [...shown, '__keyspace@0__:secret:1']) await admin.command('SUBSCRIBE', one);
  expect(sorted(await ask('PUBSUB', 'CHANNELS'))).toEqual(shown);
  expect(sorted(await ask('EVAL_RO', passOn, '0', 'PUBSUB', 'CHANNELS'))).toEqual(shown);
});

it('FUNCTION STATS leaves out the arguments of a running function', async () => {
  const ended = admin.command('FCALL', 'endless', '1', 'secret:1');
  await until(() => server.redis.context.coordinator.longScripts.running !== null);
  const stats = JSON.stringify(await ask('FUNCTION', 'STATS'));
  await ask('FUNCTION', 'KILL');
  await ended;
  expect(stats).toContain('["FCALL","endless"]');
});
