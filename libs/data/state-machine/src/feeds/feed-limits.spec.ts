import { beforeEach, describe, expect, it, jest } from '@jest/globals';
import { onDisk } from '@kiwi/keyspace/testing';
import { loadLua } from '@kiwi/scripting/node';
import { encodeCapacityEntry } from '../entry/control-entries.ts';
import { FeedMember } from '../testing/feed-member.ts';

let member: FeedMember;
beforeEach(() => {
  member = new FeedMember(loadLua);
  member.apply('FEED CREATE f PREFIX k MAXBYTES 64kb');
});

const fill = () => member.apply(...Array<string>(100).fill(`SET k ${'x'.repeat(1000)}`));

describe('FEED ALTER', () => {
  it('changes the limits that it names, and keeps records and groups', () => {
    member.apply('SET k old', 'XGROUP CREATE __feed__:f g 0');
    member.nowMs += 20_000;
    member.apply('FEED ALTER f VALUES 0 TTL 10', 'SET k new');
    expect(member.records('f').map(({ value }) => value)).toEqual(['old', undefined]);
    expect(member.read('FEED INFO f')).toMatch(/maxbytes\r\n:65536.*\ng\r/s);
    expect(member.keyspace.feeds.nextTrimMs).toBe(member.nowMs + 10_000);
  });

  it('shrinks a feed over several entries', () => {
    const { feeds } = member.keyspace;
    fill();
    member.apply('FEED ALTER f MAXBYTES 4kb', 'SET k v');
    expect(feeds.bytes).toBeGreaterThan(50_000);
    while (feeds.nextTrimMs <= member.nowMs) member.apply();
    expect(member.records('f')).toHaveLength(4);
  });

  it('leaves no part of a step that exceeds the new size', () => {
    fill();
    member.apply('FEED ALTER f MAXBYTES 60', 'MSET k1 a k2 b k3 c k4 d');
    expect(member.records('f')).toEqual([]);
  });

  it.each(['PREFIX other', 'EVENTS del', 'MAXBYTES 0', 'TTL'])('refuses %s', (option) => {
    const before = member.read('FEED INFO f');
    expect(member.read(`FEED ALTER f MAXAGE 1 ${option}`)).toMatch(/^-ERR/);
    expect(member.read('FEED INFO f')).toBe(before);
  });
});

it('the largest feed gives way when all have too little room, also after a restart', () => {
  const { machine, keyspace } = member;
  member.apply('FEED CREATE quiet PREFIX q', `SET q ${'x'.repeat(3000)}`);
  member.applyEntry(
    encodeCapacityEntry({ ...machine.executor.capacity.left, feedBytes: 10_000 }, 0),
  );
  const saved = machine.save();
  keyspace.feeds.replaceWith(null);
  machine.load(machine.appliedIndex, saved);
  fill();
  expect(keyspace.feeds.bytes).toBeLessThanOrEqual(10_000);
  expect([member.records('f').length, member.records('quiet').length]).toEqual([6, 1]);
});

it('a script pays for a feed only under the fourth revision', () => {
  const work = () => member.machine.scripts?.work.logged ?? 0;
  const workFor = (key: string) => {
    const before = work();
    member.apply({ db: 0, args: ['EVAL', 'redis.call("SET", KEYS[1], 1)', '1', key] });
    return work() - before;
  };
  workFor('a');
  expect(workFor('k')).toBe(workFor('b'));
  member.machine.features.replaceWith(['secondRevision', 'thirdRevision', 'fourthRevision']);
  workFor('a');
  expect(workFor('k')).toBe(workFor('b') + 356);
});

it.each([
  ['HSET k', 'entries'],
  ['SADD k', 'members'],
  ['XADD k *', 'entries'],
])('a value that is too long for a record is not read after %s', (command, method) => {
  const { keyspace } = member;
  keyspace.diskSettings = onDisk(1e8);
  const texts = Array.from({ length: 600 }, (_, i) => String(i).padEnd(2000, 'x'));
  member.apply();
  member.apply(`${command} ${texts.join(' ')}`);
  const methods = Object.getPrototypeOf(keyspace.databases[0]?.peek('k')) as Record<
    string,
    () => void
  >;
  const read = jest.spyOn(methods, method);
  member.apply('EXPIRE k 100');
  const reads = read.mock.calls.length;
  read.mockRestore();
  expect([member.records('f').length, reads]).toEqual([2, 0]);
});
