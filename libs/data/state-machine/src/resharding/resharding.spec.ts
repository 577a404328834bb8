import { beforeEach, describe, expect, it } from '@jest/globals';
import { loadLua } from '@kiwi/scripting/node';
import * as frames from '../frames/resharding-frames.ts';
import { ShardMember } from '../testing/shard-member.ts';
import type { PlanPhase } from './plan.ts';

let shard: ShardMember;
beforeEach(() => void (shard = new ShardMember(loadLua, { index: 0, count: 2 })));

const order = { from: 2, allowsPause: false, slots: 8192, heavy: [] };
const state = () => shard.machine.resharding;
const begin = (to: number, serial = state().serial) =>
  shard.log(frames.planFrame.of({ ...order, serial, to }));
const enter = (phase: PlanPhase, serial = state().serial) =>
  shard.log(frames.phaseFrame.of({ serial, phase }));

it('a shard that has never seen a plan stores nothing, and takes no slots', () => {
  expect([state().stored(), state().isRunning, state().takesSlots]).toEqual([null, false, false]);
});

it('the frames of an earlier phase have no effect', () => {
  begin(4);
  const { serial } = state();
  enter('founding');
  const before = shard.machine.save();
  begin(3, serial);
  enter('done', serial);
  shard.log(frames.inUseFrame.of({ serial, count: 4, after: 9 }));
  shard.log(frames.intakeFrame.of({ serial, isOpen: true }));
  const ofEachEntry = { origins: [], lineage: [] };
  expect({ ...shard.machine.save(), ...ofEachEntry }).toEqual({ ...before, ...ofEachEntry });
});

it('a plan counts the moves that were in flight at its stop, and none of an earlier plan', () => {
  begin(3);
  begin(4);
  enter('stopping');
  for (const serial of [1, 2]) {
    shard.log(frames.progressFrame.of({ serial, keys: 10 * serial, bytes: 1, heavy: [] }));
  }
  expect(state().plan?.keys).toBe(20);
});

it('a plan that has ended does not go on', () => {
  begin(4);
  enter('stopped');
  enter('moving');
  shard.log(frames.inUseFrame.of({ serial: state().serial, count: 4, after: 0 }));
  expect([state().plan?.phase, shard.slots.count]).toEqual(['stopped', 2]);
});

it('groups may be retired unless they are in use or being founded', () => {
  begin(4);
  expect([1, 2].map((count) => state().mayRetire(count))).toEqual([false, true]);
  enter('founding');
  expect(state().mayRetire(2)).toBe(false);
  shard.log(frames.inUseFrame.of({ serial: state().serial, count: 4, after: 0 }));
  enter('moving');
  expect([2, 4].map((count) => state().mayRetire(count))).toEqual([false, true]);
});

it('a checkpoint holds the plan with its progress', () => {
  begin(4);
  const heavy = [{ first: 7, last: 9 }];
  const progress = frames.progressFrame.of({ serial: 1, keys: 2, bytes: 30, heavy });
  shard.log(progress, progress);
  const stored: unknown = JSON.parse(JSON.stringify(state().stored()));
  expect(stored).toMatchObject({ plan: { to: 4, keys: 4, bytes: 60, heavy } });
});

it('a plan and a followed Redis exclude each other', () => {
  begin(4);
  shard.log('REPLICAOF redis 6379');
  expect(shard.machine.followed.isFollowing).toBe(false);
  enter('stopped');
  shard.log('REPLICAOF redis 6379');
  begin(4);
  expect([shard.machine.followed.isFollowing, state().isRunning]).toEqual([true, false]);
});

it('new shards do not come into use if a feed was created since they were seeded', () => {
  begin(4);
  enter('founding');
  const use = (serial: number) => shard.log(frames.inUseFrame.of({ serial, count: 4, after: 0 }));
  const { serial } = state();
  shard.log('FEED CREATE new');
  use(serial);
  expect([shard.slots.count, state().plan?.phase]).toEqual([2, 'founding']);
  use(state().serial);
  expect(shard.slots.count).toBe(4);
});

describe('while a plan of release 1.1 runs', () => {
  beforeEach(() => shard.machine.features.replaceWith(['fifthRevision']));
  const feeds = () => shard.keyspace.feeds.list.map(({ definition }) => definition.name);
  const library = "#!lua name=lib\nredis.register_function('f', function() return 1 end)";
  const loads = () => {
    shard.apply({ db: 0, args: ['FUNCTION', 'LOAD', library] });
    return shard.read('FUNCTION LIST') !== '*0\r\n';
  };

  it('feeds stay as they are until the new shards are in use, but can be renewed', () => {
    shard.log('FEED CREATE old TTL 60');
    begin(4);
    shard.nowMs += 1000;
    shard.log('FEED CREATE new', 'FEED DROP old', 'FEED CREATE old TTL 60');
    expect(feeds()).toEqual(['old']);
    expect(shard.keyspace.feeds.find('old')?.renewedMs).toBe(shard.nowMs);
    shard.log(frames.inUseFrame.of({ serial: 1, count: 4, after: 0 }));
    shard.log('FEED CREATE new', 'FEED DROP old');
    expect(feeds()).toEqual(['new']);
  });

  it('functions stay as they are until the slots have moved, also after a restart', () => {
    begin(1);
    enter('moving');
    const saved = shard.machine.save();
    shard = new ShardMember(loadLua, { index: 0, count: 2 });
    shard.machine.load(2, { ...saved, origins: [] });
    expect(loads()).toBe(false);
    enter('ending');
    expect(loads()).toBe(true);
  });
});
