import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { dataCommands } from '@kiwi/commands';
import { revision } from '@kiwi/keyspace';
import { decodeReply, itemsOf, pairsOf } from '../compare.ts';
import { CommandRunner } from '@kiwi/commands/testing';
import { sampleCommands } from '@kiwi/rdb/testing';
import { Recording, script } from '@kiwi/redis-recording';
import type { ClientSubject, OracleServer } from '@kiwi/redis-recording';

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

/**
 * Removes what may differ between two copies of a value: the order of a hash or a set, the times of
 * consumers, and the nodes of a stream, which are rebuilt.
 */
function comparable(command: readonly string[], reply: string): string {
  const [name] = command;
  if (reply.startsWith('*') && (name === 'HGETALL' || name === 'SMEMBERS')) {
    const elements = (name === 'HGETALL' ? pairsOf : itemsOf)(decodeReply(reply));
    return elements
      .map((element) => JSON.stringify(element))
      .sort()
      .join();
  }
  if (name === 'XINFO') return reply.replaceAll(/(radix-tree-\w+\r\n):\d+/g, '$1');
  const isPending = name === 'XPENDING' && command.length > 3;
  return isPending ? reply.replaceAll(/:\d+\r\n:(\d+)\r\n/g, ':$1\r\n') : reply;
}

type Commands = readonly (readonly string[])[];

const restoring = (payload: string): Commands => [['RESTORE', 'k', '0', payload]];

function kiwiAfter(commands: Commands): CommandRunner {
  const runner = new CommandRunner(dataCommands);
  for (const command of commands) expect(runner.raw(2, ...command)).not.toMatch(/^-/);
  return runner;
}

async function redisAfter(redis: OracleServer, commands: Commands): Promise<ClientSubject> {
  const theirs = await redis.connect(2);
  for (const command of [['FLUSHALL'], ...commands]) {
    expect(await theirs.raw(command)).not.toMatch(/^-/);
  }
  return theirs;
}

const seenInKiwi = (ours: CommandRunner, asked: Commands) =>
  asked.map((command) => comparable(command, ours.raw(2, ...command)));

const seenInRedis = (theirs: ClientSubject, asked: Commands) =>
  Promise.all(asked.map(async (command) => comparable(command, await theirs.raw(command))));

describe('payloads move between Kiwi and a recording of redis-server', () => {
  const recording = new Recording(new URL('../../recordings/', import.meta.url), 'Serialization');
  afterAll(() => recording.close());

  const dumpsOfRedis = (name: string, commands: Commands) =>
    recording.answersTo(`DUMP of ${name}`, commands, async (redis) => {
      const reply = decodeReply(await (await redisAfter(redis, commands)).raw(['DUMP', 'k']));
      if (reply.type !== 'bulk') throw new Error('no payload');
      return reply.value;
    });

  it.each(sampleCommands)('%s', async (name, text) => {
    const { commands } = script(name, text);
    const [recorded, ...live] = await dumpsOfRedis(name, commands);
    const restored = kiwiAfter(restoring(recorded));
    const seen = seenInKiwi(restored, looks);
    await recording.expectSame(name, seen, async (redis) =>
      seenInRedis(await redisAfter(redis, commands), looks),
    );
    for (const dump of live) expect(seenInKiwi(kiwiAfter(restoring(dump)), looks)).toEqual(seen);

    // Redis 7.0 reports other encodings for lists and small sets. A value that shrank may return
    // to a compact encoding on the way.
    const keepsEncoding = !/^(RPUSH|SADD k a)|SREM|ZREM/.test(text);
    const asked = keepsEncoding ? [...looks, ['OBJECT', 'ENCODING', 'k']] : looks;
    // The way back: Redis restores what Kiwi created itself, and what Kiwi restored from Redis.
    for (const [origin, runner] of Object.entries({ restored, created: kiwiAfter(commands) })) {
      // The digest covers the payload, so that Redis must judge other bytes again.
      const payload = runner.run('DUMP', 'k') as string;
      const ours = [payload, seenInKiwi(runner, asked)];
      await recording.expectSame(`${name}, ${origin} by Kiwi`, ours, async (redis) => [
        payload,
        await seenInRedis(await redisAfter(redis, restoring(payload)), asked),
      ]);
    }
  });

  it('a consumer keeps the time of its last successful read', async () => {
    const ours = new CommandRunner(dataCommands);
    const read = 'XREADGROUP GROUP g c STREAMS k >'.split(' ');
    ours.run('XADD', 'k', '1', 'a', '1');
    ours.run('XGROUP', 'CREATE', 'k', 'g', '0');
    ours.run(...read);
    const typeOfDump = () => (ours.run('DUMP', 'k') as string).charCodeAt(0);
    // Redis 7.0 reads this type, and it loses nothing yet.
    expect(typeOfDump()).toBe(19);
    ours.advance(60_000);
    ours.run(...read);
    const payload = ours.run('DUMP', 'k') as string;
    ours.run('RESTORE', 'copy', '0', payload);
    expect(ours.run('XINFO', 'CONSUMERS', 'copy', 'g')).toEqual(
      ours.run('XINFO', 'CONSUMERS', 'k', 'g'),
    );
    const info = await recording.checkedAnswerTo('a consumer', payload, async (redis) =>
      (await redisAfter(redis, restoring(payload))).raw(['XINFO', 'STREAM', 'k', 'FULL']),
    );
    expect(info).toContain(
      `seen-time\r\n:${ours.nowMs}\r\n$11\r\nactive-time\r\n:${ours.nowMs - 60_000}\r\n`,
    );
    ours.keyspace.revision = revision.third;
    expect(typeOfDump()).toBe(19);
  });

  it('a payload with a changed byte is rejected', async () => {
    const [recorded, payload = recorded] = await dumpsOfRedis('a hash to change', [
      ['HSET', 'k', 'f', 'v', 'g', '12345', 'h', 'long '.repeat(9)],
    ]);
    for (let i = 0; i < payload.length; i++) {
      const flipped = String.fromCharCode(payload.charCodeAt(i) ^ 1);
      const changed = payload.slice(0, i) + flipped + payload.slice(i + 1);
      const ours = new CommandRunner(dataCommands);
      expect(ours.run('RESTORE', 'k', '0', changed)).toMatchObject({
        error: 'ERR DUMP payload version or checksum are wrong',
      });
    }
  });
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
