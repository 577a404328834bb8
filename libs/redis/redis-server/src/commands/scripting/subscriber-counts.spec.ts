import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { revision } from '@kiwi/keyspace';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { MemoryServer } from '../../testing/memory-server.ts';
import { until } from '../../testing/until.ts';

const body = 'local r = redis.pcall(unpack(ARGV)) return type(r) == "table" and r.err or r';

describe('the subscribers that a script sees', () => {
  let server: MemoryServer;
  let client: RespClient;
  let subscriber: RespClient;
  const ask = async (...args: string[]) => plainReply(await client.command(...args));
  const call = (line: string, command = 'EVAL') => ask(command, body, '0', ...line.split(' '));
  const state = () => server.redis.context.coordinator.stateMachine;

  beforeEach(async () => {
    server = await MemoryServer.start();
    client = await server.connect();
    subscriber = await server.connect();
    await subscriber.command('SUBSCRIBE', 'news');
    await subscriber.command('SUBSCRIBE', 'é"\n');
    await subscriber.command('PSUBSCRIBE', 'n*');
    await subscriber.command('SSUBSCRIBE', 'near');
  });

  afterEach(async () => {
    await Promise.all([client.close(), subscriber.close()]);
    await server.stop();
  });

  it.each<[string, unknown]>([
    ['PUBLISH news m', 2],
    ['PUBLISH near m', 1],
    ['PUBLISH é"\n m', 1],
    ['PUBLISH other m', 0],
    ['SPUBLISH near m', 1],
    ['SPUBLISH news m', 0],
    ['PUBSUB NUMSUB news near', ['news', 1, 'near', 0]],
    ['PUBSUB NUMSUB', []],
    ['PUBSUB SHARDNUMSUB news near', ['news', 0, 'near', 1]],
    ['PUBSUB NUMPAT', 1],
    ['PUBSUB CHANNELS n*', ['news']],
    ['PUBSUB SHARDCHANNELS', ['near']],
  ])('answer %j alike in all kinds of call', async (line, expected) => {
    const args = line.split(' ');
    if (args[0] === 'PUBSUB') expect(await call(line, 'EVAL_RO')).toEqual(expected);
    const library = `#!lua name=l\nredis.register_function('f', function(_, ARGV) ${body} end)`;
    await ask('FUNCTION', 'LOAD', library);
    await ask('MULTI');
    await ask(...args);
    await ask('FCALL', 'f', '0', ...args);
    expect([await ask('EXEC'), await call(line)]).toEqual([[expected, expected], expected]);
  });

  it.each(['EVAL_RO', 'FCALL_RO'])(
    'are current for a long %s, which moves to the log',
    async (command) => {
      const long = "for i = 1, 3e6 do end return redis.call('PUBSUB', 'NUMPAT')";
      const named = `{function_name='f', callback=function() ${long} end, flags={'no-writes'}}`;
      await ask('FUNCTION', 'LOAD', `#!lua name=l\nredis.register_function${named}`);
      expect(await ask(command, command === 'EVAL_RO' ? long : 'f', '0')).toBe(1);
    },
  );

  it('are unknown before the sixth revision', async () => {
    server.redis.context.keyspace.revision = revision.fifth;
    expect(await call('PUBLISH news m')).toBe(0);
    expect(await call('PUBSUB NUMPAT')).toMatch(/not allowed from script/);
  });

  it('enter the log only for a script, and leave it with their clients', async () => {
    const names = ['a', 'b', 'c', 'd', 'e'].map((letter) => letter.repeat(200_000));
    for (const name of names) await subscriber.command('SUBSCRIBE', name);
    await ask('SET', 'k', 'v');
    expect(state().subscribers.memoryBytes).toBe(0);
    expect(await call('PUBSUB CHANNELS')).toHaveLength(7);
    expect(state().subscribers.memoryBytes).toBeGreaterThan(1_000_000);
    for (const name of names) await subscriber.command('UNSUBSCRIBE', name);
    await until(() => state().subscribers.memoryBytes === 0);
    expect(await call('PUBSUB CHANNELS')).toHaveLength(2);
  });

  it('stay exact when a client asks for more names than the log carries', async () => {
    const subscribe = async (name: string) =>
      plainReply(await subscriber.command('SUBSCRIBE', name));
    const error = (pattern: RegExp) => ({ line: expect.stringMatching(pattern) });
    const long = (i: number) => String(i).padEnd(2 ** 20);
    expect(await subscribe(`${long(0)}x`)).toEqual(error(/^ERR .* up to 1048576 bytes/));
    for (let i = 0; i < 63; i++) await subscribe(long(i));
    expect(await subscribe(long(63))).toEqual(error(/^OOM .* in the cluster/));
    expect(await subscribe('\0'.repeat(200_000))).toEqual(error(/^OOM/));
    await subscriber.command('UNSUBSCRIBE', long(0));
    expect(await subscribe(long(63))).toHaveLength(3);
    expect([await call('PUBLISH other m'), await call('PUBLISH news m')]).toEqual([0, 2]);
    expect(await ask('SUBSCRIBE', long(1))).toHaveLength(3);
  });

  it('are not guessed if the nodes together have admitted too many', async () => {
    const names = Array<string>(129).fill('x'.repeat(2 ** 20));
    server.redis.context.pubsub.census.forScripts.names = () => names;
    expect(await call('PUBLISH other m')).toMatch(/too many subscribed names/);
    expect(await call('PUBSUB NUMPAT')).toMatch(/too many subscribed names/);
  });

  it('make the script pay for a pattern before it is matched', async () => {
    await subscriber.command('PSUBSCRIBE', `*${'a'.repeat(100_000)}b`);
    const reply = await client.command('EVAL', body, '0', 'PUBLISH', 'a'.repeat(200_000), 'm');
    expect(reply.type).toBe('error');
  });
});
