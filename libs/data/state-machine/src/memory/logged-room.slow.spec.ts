import { describe, expect, it } from '@jest/globals';
import { noRoom } from '@kiwi/commands';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import { loadLua } from '@kiwi/scripting/node';
import { encodeRoomEntry } from '../entry/control-entries.ts';
import { onceArguments } from '../shards/once-frame.ts';
import { FeedMember } from '../testing/feed-member.ts';
import { unlimitedBytes } from './logged-room.ts';
import type { StoredRoom } from './logged-room.ts';
import { droppedReply } from './write-replies.ts';

const mebibyte = 1024 * 1024;
const refused = `-${noRoom.message}\r\n`;
const range = <T>(length: number, make: (i: number) => T) =>
  Array.from({ length }, (_, i) => make(i));

class Member extends FeedMember {
  readonly room = this.machine.executor.room;

  /** Its sources have so many elements. */
  constructor(size = 500) {
    super(loadLua);
    const names = range(size, (i) => `member-${i}`);
    this.run(['GEOADD', 'z', ...names.flatMap((name, i) => [`${i / size}`, '0', name])]);
    this.run(['SADD', 's', ...names]);
    this.run(['SET', 'text', 'x'.repeat(40 * size)]);
  }

  measure(sharedBytes: number, totalBytes = this.room.totalBytes, commandBytes = unlimitedBytes) {
    this.applyEntry(encodeRoomEntry({ sharedBytes, commandBytes, totalBytes }, this.nowMs));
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
    expect(member.room.stored()?.keys).toHaveLength(256);
  });

  it('stay reserved until a measurement has seen them', () => {
    const member = new Member().measure(roomBytes);
    const rounds = member.rounds('COPY z a#');
    expect(member.measure(roomBytes, 0).rounds('COPY z b#')).toBe(0);
    expect(member.measure(roomBytes).rounds('COPY z b#')).toBe(rounds);
  });

  it('are the same after a checkpoint', () => {
    const [first, second] = [new Member().measure(roomBytes), new Member()];
    second.rounds('COPY z a#', first.rounds('COPY z a#'));
    second.room.replaceWith(JSON.parse(JSON.stringify(first.room.stored())) as StoredRoom);
    for (const member of [first, second]) {
      member.run('DEL a0 a1');
      expect(member.rounds('COPY z b#')).toBe(2);
    }
    expect(second.room.stored()).toEqual(first.room.stored());
  });

  it('do not add up where they move to disk', () => {
    expect(new Member().measure(unlimitedBytes, 0, roomBytes).rounds('COPY z r#')).toBe(100);
  });

  it('are limited in a script that cannot pause', () => {
    const loop = (call: string) =>
      new Member()
        .measure(mebibyte)
        .script(`local v = ('x'):rep(1e5) for i = 1, 150 do redis.call(${call}) end return 1`);
    expect(loop(`'COPY', 'z', 'r' .. i`)).toContain(noRoom.message);
    expect(loop(`'SET', 'r' .. i, v`)).toContain(noRoom.message);
    expect(loop(`'COPY', 'z', 'r', 'REPLACE'`)).toBe(':1\r\n');
    expect(loop(`'SET', 'r', v`)).toBe(':1\r\n');
  });
});

describe('without any room', () => {
  const member = new Member(30_000).measure(0);
  const forwarded = (sender: string, ...calls: string[][]) =>
    member.run(
      onceArguments({
        ticket: { sender, sequence: 1, firstAwaited: 1, isRetry: false },
        ...{ serialSeen: member.machine.receipts.serial, protocol: 2, calls },
        transaction: { node: 1, incarnation: 1, watcher: null },
      }),
    );

  it.each(['ZPOPMIN z 30000', 'SPOP s 30000', 'SORT z ALPHA', 'RENAME z other'])(
    '%s changes nothing',
    (line) => {
      const { changes } = member.keyspace;
      expect([member.run(line), member.keyspace.changes]).toEqual([refused, changes]);
    },
  );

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
    member.machine.executor.ownFreeBytes = () => mebibyte;
    expect(member.read(line)).toBe(refused);
    member.machine.executor.ownFreeBytes = () => 8 * mebibyte;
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

  it('the huge reply to a write is dropped, in a script and in a receipt', () => {
    const names = range(140, String);
    const value = 'x'.repeat(mebibyte);
    member.keyspace.hasSizeLimits = false;
    for (const key of ['a', 'b'])
      member.run(['HSET', key, ...names.flatMap((name) => [name, value])]);
    const taking = `return #redis.call('HGETDEL', 'a', 'FIELDS', 140, ${names.join()})`;
    expect(member.script(taking)).toContain(droppedReply);
    const reply = forwarded('b', ['HGETDEL', 'b', 'FIELDS', '140', ...names], ['EXISTS', 'a', 'b']);
    expect(reply.slice(0, 500)).toContain(`*2\r\n-${droppedReply}\r\n:0`);
  });
});
