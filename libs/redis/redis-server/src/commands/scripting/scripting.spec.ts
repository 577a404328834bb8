import { expect, it } from '@jest/globals';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { sha1 } from '@kiwi/scripting';
import { compareWithRedis } from '../../testing/compared-scripts.ts';
import { MemoryServer } from '../../testing/memory-server.ts';
import { describeWithRecording, dialogue, observing } from '../../testing/recorded-redis.ts';

type Compare = (call: readonly string[]) => Promise<unknown>;

describeWithRecording('scripts', {}, ({ recording, kiwi, expectSame }) => {
  /** Both servers must reply the same to each compared call, and give the test the same result. */
  const itMatches = (
    name: string,
    run: (compare: Compare, client: RespClient) => Promise<unknown>,
  ) =>
    it(name, async () => {
      await expectSame(async (client) => {
        const seen = await dialogue(client, ['FLUSHALL', 'FUNCTION FLUSH']);
        const compare: Compare = async (call) => seen.push(...(await dialogue(client, [call])));
        return { seen, result: await run(compare, client) };
      });
    });

  itMatches('wrong calls', async (compare) => {
    await compare(['EVAL', 'return 1']);
    await compare(['EVAL', 'return 1', 'x']);
    await compare(['EVAL', 'return 1', '-1']);
    await compare(['EVAL', 'return 1', '2', 'k']);
    await compare(['SCRIPT', 'LOAD', 'return +']);
    await compare(['SCRIPT', 'LOAD']);
    await compare(['SCRIPT']);
  });

  itMatches('functions', async (compare) => {
    const library = (code: string): string => `#!lua name=mylib\n${code}`;
    const get = `redis.register_function{function_name = 'get', flags = {'no-writes'}, callback =
      function(keys, args) return {redis.call('get', keys[1]), args[1]} end}`;
    const set = `redis.register_function('set', function(keys, args)
      return redis.call('set', keys[1], args[1]) end)`;
    for (const code of [
      'return 1',
      'x y',
      `redis.register_function('f')`,
      `redis.register_function('f', 1)`,
      `redis.register_function{function_name = 'f'}`,
      `redis.register_function{function_name = 'f', callback = function() end, more = 1}`,
      `redis.register_function{function_name = 'f', callback = function() end, flags = {'x'}}`,
      `${get} ${get}`,
    ]) {
      await compare(['FUNCTION', 'LOAD', library(code)]);
    }
    await compare(['FUNCTION', 'LOAD', 'no header']);
    await compare(['FUNCTION', 'LOAD', '#!lua\nx']);
    await compare(['FUNCTION', 'LOAD', '#!python name=x\nx']);
    await compare(['FUNCTION', 'LOAD', library(get)]);
    await compare(['FUNCTION', 'LIST', 'WITHCODE']);
    await compare(['FUNCTION', 'LOAD', library(set)]);
    await compare(['FUNCTION', 'LOAD', 'REPLACE', library(set)]);
    await compare(['FCALL', 'set', '1', 'k', 'v']);
    await compare(['FCALL_RO', 'set', '1', 'k', 'v']);
    await compare(['FUNCTION', 'LOAD', `#!lua name=other\n${set}`]);
    await compare(['FUNCTION', 'LOAD', `#!lua name=other\n${get}`]);
    await compare(['FCALL_RO', 'get', '1', 'k', 'a']);
    await compare(['FCALL', 'unknown', '0']);
    await compare(['FCALL', 'get', 'x']);
    await compare(['FCALL', 'get', '3', 'k']);
    await compare(['FUNCTION', 'STATS']);
    await compare(['FUNCTION', 'LIST', 'LIBRARYNAME', 'my*']);
    await compare(['FUNCTION', 'DELETE', 'none']);
    await compare(['FUNCTION', 'RESTORE', 'x']);
    await compare(['FUNCTION', 'FLUSH', 'x']);
    await compare(['FUNCTION', 'FLUSH']);
    await compare(['FCALL', 'get', '1', 'k', 'a']);
  });

  it("each server restores the other's dump of functions", async () => {
    const library = `#!lua name=dumped\nredis.register_function('f', function() return 7 end)`;
    const load = ['FUNCTION FLUSH', ['FUNCTION', 'LOAD', library]];
    const dumpOf = observing(async (client) => {
      await dialogue(client, load);
      return String(plainReply(await client.command('FUNCTION', 'DUMP')));
    });
    const dumps = [await dumpOf(kiwi()), await recording.checkedAnswerTo('dump', library, dumpOf)];
    const calls = dumps.flatMap((dump) => [
      ['FUNCTION', 'RESTORE', dump],
      'FUNCTION FLUSH',
      ['FUNCTION', 'RESTORE', dump],
      ['FUNCTION', 'RESTORE', dump, 'FLUSH'],
      'FCALL f 0',
    ]);
    const seen = await expectSame((client) => dialogue(client, calls));
    expect(seen.filter((line) => line === 'FCALL f 0: :7\r\n')).toHaveLength(2);
  });

  itMatches('a full memory', async (compare) => {
    await compare(['SET', 'k', 'v']);
    await compare(['CONFIG', 'SET', 'maxmemory', '1']);
    const set = `return redis.call('set', 'k', 1)`;
    for (const source of [
      set,
      `return redis.pcall('set', 'k', 1)`,
      `redis.call('publish', 'c', 'm') ${set}`,
      `redis.call('del', 'k') ${set}`,
      `return redis.call('get', 'k')`,
      `#!lua\n${set}`,
      `#!lua flags=allow-oom\n${set}`,
      `#!lua flags=no-writes\nreturn redis.call('get', 'k')`,
    ]) {
      await compare(['EVAL', source, '0']);
    }
    await compare(['MULTI']);
    await compare(['EVAL', set, '0']);
    await compare(['DISCARD']);
    await compare(['CONFIG', 'SET', 'maxmemory', '0']);
    await compare(['EVAL', set, '0']);
  });

  itMatches('statistics', async (compare, client) => {
    await compare(['SET', 'k', 'v']);
    await compare(['CONFIG', 'RESETSTAT']);
    await compare(['EVAL', `redis.call('get', 'k') redis.call('get', 'none') return 1`, '0']);
    await compare(['EVAL_RO', `return redis.call('get', 'k')`, '0']);
    await compare(['EVAL', `redis.call('set', 'l', 1) return redis.call('lpush', 'k', 1)`, '0']);
    await compare(['EVAL', `return redis.pcall('lpush', 'k', 1).err`, '0']);
    const text = String(plainReply(await client.command('INFO', 'stats', 'commandstats')));
    const patterns = [
      /^cmdstat_(?:get|set|lpush|eval|eval_ro):calls=\d+/gm,
      /^cmdstat_lpush.*(failed_calls=\d+)/gm,
      /^(?:keyspace_(?:hits|misses)|total_commands_processed):\d+/gm,
    ];
    const counted = patterns
      .flatMap((pattern) => text.match(pattern) ?? [])
      .map(withoutTimes)
      .sort();
    expect(counted).toContain('keyspace_hits:2');
    return counted;
  });

  itMatches('headers', async (compare) => {
    const set = `return redis.call('set', 'k', 1)`;
    for (const header of [
      '#!lua',
      '#!lua flags=no-writes',
      '#!lua flags=allow-oom,no-cluster',
      '#!lua flags=unknown',
      '#!lua speed=1',
      '#!python',
    ]) {
      await compare(['EVAL', `${header}\n${set}`, '0']);
    }
    await compare(['EVAL', '#!lua', '0']);
  });
});

function withoutTimes(line: string): string {
  return line.replace(/usec.*rejected/, 'rejected').replace(/,slowlog_.*/, '');
}

it('EVALSHA needs a log entry only if the script may write, or would be forgotten', async () => {
  const server = await MemoryServer.start();
  const client = await server.connect();
  const read = `return redis.call('GET', KEYS[1])`;
  const write = `return redis.call('INCR', KEYS[1])`;
  const { stateMachine } = server.redis.context.coordinator;
  const callOf = async (source: string): Promise<{ reply: string; entries: number }> => {
    const before = stateMachine.appliedIndex;
    const reply = String(await client.raw(['EVALSHA', sha1(source), '1', 'n']));
    return { reply, entries: stateMachine.appliedIndex - before };
  };
  for (const source of [write, read]) await client.command('EVAL', source, '1', 'n');
  expect(await callOf(read)).toEqual({ reply: '$1\r\n1\r\n', entries: 0 });
  expect(await callOf(write)).toEqual({ reply: ':2\r\n', entries: 1 });
  for (let i = 0; i < 1000; i++) {
    await client.command('EVAL', `return ${i}`, '0');
    if (i % 100 === 0) await callOf(read);
  }
  expect(await callOf(read)).toEqual({ reply: '$1\r\n2\r\n', entries: 0 });
  await client.command('SCRIPT', 'FLUSH');
  expect((await callOf(read)).reply).toContain('NOSCRIPT');
  await client.close();
  await server.stop();
});

/** A script without spaces, because a transcript splits its arguments at spaces. */
const lua = (source: string): string => source.replaceAll(' ', '\t');

const get = lua("return redis.call('get', KEYS[1])");

compareWithRedis('the commands of scripts', {
  'a script that is stored, run by its name, and forgotten': `
    1: SET k v
    1: EVALSHA ${sha1(get)} 1 k
    1: SCRIPT LOAD ${get}
    1: EVAL ${get} 1 k
    2: EVALSHA ${sha1(get)} 1 k
    2: EVALSHA_RO ${sha1(get).toUpperCase()} 1 k
    1: SCRIPT EXISTS ${sha1(get)} x
    1: SCRIPT FLUSH SYNC
    1: SCRIPT FLUSH sometimes
    2: EVALSHA ${sha1(get)} 1 k
    1: SCRIPT KILL`,
  'what a script may call': `
    1: EVAL ${lua("return {redis.call('ping'), redis.call('echo', 'x'), redis.call('dbsize')}")} 0
    1: EVAL ${lua("redis.call('select', 3) redis.call('set', 'k', 'three') return 1")} 0
    1: GET k
    1: SELECT 3
    1: GET k
    1: EVAL ${lua("return redis.call('multi')")} 0
    1: EVAL ${lua("return redis.call('blpop', 'none', 0)")} 0
    1: EVAL ${lua("return redis.call('subscribe', 'c')")} 0
    1: EVAL_RO ${lua("return redis.call('set', 'k', 1)")} 0
    1: EVAL_RO ${lua("return redis.call('get', 'k')")} 0`,
  'a script in a transaction, and what waits for its keys': `
    2~ BLPOP list 0
    1: MULTI
    1: EVAL ${lua("redis.call('rpush', KEYS[1], 'a', 'b') return redis.call('llen', KEYS[1])")} 1 list
    1: LRANGE list 0 -1
    1: EXEC
    2?
    1: LRANGE list 0 -1`,
  'client-side caching of what a script reads and writes': `
    1: HELLO 3
    1: CLIENT TRACKING ON
    1: EVAL ${get} 1 k
    2: EVAL ${lua("return redis.call('set', 'k', 1)")} 0
    1: EVAL_RO ${get} 1 k
    2: SET k 2
    1: EVAL_RO ${lua('return 1')} 1 k
    2: SET k 3
    1: GET k
    1: EVAL ${lua("return redis.call('set', 'k', 4)")} 0
    1: PING`,
  'keyspace events of a script': `
    1: CONFIG SET notify-keyspace-events KEA
    2: PSUBSCRIBE __key*__:*
    1: EVAL ${lua("redis.call('set', 'k', 1) redis.call('incr', 'k') redis.call('del', 'k') return 1")} 0
    1: EVAL ${lua("redis.call('select', 2) return redis.call('rpush', 'list', 'a')")} 0
    1: CONFIG SET notify-keyspace-events A`,
  'replies of RESP3': `
    1: HELLO 3
    1: EVAL ${lua('return {true, false, {double = 1.5}, {map = {a = 1}}}')} 0
    1: EVAL ${lua("redis.setresp(3) redis.call('hset', 'h', 'f', 'v') return redis.call('hgetall', 'h')")} 0
    1: EVAL ${lua("redis.setresp(3) redis.call('zadd', 'z', 1.5, 'm') return redis.call('zscore', 'z', 'm')")} 0`,
});
