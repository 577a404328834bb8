import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { sha1 } from '@kiwi/scripting';
import { MemoryServer } from '../testing/memory-server.ts';

const body = `return redis.call('TIME')`;
const flagged = `#!lua flags=no-writes\n${body}`;
const library = `#!lua name=l
redis.register_function{function_name='f', callback=function() ${body} end, flags={'no-writes'}}`;
const timedReads = [
  ['EVAL_RO', body, '0'],
  ['EVAL_RO', `local ask = redis.call return ask("time")`, '0'],
  ['EVALSHA_RO', sha1(flagged), '0'],
  ['EVALSHA', sha1(flagged), '0'],
  ['FCALL_RO', 'f', '0'],
];

describe('calls that read the clock', () => {
  let server: MemoryServer;
  let client: RespClient;
  const ask = async (...args: string[]) => plainReply(await client.command(...args));
  const pipeline = (calls: readonly string[][]) => Promise.all(calls.map((call) => ask(...call)));
  const loggedScripts = () => server.redis.context.coordinator.stateMachine.scripts?.work.begun;
  const usOf = (reply: unknown) => (reply as string[]).reduce((us, part) => us * 1e6 + +part, 0);

  beforeEach(async () => {
    server = await MemoryServer.start();
    client = await server.connect();
    await ask('SCRIPT', 'LOAD', flagged);
    await ask('FUNCTION', 'LOAD', library);
  });

  afterEach(async () => {
    await client.close();
    await server.stop();
  });

  it.each(timedReads)('are logged: %s %s', async (...call) => {
    await ask(...call);
    await pipeline([['MULTI'], call, ['EXEC']]);
    await ask('ACL', 'SETUSER', 'reader', 'on', 'nopass', '~k*', '+@all', '-keys');
    await ask('AUTH', 'reader', '');
    expect(usOf(await ask(...call))).toBeGreaterThan(1e15);
    expect(loggedScripts()).toBe(3);
  });

  it('leave other scripts that only read outside the log', async () => {
    await ask('EVAL_RO', `return redis.call('HGET', 'time', 'time')`, '0');
    expect(loggedScripts()).toBe(0);
  });

  it('stay read-only', async () => {
    const source = `redis.call('TIME') return redis.pcall('SET', 'k', 1).err`;
    expect(await ask('EVAL_RO', source, '0')).toContain('not allowed from read-only scripts');
  });

  it('never see an earlier time than the call before them in a pipeline', async () => {
    const round = [['TIME'], ...timedReads, ['TIME'], ['EVAL', body, '0']];
    const [first = 0, ...times] = (await pipeline([...round, ...round, ...round])).map(usOf);
    expect(times).toEqual([...new Set(times)].sort((a, b) => a - b));
    expect(first).toBeLessThanOrEqual(times[0] ?? 0);
  });

  it('all see one time in a transaction, as in Redis', async () => {
    const replies = await pipeline([['MULTI'], ['TIME'], ...timedReads, ['TIME'], ['EXEC']]);
    expect(new Set((replies.at(-1) as unknown[]).map(usOf)).size).toBe(1);
  });
});
