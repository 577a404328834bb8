import { afterAll, describe, expect, it } from '@jest/globals';
import type { Value } from '@kiwi/keyspace';
import { Recording, script } from '@kiwi/redis-recording';
import type { OracleServer } from '@kiwi/redis-recording';
import { MalformedPayload } from '../primitives/rdb-reader.ts';
import { olderPayloads } from '../testing/older-payloads.ts';
import { sampleCommands } from '../testing/samples.ts';
import { sealPayload } from './payload.ts';
import { portablePayload } from './portable-payload.ts';
import { deserialize, serialize } from './value-payload.ts';

const recording = new Recording(new URL('../../recordings/', import.meta.url), 'Payloads');
afterAll(() => recording.close());

/** Lua sorts what Redis returns in no particular order, and drops what a restore may change. */
const contentScript = `
  local function sorted(items) table.sort(items) return items end
  local kind = redis.call('TYPE', 'k').ok
  if kind == 'string' then return redis.call('GET', 'k') end
  if kind == 'list' then return redis.call('LRANGE', 'k', 0, -1) end
  if kind == 'set' then return sorted(redis.call('SMEMBERS', 'k')) end
  if kind == 'zset' then return redis.call('ZRANGE', 'k', 0, -1, 'WITHSCORES') end
  if kind == 'hash' then
    local fields = {}
    for i, field in ipairs(sorted(redis.call('HKEYS', 'k'))) do
      fields[i] = {field, redis.call('HGET', 'k', field)}
    end
    return fields
  end
  local info = redis.call('XINFO', 'STREAM', 'k')
  return {
    redis.call('XRANGE', 'k', '-', '+'), redis.call('XINFO', 'GROUPS', 'k'),
    redis.pcall('XPENDING', 'k', 'g'), info[2], unpack(info, 7)
  }`;

/** Returns the payload that Redis makes of the value that these commands create. */
async function dumpOf(redis: OracleServer, commands: string): Promise<string> {
  const client = await redis.connect(2);
  await client.raw(['FLUSHALL']);
  for (const command of script('', commands).commands) await client.raw(command);
  const reply = await client.raw(['DUMP', 'k']);
  return reply.slice(reply.indexOf('\n') + 1, -2);
}

/** Returns the type and the content of the value that Redis restores from a payload. */
async function contentOf(redis: OracleServer, payload: string): Promise<string> {
  const client = await redis.connect(2);
  expect(await client.raw(['RESTORE', 'k', '0', payload, 'REPLACE'])).toBe('+OK\r\n');
  const content = await client.raw(['EVAL', contentScript, '0']);
  expect(content).toMatch(/^[*$]/);
  return (await client.raw(['TYPE', 'k'])) + content;
}

/**
 * Reads a payload as RESTORE does, and writes it again. Redis must find the same value in both. A
 * change to the written bytes makes the question new, so Redis has to judge them again.
 */
async function expectSameValue(name: string, theirs: string): Promise<string> {
  const ours = serialize(deserialize(portablePayload(theirs) ?? theirs) as Value);
  const [expected, actual] = await recording.answerTo(name, [theirs, ours], async (redis) => [
    await contentOf(redis, theirs),
    await contentOf(redis, ours),
  ]);
  expect(actual).toBe(expected);
  return ours;
}

function expectNoCrashOnChangedBytes(payload: string): void {
  const body = payload.slice(0, -10);
  // Large values are slow, and differ from small ones only at their beginning.
  const every = body.length > 4000 ? 7 : 1;
  for (let i = 0; i < Math.min(body.length, 300); i += every) {
    const wrong = String.fromCharCode((body.charCodeAt(i) * 7 + i + 1) & 255);
    const changed = body.slice(0, i) + wrong + body.slice(i + 1);
    try {
      deserialize(sealPayload(Buffer.from(changed, 'latin1'), 10));
    } catch (error) {
      expect(error).toBeInstanceOf(MalformedPayload);
    }
  }
}

describe('a payload keeps its value, by a recording of redis-server', () => {
  it.each(sampleCommands)('%s, and no changed byte crashes the reader', async (name, commands) => {
    const theirs = await recording.answerTo(`DUMP of ${name}`, commands, (redis) =>
      dumpOf(redis, commands),
    );
    expectNoCrashOnChangedBytes(await expectSameValue(name, theirs));
  });

  it.each(olderPayloads)('%s, as older releases wrote it', async (name, payload) => {
    await expectSameValue(`older: ${name}`, payload);
  });
});
