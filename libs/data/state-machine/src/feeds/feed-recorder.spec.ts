import { beforeEach, describe, expect, it } from '@jest/globals';
import { loadLua } from '@kiwi/scripting/node';
import { encodeClockEntry } from '../entry/control-entries.ts';
import { evictFrame, execFrame } from '../frames/all-frames.ts';
import { FeedMember } from '../testing/feed-member.ts';

let member: FeedMember;

/** Each record in short: its kind, key and value, and how many of its step follow. */
const lines = (name = 'f') =>
  member
    .records(name)
    .map(({ op, key, value, rest }) => [op, key, value, rest].filter((one) => one !== undefined))
    .map((words) => words.join(' '));
const script = (text: string) => ({ db: 0, args: ['EVAL', text, '0'] });
const floor = () => /floor\r\n\$\d+\r\n(.*)\r\n/.exec(member.read('FEED INFO f'))?.[1] ?? '';
const shifted = (id: string, by: number) => id.replace(/\d+$/, (seq) => String(Number(seq) + by));

beforeEach(() => {
  member = new FeedMember(loadLua);
});

describe('the records of a feed', () => {
  beforeEach(() => member.apply('FEED CREATE f PREFIX k'));

  it('tell each change of a key with its prefix and database', () => {
    member.apply('SET k1 a PX 500', 'SET other b', { db: 1, args: ['SET', 'k1', 'c'] }, 'DEL k1');
    expect(member.records('f')).toEqual([
      {
        id: '1800000000000-1',
        op: 'set',
        key: 'k1',
        type: 'string',
        deadline: '1800000000500',
        value: 'a',
        rest: '0',
      },
      { id: '1800000000000-1000000001', op: 'del', key: 'k1', rest: '0' },
    ]);
  });

  it('are one for each key of a command, transaction or script, in the order of the keys', () => {
    member.apply('MSET k2 a k1 b');
    member.apply(`${execFrame.name} - 3`, 'INCR k4', 'RENAME k1 k3', 'INCR k4');
    member.apply(script('for i = 1, 3000 do redis.call("INCR", "k" .. 6 - i % 2) end'));
    expect(lines()).toEqual([
      ...['set k1 b 1', 'set k2 a 0'],
      ...['del k1 2', 'set k3 b 1', 'set k4 2 0'],
      ...['set k5 1500 1', 'set k6 1500 0'],
    ]);
  });

  it('keep a script in one step across its pauses', () => {
    let pauses = 0;
    member.machine.onPause(() => pauses++);
    member.apply(
      script('redis.call("SET", "k2", 1) for i = 1, 2e7 do end redis.call("SET", "k1", 2)'),
    );
    expect(pauses).toBeGreaterThan(0);
    expect(lines()).toEqual(['set k1 2 1', 'set k2 1 0']);
  });

  it('leave out a command that is refused', () => {
    member.apply('HSET k1 field text', 'XADD k2 5 a b');
    const before = lines();
    member.apply('HINCRBY k1 field 1', 'XADD k1 * a b', 'XADD k2 4 a b', 'SET k1 a NX');
    member.apply(script('redis.pcall("XADD", "k2", "4", "a", "b")'));
    expect(lines()).toEqual(before);
  });

  it.each([
    ['HSET k b 2 a 1', '*4\r\n$1\r\na\r\n$1\r\n1\r\n$1\r\nb\r\n$1\r\n2\r\n'],
    ['RPUSH k b a', '*2\r\n$1\r\nb\r\n$1\r\na\r\n'],
    ['SADD k b a', '*2\r\n$1\r\na\r\n$1\r\nb\r\n'],
    ['ZADD k 1.5 a 1 b', '*4\r\n$1\r\nb\r\n$1\r\n1\r\n$1\r\na\r\n$3\r\n1.5\r\n'],
    ['XADD k 1-2 a b', '*1\r\n*2\r\n$3\r\n1-2\r\n*2\r\n$1\r\na\r\n$1\r\nb\r\n'],
    ['JSON.SET k $ {"a":[1]}', '{"a":[1]}'],
    ['INCRBY k 12', '12'],
  ])('have the whole value after %s, unless it is too long', (command, value) => {
    member.apply(`FEED CREATE fits VALUES ${value.length}`);
    member.apply(`FEED CREATE short VALUES ${value.length - 1}`, command);
    expect(member.records('fits').map((record) => record['value'])).toEqual([value]);
    expect(lines('short')).toEqual(['set k 0']);
  });

  it('tell the last value of a key that expires, or that a write finds overdue', () => {
    member.apply('SET k1 a PX 5', 'SET k2 b PX 5', 'RPUSH k3 c', 'PEXPIRE k3 5');
    member.nowMs += 5;
    member.apply('SET k2 new', 'DEL k3');
    expect(lines().slice(4)).toEqual([
      ...['expired k2 b 0', 'set k2 new 0', 'expired k3 *1\r\n$1\r\nc\r\n 0', 'expired k1 a 0'],
    ]);
  });

  it('tell an expired field as a change of its hash', () => {
    member.apply('HSETEX k1 PX 5 FIELDS 2 a 1 b 2', 'HSET k1 c 3', 'HSETEX k2 PX 5 FIELDS 1 a 1');
    member.nowMs += 5;
    member.apply();
    expect(lines().slice(3)).toEqual(['set k1 *2\r\n$1\r\nc\r\n$1\r\n3\r\n 0', 'del k2 0']);
  });

  it('have the deadlines of fields, from the fifth revision on', () => {
    member.apply('HSET k b 1 a 2', 'HPEXPIRE k 5 FIELDS 1 b', 'HPERSIST k FIELDS 1 b');
    member.machine.features.replaceWith(['secondRevision', 'thirdRevision', 'fourthRevision']);
    member.apply('HPEXPIRE k 5 FIELDS 1 b');
    const found = member.records('f').map(({ deadlines = '' }) => deadlines);
    expect(found).toEqual(['', '*2\r\n$1\r\nb\r\n$13\r\n1800000000005\r\n', '', '']);
  });

  it('tell an eviction, a flush and an exchange of databases', () => {
    member.apply('SET k1 a', `${evictFrame.name} all k1`, 'FLUSHALL', 'SWAPDB 1 2', 'SWAPDB 1 0');
    member.apply(`${execFrame.name} - 3`, 'SET k2 a', 'FLUSHDB', 'SET k3 b');
    expect(lines().slice(1)).toEqual([
      ...['evicted k1 0', 'reset 0', 'reset 0', 'reset 1', 'set k3 b 0'],
    ]);
  });

  it('are of the kinds that it was created for', () => {
    member.apply('FEED CREATE gone EVENTS expired del', 'MSET k1 a k2 b', 'PEXPIRE k1 1', 'DEL k2');
    member.nowMs++;
    member.apply();
    expect(lines('gone')).toEqual(['del k2 0', 'expired k1 a 0']);
  });

  it('get growing ids when the clock of the log is set back', () => {
    member.nowMs += 1000;
    member.apply();
    member.nowMs -= 60_000;
    member.applyEntry(encodeClockEntry(member.nowMs));
    member.apply('SET k1 a');
    expect(member.records('f')[0]?.id).toBe('1800000001000-1');
  });

  it('are no keys', () => {
    member.apply('SET k1 a', 'FLUSHALL');
    expect([member.read('DBSIZE'), member.read('EXISTS __feed__:f')]).toEqual([':0\r\n', ':0\r\n']);
    expect(member.read('XLEN __feed__:f')).toBe(':2\r\n');
  });
});

describe('a feed that is trimmed', () => {
  it('keeps whole steps, and nearly as many as fit', () => {
    member.apply('FEED CREATE f MAXBYTES 100kb');
    for (let i = 0; i < 3000; i++) member.apply(`MSET a ${i} b ${i} c ${i}`);
    const bytes = member.keyspace.feeds.find('f')?.bytes ?? 0;
    expect(bytes).toBeLessThanOrEqual(102_400);
    expect(bytes).toBeGreaterThan(100_000);
    expect(member.records('f')[0]).toMatchObject({ key: 'a', rest: '2' });
  });

  it('refuses a reader below its floor, and gives one at the floor the next record', () => {
    member.apply('FEED CREATE f MAXBYTES 100', 'SET k 1', 'SET k 2', 'SET k 3');
    const at = floor();
    const next = member.records('f')[0]?.id ?? '';
    const trimmed = `-TRIMMED ${at} is the floor of the feed, and older records are gone\r\n`;
    expect(member.read(`XREAD STREAMS __feed__:f ${shifted(at, -1)}`)).toBe(trimmed);
    expect(member.read(`XRANGE __feed__:f ${at} +`)).toBe(trimmed);
    expect(member.read(`XREVRANGE __feed__:f + ${at}`)).toBe(trimmed);
    for (const id of [at, shifted(at, 1), '0']) {
      expect(member.read(`XREAD COUNT 1 STREAMS __feed__:f ${id}`)).toContain(next);
    }
    expect(member.read(`XRANGE __feed__:f (${at} + COUNT 1`)).toContain(next);
  });

  it('raises its floor above a step that does not fit', () => {
    member.apply('FEED CREATE f MAXBYTES 100', 'SET k 1', 'MSET a 1 b 2 c 3 d 4');
    expect(member.records('f')).toEqual([]);
    expect(floor()).toBe('1800000000000-1000000004');
  });

  it('shows a group whose pending record is gone, until that is acknowledged', () => {
    const trimmed = () => /trimmed\r\n:(\d)/.exec(member.read('FEED INFO f'))?.[1];
    member.apply('FEED CREATE f MAXBYTES 60', 'XGROUP CREATE __feed__:f g 0', 'SET k 1');
    member.apply('XREADGROUP GROUP g c STREAMS __feed__:f >');
    expect(trimmed()).toBe('0');
    member.apply('SET k 2');
    expect(trimmed()).toBe('1');
    member.apply(`XACK __feed__:f g ${floor()}`);
    expect(trimmed()).toBe('0');
  });

  it('keeps records up to their age', () => {
    member.apply('FEED CREATE f MAXAGE 64', 'SET k 1');
    member.nowMs += 2000;
    member.apply('SET k 2');
    member.nowMs += 61_999;
    member.apply();
    expect(lines()).toEqual(['set k 1 0', 'set k 2 0']);
    member.nowMs++;
    member.apply();
    expect(lines()).toEqual(['set k 2 0']);
  });
});

it('a feed with a TTL is dropped unless the same call renews it', () => {
  member.apply('FEED CREATE f TTL 10', 'FEED CREATE other', 'SET k 1');
  member.nowMs += 9000;
  member.apply('FEED CREATE f TTL 10');
  member.nowMs += 9999;
  member.apply('FEED CREATE f TTL 20');
  expect(lines()).toEqual(['set k 1 0']);
  expect(member.keyspace.feeds.nextTrimMs).toBe(++member.nowMs);
  member.apply();
  expect(member.read('FEED LIST')).toBe('*1\r\n$5\r\nother\r\n');
});

it('a read after a time that the log has not reached asks for an entry', () => {
  member.apply('FEED CREATE f');
  member.nowMs += 1000;
  expect(member.read(`XREAD STREAMS __feed__:f ${member.nowMs + 1}`)).toMatch(/beyond the clock/);
  expect(member.machine.executor.tickWanted).toBe(false);
  member.read(`XREAD STREAMS __feed__:f ${member.nowMs}`);
  expect(member.machine.executor.tickWanted).toBe(true);
  member.apply();
  expect(member.read(`XREAD STREAMS __feed__:f ${member.nowMs}`)).toBe('*-1\r\n');
});

it('before the switch, a script of a follower cannot write a stream named like a feed', () => {
  member.machine.features.replaceWith(['secondRevision', 'thirdRevision']);
  member.apply('REPLICAOF redis 6379');
  member.apply(script('redis.pcall("XADD", "__feed__:f", "1-1", "a", "b")'));
  expect(member.machine.followed.isFollowing).toBe(true);
  expect(member.keyspace.databases[0]?.size).toBe(0);
});
