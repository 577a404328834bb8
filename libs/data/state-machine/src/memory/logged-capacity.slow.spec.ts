import { describe, expect, it } from '@jest/globals';
import { insufficientMemory } from '@kiwi/commands';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import { loadLua } from '@kiwi/scripting/node';
import { encodeCapacityEntry } from '../entry/control-entries.ts';
import { tokenArguments } from '../entry/token-frame.ts';
import { onceArguments } from '../shards/once-frame.ts';
import { FeedMember } from '../testing/feed-member.ts';
import { unlimitedBytes } from './logged-capacity.ts';
import type { StoredCapacity } from './logged-capacity.ts';
import { droppedReply } from './write-replies.ts';

const mebibyte = 1024 * 1024;
const refused = `-${insufficientMemory.message}\r\n`;
const range = <T>(length: number, make: (i: number) => T) =>
  Array.from({ length }, (_, i) => make(i));

class Member extends FeedMember {
  readonly capacity = this.machine.executor.capacity;

  /** Its sources have so many elements. */
  constructor(size = 500) {
    super(loadLua);
    const names = range(size, (i) => `member-${i}`);
    this.run(['GEOADD', 'z', ...names.flatMap((name, i) => [`${i / size}`, '0', name])]);
    this.run(['SADD', 's', ...names]);
    this.run(['SET', 'text', 'x'.repeat(40 * size)]);
  }

  measure(
    sharedBytes: number,
    totalBytes = this.capacity.totalBytes,
    commandBytes = unlimitedBytes,
  ) {
    this.applyEntry(encodeCapacityEntry({ sharedBytes, commandBytes, totalBytes }, this.nowMs));
    return this;
  }

  /** The reply to a logged command. */
  run(call: string | readonly string[]): string {
    const args = typeof call === 'string' ? call.split(' ') : call;
    const reply = new ReplyEncoder();
    this.machine.executor.runFor(this.machine.commands.commandOf(args), args, 0, reply, true);
    return [reply.take()].flat().join('');
  }

  /** Runs a script in a transaction, where it cannot pause. */
  script(source: string): string {
    this.machine.executor.beginTransaction();
    const reply = this.run(['EVAL', source, '0']);
    this.machine.executor.endTransaction();
    return reply;
  }

  /** Repeats commands with `#` as the round, and returns how many rounds had no refusal. */
  rounds(lines: string, count = 100): number {
    for (let i = 0; i < count; i++) {
      for (const line of lines.replaceAll('#', `${i}`).split('; ')) {
        const reply = this.run(line);
        if (reply === refused) return i;
        if (reply.startsWith('-')) throw new Error(reply);
      }
    }
    return count;
  }
}

describe('results between two measurements', () => {
  const roomBytes = 200_000;

  it.each([
    ...['ZUNIONSTORE r# 1 z', 'ZINTERSTORE r# 2 z s', 'ZDIFFSTORE r# 1 z', 'ZRANGESTORE r# z 0 -1'],
    ...['SUNIONSTORE r# s', 'SINTERSTORE r# s', 'SDIFFSTORE r# s', 'SORT s ALPHA STORE r#'],
    ...['COPY z r#', 'COPY text r#', 'BITOP NOT r# text', 'BF.RESERVE r# 0.01 20000'],
    ...['SETRANGE r# 9000000 x', 'SETBIT r# 100000 1', 'BITFIELD r# SET u8 9000000 1'],
    'GEOSEARCHSTORE r# z FROMLONLAT 0 0 BYRADIUS 900 km',
    'SETRANGE gaps 1#0000 x',
    'COPY z temporary; RENAME temporary r#',
    'COPY z r#; MOVE r# 1',
    'SETBIT r# 100000 1; SWAPDB 0 1',
  ])('of %s stay within the room', (lines) => {
    const member = new Member().measure(roomBytes);
    const before = member.keyspace.contentBytes;
    const rounds = member.rounds(lines);
    expect(rounds).toBeLessThan(100);
    expect(member.read(`EXISTS r${rounds}`)).toBe(':0\r\n');
    expect(member.keyspace.contentBytes - before).toBeGreaterThan(roomBytes / 2);
    expect(member.keyspace.contentBytes - before).toBeLessThan(roomBytes * 1.1);
  });

  it.each([
    'ZUNIONSTORE z 1 z WEIGHTS 0.5',
    'ZUNIONSTORE temporary 1 z',
    'COPY z r#; DEL r#',
    'COPY z r#; ZREMRANGEBYRANK r# 0 -2',
    'COPY z temporary; RENAME temporary result',
    'SETBIT text 1#00 1',
  ])('of %s take no room for good', (lines) => {
    expect(new Member().measure(roomBytes).rounds(lines)).toBe(100);
  });

  it('count when there are too many to remember', () => {
    const member = new Member(10).measure(roomBytes);
    expect(member.rounds('COPY text r#; DEL r#', 2_000)).toBe(2_000);
    expect(member.rounds('COPY text r#', 2_000)).toBeLessThan(roomBytes / 400);
    expect(member.capacity.stored()?.keys).toHaveLength(256);
  });

  it('stay reserved until a measurement has seen them', () => {
    const member = new Member().measure(roomBytes);
    const rounds = member.rounds('COPY z a#');
    expect(member.measure(roomBytes, 0).rounds('COPY z b#')).toBe(0);
    expect(member.measure(roomBytes).rounds('COPY z b#')).toBe(rounds);
  });

  it('are the same after a checkpoint', () => {
    const first = new Member().measure(roomBytes);
    const second = new Member();
    second.rounds('COPY z a#', first.rounds('COPY z a#'));
    second.capacity.replaceWith(
      JSON.parse(JSON.stringify(first.capacity.stored())) as StoredCapacity,
    );
    for (const member of [first, second]) {
      member.run('DEL a0 a1');
      expect(member.rounds('COPY z b#')).toBe(2);
    }
    expect(second.capacity.stored()).toEqual(first.capacity.stored());
  });

  it('do not add up where they move to disk', () => {
    expect(new Member().measure(unlimitedBytes, 0, roomBytes).rounds('COPY z r#')).toBe(100);
  });

  it('are limited in a script that cannot pause', () => {
    const loop = (call: string) =>
      new Member()
        .measure(mebibyte)
        .script(`local v = ('x'):rep(1e5) for i = 1, 150 do redis.call(${call}) end return 1`);
    expect(loop(`'COPY', 'z', 'r' .. i`)).toContain(insufficientMemory.message);
    expect(loop(`'SET', 'r' .. i, v`)).toContain(insufficientMemory.message);
    expect(loop(`'COPY', 'z', 'r', 'REPLACE'`)).toBe(':1\r\n');
    expect(loop(`'SET', 'r', v`)).toBe(':1\r\n');
  });
});

describe('maxmemory', () => {
  function limited(): Member {
    const member = new Member();
    member.applyEntry(encodeCapacityEntry({ ...member.capacity.left, allowedBytes: 50_000 }, 0));
    member.capacity.replaceWith(
      JSON.parse(JSON.stringify(member.capacity.stored())) as StoredCapacity,
    );
    return member;
  }

  it('stops a pipeline after the result that exceeds it, until one is deleted', () => {
    const member = limited();
    expect(member.rounds('COPY text r#', 3)).toBe(3);
    expect(member.run('COPY text more')).toMatch(/^-OOM .*maxmemory/);
    expect(member.rounds('LPUSH queue job; DEL r0; COPY text r0')).toBe(100);
  });

  it('stops no script or transaction halfway', () => {
    const member = limited();
    const script = `for i = 1, 9 do redis.call('COPY', 'text', i) end return 1`;
    expect(member.run(['EVAL', script, '0'])).toBe(':1\r\n');
    member.machine.executor.beginTransaction();
    expect(member.rounds('COPY text r#')).toBe(100);
  });
});

it('a blocking command gets the room of a deleted result', () => {
  const member = new Member(10_000).measure(2.2 * mebibyte);
  member.apply('COPY text r', 'DEL r');
  const args = 'BZMPOP 0 1 z MIN COUNT 10000'.split(' ');
  const { executor, commands } = member.machine;
  const grants = { grant: () => 10_000, took: () => undefined };
  expect(member.capacity.freeBytes).toBeLessThan(2_000_000);
  executor.runBlocking(commands.commandOf(args), args, 0, null, false, grants);
  expect(member.read('EXISTS z')).toBe(':0\r\n');
});

describe('a feed', () => {
  function withRecords(): Member {
    const member = new Member(10_000);
    member.apply('FEED CREATE f PREFIX k', ...range(700, () => `SET k ${'x'.repeat(4000)}`));
    return member.measure(3 * mebibyte);
  }

  it.each(['COPY text r#', 'ZUNIONSTORE r# 1 z'])('gives its memory to %s', (line) => {
    const member = withRecords();
    expect(member.rounds(line)).toBe(new Member(10_000).measure(3 * mebibyte).rounds(line));
    expect(member.keyspace.feeds.bytes).toBeLessThan(mebibyte);
  });

  it('gives its memory to the work of a JSON command', () => {
    const member = withRecords();
    member.run(`JSON.SET j $ [${range(9_000, () => 1).join()}]`);
    const { bytes } = member.keyspace.feeds;
    expect(member.run('JSON.NUMINCRBY j $[*] 1')).toContain('[2,2,');
    expect(member.keyspace.feeds.bytes).toBeLessThan(bytes);
  });

  it('keeps its records if a command cannot fit anyway', () => {
    const member = withRecords();
    expect(member.run('BF.RESERVE r 0.01 9000000')).toBe(refused);
    expect(member.records('f')).toHaveLength(700);
  });

  it.each([
    [3, 0],
    [100, 6001],
  ])('with %d MiB of room keeps %d records of a huge step', (capacity, count) => {
    const member = new Member().measure(capacity * mebibyte);
    member.apply('FEED CREATE f PREFIX k', 'FEED CREATE quiet PREFIX q', 'SET k 1');
    const id = member.records('f')[0]?.id;
    const loop = `for i = 1, 6000 do redis.call('SET', ('k'):rep(800) .. i, 1) end`;
    expect(member.script(`redis.call('SET', 'q', 1) ${loop} return 1`)).toBe(':1\r\n');
    expect([member.records('f').length, member.records('quiet').length]).toEqual([count, 1]);
    expect(member.read(`XREAD COUNT 1 STREAMS __feed__:f ${id}`).startsWith('-TRIMMED')).toBe(
      count === 0,
    );
  });
});

describe('without any room', () => {
  const member = new Member(30_000).measure(0);
  const forwarded = (sender: string, ...calls: string[][]) =>
    member.run(
      onceArguments({
        ticket: { sender, sequence: 1, firstAwaited: 1, isRetry: false },
        serialSeen: member.machine.receipts.serial,
        protocol: 2,
        calls,
        transaction: { node: 1, incarnation: 1, watcher: null },
      }),
    );

  it.each(['ZPOPMIN z 30000', 'SPOP s 30000', 'SORT z ALPHA', 'RENAME z other', 'DUMP z'])(
    '%s changes nothing',
    (line) => {
      const { changes } = member.keyspace;
      expect([member.run(line), member.keyspace.changes]).toEqual([refused, changes]);
    },
  );

  it.each([
    'XREADGROUP GROUP unread c COUNT # NOACK STREAMS x >',
    'XREADGROUP GROUP g c COUNT # STREAMS x 0',
    'XREADGROUP GROUP g d COUNT # CLAIM 0 STREAMS x >',
    'XAUTOCLAIM x g d 0 0 COUNT # JUSTID',
  ])('%s delivers a few entries, but not all', (line) => {
    const reader = new Member();
    reader.rounds('XADD x 1-1# f v', 5000);
    reader.apply('XGROUP CREATE x g 0', 'XGROUP CREATE x unread 0');
    reader.run('XREADGROUP GROUP g c STREAMS x >');
    expect(reader.measure(100_000).run(line.replace('#', '5000'))).toBe(refused);
    expect(reader.run(line.replace('#', '100'))).toMatch(/\*100\r\n(\*\d\r\n)?\$4\r\n1-10\r/);
  });

  it('small pops still run', () => {
    expect(member.run('ZPOPMIN z 100')).toMatch(/^\*200/);
  });

  it.each([
    'ZUNION 1 z',
    'SUNION s',
    'SORT_RO s ALPHA',
    'SRANDMEMBER s -70000',
    'ZSCAN z 0 COUNT 30000',
  ])('%s goes by the memory of its own node', (line) => {
    member.memory.freeBytes = () => mebibyte;
    expect(member.read(line)).toBe(refused);
    member.memory.freeBytes = () => 8 * mebibyte;
    expect(member.read(line)[0]).toBe('*');
  });

  it('RESTORE stops while it builds its value', () => {
    const payload = member
      .read('DUMP z')
      .replace(/^\$\d+\r\n/, '')
      .slice(0, -2);
    const onDisk = new Member().measure(unlimitedBytes, 0, mebibyte);
    expect(onDisk.run(['RESTORE', 'r', '0', payload])).toBe(refused);
  });

  it('a forwarded read gathers no long reply', () => {
    expect(forwarded('a', ['MGET', 'text', 'text'], ['INCR', 'n'])).toContain(`*2\r\n${refused}:1`);
  });

  it('the huge reply to a write is dropped, in a script, in a receipt and under ONCE', () => {
    const names = range(140, String);
    const value = 'x'.repeat(mebibyte);
    member.keyspace.hasSizeLimits = false;
    for (const key of ['a', 'b', 'c'])
      member.run(['HSET', key, ...names.flatMap((name) => [name, value])]);
    const taking = `return #redis.call('HGETDEL', 'a', 'FIELDS', 140, ${names.join()})`;
    expect(member.script(taking)).toContain(droppedReply);
    const reply = forwarded('b', ['HGETDEL', 'b', 'FIELDS', '140', ...names], ['EXISTS', 'a', 'b']);
    expect(reply.slice(0, 500)).toContain(`*2\r\n-${droppedReply}\r\n:0`);
    const once = tokenArguments(
      {
        token: 't',
        ttlSeconds: 9,
        user: '',
        slot: 0,
        digest: 'digest',
        protocol: 2,
        details: null,
      },
      ['HGETDEL', 'c', 'FIELDS', '140', ...names],
    );
    expect(member.run(once).slice(0, 500)).toContain(droppedReply);
    expect(member.run(once)).toMatch(/^-EXECUTED/);
  });
});
