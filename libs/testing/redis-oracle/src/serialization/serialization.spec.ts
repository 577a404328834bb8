import { StreamValue } from '@kiwi/datatypes';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { dataCommands } from '@kiwi/commands';
import { needs } from '@kiwi/test-needs';
import { decodeReply, sameReply } from '../compare.ts';
import { OracleServer } from '../oracle-server.ts';
import { script } from '../script.ts';
import type { ClientSubject } from '../subject.ts';
import { CommandRunner } from '@kiwi/commands/testing';
import { deserialize, MalformedPayload, serialize } from '@kiwi/rdb';
import { crc64, readListpack, sealPayload, writeListpack } from '@kiwi/rdb/testing';

const bytes = fc.string({
  unit: fc.integer({ min: 0, max: 255 }).map((n) => String.fromCharCode(n)),
});

/** Elements in all encodings. */
const elements = fc.array(
  fc.oneof(
    bytes,
    fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }).map(String),
    fc.integer({ min: -5000, max: 5000 }).map(String),
    fc.constantFrom('x'.repeat(63), 'x'.repeat(64), 'x'.repeat(130), 'x'.repeat(4096), '-0', '01'),
    fc.integer({ min: 10_000, max: 40_000 }).map((length) => 'y'.repeat(length)),
  ),
  { maxLength: 12 },
);

it('the checksum is the CRC-64 of Jones', () => {
  expect(crc64(Buffer.from('123456789'))).toBe(0xe9c6d914c4b8d9can);
});

it('a listpack holds any strings and integers', () => {
  fc.assert(
    fc.property(elements, (items) => {
      expect(readListpack(writeListpack(items))).toEqual(items);
    }),
  );
});

/** Commands that create a value at the key `k`. */
const values: readonly (readonly [name: string, commands: string])[] = [
  ['an empty string', 'SET k ""'],
  ['a binary string', String.raw`SET k "\x00\xff\r\n"`],
  ['small integers', 'SET k -128'],
  ['a 16-bit integer', 'SET k 32767'],
  ['a 32-bit integer', 'SET k -2147483648'],
  ['a 64-bit integer', 'SET k 9223372036854775807'],
  ['an integer that is none', 'SET k 007'],
  ['a string that packs well', `SET k ${'abc'.repeat(3000)}`],
  ['a string that was changed in place', 'SETRANGE k 100000 end'],
  ['a small hash', String.raw`HSET k f v "" "" n 5 "\xff" -70000 big 4294967296`],
  ['a hash with long values', `HSET k f ${'v'.repeat(100)} g ${'w'.repeat(20_000)}`],
  ['a large hash', many('HSET k', 1500, (i) => `field:${i} ${i * 37}`)],
  ['a small list', String.raw`RPUSH k a "" 5 "\xff" -70000 9223372036854775807`],
  ['a list with long elements', `RPUSH k a ${'b'.repeat(9000)} c ${'d'.repeat(20_000)} e`],
  ['a large list', many('RPUSH k', 3000, (i) => `element:${i}`)],
  ['a set of small integers', 'SADD k 3 -1 32767 -32768 0'],
  ['a set of 32-bit integers', 'SADD k 5 -2147483648 2147483647 70000'],
  ['a set of 64-bit integers', 'SADD k 5 9223372036854775807 -9223372036854775808'],
  ['a set of many integers', many('SADD k', 600, (i) => String(i * 37))],
  [
    'a set that had many integers',
    `${many('SADD k', 513, String)}\n${many('SREM k', 510, String)}`,
  ],
  ['a small set', String.raw`SADD k a "" 5 "\xff" -70000 9223372036854775808 01`],
  ['a set with long members', `SADD k a ${'b'.repeat(65)} ${'c'.repeat(20_000)}`],
  ['a large set', many('SADD k', 3000, (i) => `member:${i}`)],
  ['a small sorted set', String.raw`ZADD k 1 a -2.5 "" 0.1 "\xff" inf 12345 -inf n 1e300 big 3 5`],
  ['a sorted set of times', 'ZADD k 1767225600000 a 1767225600000.5 b 9007199254740993 c'],
  ['a sorted set with a long member', `ZADD k 1 a 2 ${'b'.repeat(65)} 0.5 ${'c'.repeat(20_000)}`],
  [
    'a sorted set that had a long member',
    `ZADD k 1 a 2 ${'b'.repeat(65)}\nZREM k ${'b'.repeat(65)}`,
  ],
  ['a large sorted set', many('ZADD k', 3000, (i) => `${(i * 37) % 1000}.5 member:${i}`)],
  ['positions', 'GEOADD k 13.361389 38.115556 Palermo -180 -85.05112878 corner'],
  [
    'a stream',
    'XADD k 1-1 f v\nXADD k 1-2 f w\nXADD k 5-0 g x f y\nXADD k 18446744073709551615-3 a b',
  ],
  ['an empty stream', 'XADD k 5-1 f v\nXDEL k 5-1'],
  [
    'a stream with deleted entries',
    `${xadds(300)}\nXDEL k 7-0 8-0 250-0\nXTRIM k MINID 5-0\nXADD k 400-1 other field`,
  ],
  [
    'a stream with groups',
    `${xadds(20)}\nXGROUP CREATE k g 0\nXGROUP CREATE k h $ ENTRIESREAD 20\nXGROUP CREATE k empty 5-0\n` +
      'XREADGROUP GROUP g alice COUNT 3 STREAMS k >\nXREADGROUP GROUP g bob COUNT 4 STREAMS k >\n' +
      'XACK k g 2-0\nXGROUP CREATECONSUMER k h idle',
  ],
];

function many(command: string, count: number, item: (i: number) => string): string {
  return `${command} ${Array.from({ length: count }, (_, i) => item(i)).join(' ')}`;
}

function xadds(count: number): string {
  return Array.from({ length: count }, (_, i) => `XADD k ${i + 1}-0 name n${i} age ${i}`).join(
    '\n',
  );
}

/** Commands whose replies together describe a value. */
const looks = script(
  'looks',
  `TYPE k
   GET k
   STRLEN k
   HGETALL k
   HLEN k
   LRANGE k 0 -1
   SMEMBERS k
   SCARD k
   ZRANGE k 0 -1 WITHSCORES
   ZCARD k
   XRANGE k - +
   XINFO STREAM k
   XPENDING k g - + 100
   XPENDING k g
   PTTL k`,
).commands;

/** Removes what may differ: times of consumers, and the nodes of a stream, which are rebuilt. */
function comparable(command: readonly string[], reply: string): string {
  if (command[0] === 'XINFO') return reply.replaceAll(/(radix-tree-\w+\r\n):\d+/g, '$1');
  const isPending = command[0] === 'XPENDING' && command.length > 3;
  return isPending ? reply.replaceAll(/:\d+\r\n:(\d+)\r\n/g, ':$1\r\n') : reply;
}

const describeWithRedis = needs(describe, 'redis-server-7.2');

describeWithRedis('payloads move between redis-server and Kiwi', () => {
  let redis: OracleServer;
  let theirs: ClientSubject;

  beforeAll(async () => {
    redis = await OracleServer.start();
    theirs = await redis.connect(2);
  });
  afterAll(() => redis.stop());

  async function dumpOfRedis(): Promise<string> {
    const reply = decodeReply(await theirs.raw(['DUMP', 'k']));
    if (reply.type !== 'bulk' || reply.value === null) throw new Error('no payload');
    return reply.value;
  }

  async function expectEqual(ours: CommandRunner): Promise<void> {
    for (const command of looks) {
      const expected = comparable(command, await theirs.raw(command));
      const actual = comparable(command, ours.raw(2, ...command));
      if (!sameReply(command, expected, actual)) expect(actual).toBe(expected);
    }
  }

  it.each(values)('%s', async (name, text) => {
    const { commands } = script(name, text);
    await theirs.raw(['FLUSHALL']);
    for (const command of commands) expect(await theirs.raw(command)).not.toMatch(/^-/);
    const ours = new CommandRunner(dataCommands, Date.now());
    expect(ours.run('RESTORE', 'k', '0', await dumpOfRedis())).toBe('OK');
    await expectEqual(ours);

    // The way back: Redis restores what Kiwi created itself, and what Kiwi restored from Redis.
    const own = new CommandRunner(dataCommands, Date.now());
    for (const command of commands) own.raw(2, ...command);
    for (const runner of [ours, own]) {
      const payload = runner.run('DUMP', 'k') as string;
      expect(await theirs.raw(['RESTORE', 'k', '0', payload, 'REPLACE'])).toBe('+OK\r\n');
      const encoding = decodeReply(await theirs.raw(['OBJECT', 'ENCODING', 'k']));
      const own72 = runner.run('OBJECT', 'ENCODING', 'k');
      // Redis 7.0 reports other encodings for lists and small sets. A value that shrank may return
      // to a compact encoding on the way.
      if (!/^(RPUSH|SADD k a)|SREM|ZREM/.test(text))
        expect(encoding).toMatchObject({ value: own72 });
      await expectEqual(runner);
    }
  });

  it('a payload with a changed byte is rejected', async () => {
    await theirs.raw(['FLUSHALL']);
    await theirs.raw(['HSET', 'k', 'f', 'v', 'g', '12345', 'h', 'long '.repeat(9)]);
    const payload = await dumpOfRedis();
    for (let i = 0; i < payload.length; i++) {
      const flipped = String.fromCharCode(payload.charCodeAt(i) ^ 1);
      const changed = payload.slice(0, i) + flipped + payload.slice(i + 1);
      const ours = new CommandRunner(dataCommands, Date.now());
      expect(ours.run('RESTORE', 'k', '0', changed)).toMatchObject({
        error: 'ERR DUMP payload version or checksum are wrong',
      });
    }
  });
});

/** Random bytes after each type, with a valid footer. */
const sealed = fc
  .tuple(fc.integer({ min: 0, max: 26 }), fc.oneof(bytes, elements.map(wrapped)))
  .map(([type, body]) => sealPayload(Buffer.from(String.fromCharCode(type) + body, 'latin1'), 10));

/** Encodes a listpack of the items as an RDB string. */
function wrapped(items: readonly string[]): string {
  const listpack = writeListpack(items);
  const { length } = listpack;
  return `\x80${String.fromCharCode(length >>> 24, (length >>> 16) & 255, (length >>> 8) & 255, length & 255)}${listpack}`;
}

it('invalid bytes do not crash the reader', () => {
  fc.assert(
    fc.property(sealed, (payload) => {
      try {
        deserialize(payload);
      } catch (error) {
        expect(error).toBeInstanceOf(MalformedPayload);
      }
    }),
    { numRuns: 2000 },
  );
});

it('a stream entry may have more fields than a function can have arguments', () => {
  const fields = Array.from({ length: 140_000 }, (_, i) => `${i}`);
  const stream = new StreamValue();
  stream.append({ ms: 1, seq: 0 }, ['only', 'one'], 0);
  stream.append({ ms: 2, seq: 0 }, fields, 0);
  stream.append({ ms: 3, seq: 0 }, fields, 0);
  const payload = serialize(stream);
  expect(serialize(deserialize(payload) as StreamValue) === payload).toBe(true);
});

it('a payload with any changed byte does not crash the reader', () => {
  const runner = new CommandRunner(dataCommands);
  for (const [, text] of values) {
    runner.run('FLUSHALL');
    for (const command of script('', text).commands) runner.raw(2, ...command);
    const payload = runner.run('DUMP', 'k') as string;
    const body = payload.slice(0, -10);
    // Large values are slow, and differ from small ones only at their beginning.
    const every = body.length > 4000 ? 7 : 1;
    for (let i = 0; i < Math.min(body.length, 300); i += every) {
      const wrong = String.fromCharCode((body.charCodeAt(i) * 7 + i + 1) & 255);
      const changed = body.slice(0, i) + wrong + body.slice(i + 1);
      const sealedAgain = sealPayload(Buffer.from(changed, 'latin1'), 10);
      try {
        deserialize(sealedAgain);
      } catch (error) {
        expect(error).toBeInstanceOf(MalformedPayload);
      }
    }
  }
});

describe('RESTORE', () => {
  const run = (...args: string[]) => commands.run(...args);
  let commands = new CommandRunner(dataCommands);
  let payload = '';
  beforeAll(() => {
    commands = new CommandRunner(dataCommands);
    run('SET', 'source', 'value');
    payload = run('DUMP', 'source') as string;
  });

  it('gives the key a time to live, relative or absolute', () => {
    expect(run('RESTORE', 'a', '1000', payload)).toBe('OK');
    expect(run('PTTL', 'a')).toBe(1000);
    const inAnHour = String(commands.nowMs + 3_600_000);
    expect(run('RESTORE', 'b', inAnHour, payload, 'ABSTTL')).toBe('OK');
    expect(run('TTL', 'b')).toBe(3600);
    expect(run('RESTORE', 'b', '1', payload, 'ABSTTL', 'REPLACE')).toBe('OK');
    expect(run('EXISTS', 'b')).toBe(0);
  });

  it('keeps field deadlines', () => {
    run('HSET', 'h', 'a', '1', 'b', '2', 'c', '3');
    run('HPEXPIRE', 'h', '5000', 'FIELDS', '1', 'a');
    run('HPEXPIRE', 'h', '7000', 'FIELDS', '1', 'b');
    expect(run('RESTORE', 'i', '0', run('DUMP', 'h') as string)).toBe('OK');
    expect(run('HPTTL', 'i', 'FIELDS', '3', 'a', 'b', 'c')).toEqual([5000, 7000, -1]);
    run('DEL', 'h', 'i');
  });
});
