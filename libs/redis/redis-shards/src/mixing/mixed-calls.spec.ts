import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { silentLogger } from '@kiwi/kernel';
import type { CallWatches } from '@kiwi/redis-server';
import { MemoryServer, until } from '@kiwi/redis-server/testing';
import { MixedCalls } from './mixed-calls.ts';
import type { MixedCallsOptions } from './mixed-calls.ts';
import { breaksWith } from './mixing.ts';

const dayMs = 24 * 3_600_000;
let nowMs = 0;
let hasOneShard = true;
let saved: string | null = null;
let calls: MixedCalls;
let server: MemoryServer;

function open(options: Partial<MixedCallsOptions> = {}): MixedCalls {
  return new MixedCalls({
    saved,
    logger: silentLogger,
    wallClock: () => nowMs,
    hasOneShard: () => hasOneShard,
    save: (text) => Promise.resolve(void (saved = text)),
    ...options,
  });
}

/** Runs commands between semicolons. `~` stands for a blank within an argument. */
async function run(lines: string): Promise<void> {
  const client = await server.connect();
  const argsOf = (line: string) => line.split(' ').map((arg) => arg.replaceAll('~', ' '));
  await client.pipeline(lines.split('; ').map(argsOf));
  await client.close();
}

const counted = (pinned: number[] = []) =>
  calls.counted.counts
    .filter((count) => breaksWith(count, pinned))
    .map(
      ({ database, command, refused, divided }) => `${database} ${command} ${refused}/${divided}`,
    );

beforeAll(async () => {
  calls = open();
  // The spec decides when a second has passed.
  const watches: CallWatches = {
    watchOf(command) {
      let owner = calls;
      let watch = calls.watchOf(command);
      if (watch === null) return null;
      return (...call) => {
        if (owner !== calls) {
          owner = calls;
          watch = calls.watchOf(command);
        }
        watch?.(...call);
      };
    },
    watchOfScript: (...script) => calls.watchOfScript(...script),
    tick: () => undefined,
  };
  server = await MemoryServer.start({ watches });
});
afterAll(() => server.stop());
beforeEach(() => {
  server.settings.crossSlot = 'divide';
  hasOneShard = true;
  saved = null;
  calls = open();
});

it.each([
  ['RENAME a b', '0 rename 1/0'],
  ['SELECT 3; MGET a b; MGET a b', '3 mget 0/2'],
  ['ONCE t MSET a 1 b 1', '0 mset 1/0'],
  ['SORT a BY w*', '0 sort 1/0'],
  ['XREAD STREAMS a b 0 0', '0 xread 1/0'],
  ['WATCH a; WATCH b', '0 watch 1/0'],
  ['WATCH a; MULTI; SET b 1; EXEC', '0 exec 1/0'],
  ['MULTI; INCR a; INCR b; EXEC', '0 exec 1/0'],
  ['MULTI; SET a 1; SET b 1; EXEC', '0 exec 1/0'],
  ['MULTI; MSET a 1 b 1; EXEC', '0 exec 0/1'],
  ['MULTI; KEYS *; EXEC', '0 keys in a transaction 1/0'],
  ['XGROUP CREATE __feed__:f g $', '0 xgroup|create of a feed 1/0'],
  ['EVAL return~1 2 a b', '0 a script with keys of several slots 1/0'],
  ["EVAL redis.call('get','b');redis.call('get','c') 1 a", '0 a script with undeclared keys 1/0'],
  ["EVAL redis.call('get','b') 0", '0 a script with undeclared keys 1/0'],
  ["EVAL redis.call('dbsize') 0", '0 dbsize in a script 1/0'],
])('%s counts, unless its database is pinned', async (lines, count) => {
  await run(lines);
  expect([counted(), counted([0, 3])]).toEqual([[count], []]);
});

it.each([
  'SET a 1; DEL a; RENAME {t}a {t}b; MGET {t}a {t}b; FLUSHALL; KEYS *; SPUBLISH c m',
  'WATCH {t}a; MULTI; SET {t}b 1; INFO; PUBLISH c m; EXEC',
  'MULTI; SET a 1; SET b 1; DISCARD',
  "EVAL redis.call('get','{t}b');redis.call('publish','c','m') 1 {t}a",
  'XREAD STREAMS __feed__:f 0',
])('%s does not count', async (lines) => {
  await run(lines);
  expect(calls.counted.counts).toEqual([]);
});

it('a command for all shards in a transaction counts in a pinned database too', async () => {
  await run('MULTI; FLUSHALL; EXEC');
  expect(counted([0])).toEqual(['0 flushall in a transaction 1/0']);
});

it.each([
  'MOVE a 1',
  'SWAPDB 0 1',
  'MULTI; GET a; SELECT 1; GET a; EXEC',
  "EVAL redis.call('select',1) 0",
])('%s counts only if just one of its databases is pinned', async (lines) => {
  await run(lines);
  expect([[], [1], [0, 1]].map((pinned) => counted(pinned).length)).toEqual([0, 1, 0]);
});

it('server.cross_slot decides what would be divided', async () => {
  server.settings.crossSlot = 'refuse';
  await run('MGET a b');
  server.settings.crossSlot = 'divide-multi';
  await run('MULTI; SET a 1; SET b 1; EXEC');
  expect(counted()).toEqual(['0 mget 1/0', '0 exec 0/1']);
});

it('a command with one key has no watch', () => {
  const hasWatch = (name: string) => server.redis.context.commands.find(name)?.watch !== null;
  expect(['get', 'set', 'lpush', 'xadd', 'select', 'del'].filter(hasWatch)).toEqual(['del']);
});

it('a frequent call is sampled, and hides no rare one', async () => {
  const often = (line: string) => Array.from({ length: 500 }, () => line).join('; ');
  await run(`${often('DEL a')}; ${often('MGET a b')}; DEL a b`);
  await run(`${often('EVAL return~1 1 a')}; EVAL return~2 2 a b`);
  const rare = ['0 del 0/1', '0 a script with keys of several slots 1/0'];
  expect(counted()).toEqual(['0 mget 0/134', ...rare]);
  calls.tick();
  await run('MGET a b');
  expect(counted()[0]).toBe('0 mget 0/135');
});

it('only scripts with undeclared keys count with several shards', async () => {
  const lines = "RENAME a b; EVAL return~1 2 a b; EVAL redis.call('get','b') 1 a";
  await run(lines);
  hasOneShard = false;
  calls.tick();
  await run(lines);
  expect(counted()).toEqual(['0 a script with undeclared keys 2/0']);
});

describe('a restart', () => {
  it('keeps a new kind of call at once, until it has not come for five weeks', async () => {
    const sinceMs = nowMs;
    await run('RENAME a b');
    await until(() => saved?.includes('rename') === true);
    nowMs += 30 * dayMs;
    expect(open().counted).toMatchObject({ sinceMs, counts: [{ command: 'rename' }] });
    nowMs += 6 * dayMs;
    expect(open().counted.counts).toEqual([]);
  });

  it.each(['{', '{"sinceMs":1,"counts":[{}]}'])('begins anew after the file %s', (text) => {
    expect(open({ saved: text }).counted).toEqual({ sinceMs: nowMs, counts: [] });
  });
});
