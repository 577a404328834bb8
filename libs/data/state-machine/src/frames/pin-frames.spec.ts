import { describe, expect, it } from '@jest/globals';
import { encodeCommand } from '@kiwi/resp-protocol';
import { loadLua } from '@kiwi/scripting/node';
import { ShardMember } from '../testing/shard-member.ts';
import { effectsFrame, pinFrame } from './cluster-frames.ts';
import type { EncodedFrame } from './frame-source.ts';
import { pinBeginFrame, pinEndFrame, pinListFrame } from './pin-frames.ts';
import type { PinRefusal } from './pin-frames.ts';
import { planFrame } from './resharding-frames.ts';

type Tell = (refusal: PinRefusal) => void;

const shardsOf = (count: number) =>
  Array.from({ length: count }, (_, index) => new ShardMember(loadLua, { index, count }));
const pair = () => shardsOf(2) as [ShardMember, ShardMember];
const listOf = ({ machine }: ShardMember) => machine.pinned.list;
const keysIn = ({ keyspace }: ShardMember, db: number) => keyspace.databases[db]?.size;

function inDatabase(db: number, line: string): EncodedFrame {
  const args = line.split(' ');
  return { command: null, args, db, frame: encodeCommand(args) };
}

/** Only the node that submits a frame hears its outcome, so this applies it as that node. */
function outcomeOf(member: ShardMember, frameOf: (tell: Tell) => EncodedFrame): PinRefusal {
  let outcome: PinRefusal = null;
  const frame = frameOf((refusal) => (outcome = refusal));
  const kind = [pinBeginFrame, pinListFrame, pinEndFrame].find(
    ({ name }) => name === frame.args[0],
  );
  kind?.apply(member.machine, frame, { source: { reply: null } } as never);
  return outcome;
}

const begin = (member: ShardMember, isPinned: boolean, database = 1, isOfSetting = false) =>
  outcomeOf(member, (tell) => pinBeginFrame.of({ database, isPinned, isOfSetting }, 0, tell));
const offer = (member: ShardMember, serial: number, databases: number[], after = 0) =>
  outcomeOf(member, (tell) => pinListFrame.of({ serial, after, databases }, 0, tell));
const end = (member: ShardMember, serial: number, epochs: number[]) =>
  outcomeOf(member, (tell) => pinEndFrame.of({ serial, epochs }, 0, tell));

function pinnedPair(): [ShardMember, ShardMember] {
  const [first, other] = pair();
  first.log(pinBeginFrame.of({ database: 1, isPinned: true, isOfSetting: false }));
  other.log(pinListFrame.of({ serial: 1, after: 0, databases: [1] }));
  first.log(pinEndFrame.of({ serial: 1, epochs: [other.slots.epoch] }));
  return [first, other];
}

describe('the only shard', () => {
  it('pins and unpins a database with keys in one step, and stays at epoch 0', () => {
    const [only] = shardsOf(1) as [ShardMember];
    only.log(inDatabase(1, 'SET a 1'));
    expect([begin(only, true), listOf(only), only.machine.pinned.isChanging]).toEqual([
      null,
      [1],
      false,
    ]);
    expect([begin(only, false), listOf(only), only.slots.epoch]).toEqual([null, [], 0]);
  });

  it('takes the list of an earlier release, unless that comes after a change', () => {
    const [only] = shardsOf(1) as [ShardMember];
    only.log(pinFrame.of({ isFounding: false, databases: [2] }));
    expect([listOf(only), only.slots.epoch]).toEqual([[2], 0]);
    begin(only, true);
    only.log(pinFrame.of({ isFounding: false, databases: [2] }));
    expect(listOf(only)).toEqual([1, 2]);
  });

  it('changes nothing once a resharding has begun', () => {
    const [only] = shardsOf(1) as [ShardMember];
    only.log(planFrame.of({ serial: 0, from: 1, to: 2, allowsPause: false, slots: 1, heavy: [] }));
    expect([begin(only, true), listOf(only)]).toEqual(['resharding', []]);
  });
});

describe('several shards', () => {
  it('pin in shard 0 last, at an epoch that follows the others', () => {
    const [first, other] = pair();
    expect([begin(first, true), listOf(first), begin(first, true, 2)]).toEqual([
      null,
      [],
      'changing',
    ]);
    expect([offer(other, 1, [1], 6), listOf(other), other.slots.epoch]).toEqual([null, [1], 7]);
    expect([end(first, 1, [7]), listOf(first), first.slots.epoch]).toEqual([null, [1], 8]);
    expect([first.machine.pinned.isChanging, first.slots.follows.get(1)]).toEqual([false, 7]);
  });

  it('unpin in shard 0 first, and only without keys', () => {
    const [first, other] = pinnedPair();
    first.log(inDatabase(1, 'SET a 1'));
    expect([begin(first, false), listOf(first)]).toEqual(['keys', [1]]);
    first.log(inDatabase(1, 'DEL a'));
    expect([begin(first, false), listOf(first), listOf(other)]).toEqual([null, [], [1]]);
    expect([offer(other, 2, []), listOf(other), end(first, 2, [9])]).toEqual([null, [], null]);
    expect(first.machine.pinned.isChanging).toBe(false);
  });

  it('take the change back when one of them has a key, and a late copy cannot renew it', () => {
    const [first, other] = pair();
    other.log(inDatabase(1, 'SET a 1'));
    begin(first, true);
    expect(offer(other, 1, [1])).toBe('keys');
    end(first, 1, []);
    expect(first.machine.pinned.change).toEqual({ serial: 2, wanted: [] });
    other.log(inDatabase(1, 'DEL a'));
    expect([offer(other, 2, []), offer(other, 1, [1]), listOf(other)]).toEqual([
      null,
      'changing',
      [],
    ]);
    expect([end(first, 1, [1]), end(first, 2, [0]), listOf(first)]).toEqual(['changing', null, []]);
  });

  it('take it back when a feed has come meanwhile', () => {
    const [first] = pair();
    begin(first, true);
    first.log(inDatabase(1, 'FEED CREATE f'));
    expect([end(first, 1, [1]), listOf(first)]).toEqual(['feed', []]);
    expect(first.machine.pinned.change).toEqual({ serial: 2, wanted: [] });
  });

  it('leave the setting without effect', () => {
    const [first] = pair();
    begin(first, true, 1, true);
    expect(first.machine.pinned.change).toBeNull();
  });

  it('exclude a followed Redis, in either order', () => {
    const [first, other] = pair();
    other.log('REPLICAOF host 1');
    expect(offer(other, 1, [1])).toBe('following');
    begin(first, true);
    first.log('REPLICAOF host 1');
    expect(first.machine.followed.isFollowing).toBe(false);
  });

  it('exclude a resharding', () => {
    const [first] = pair();
    begin(first, true);
    first.log(planFrame.of({ serial: 0, from: 2, to: 3, allowsPause: false, slots: 1, heavy: [] }));
    expect(first.machine.resharding.isRunning).toBe(false);
  });

  it.each([
    [1, 'SET a 2'],
    [0, 'MOVE a 1'],
    [0, 'SWAPDB 0 1'],
  ])('turn back what was routed before they have pinned: database %i, %s', (db, line) => {
    const [, other] = pair();
    other.log('SET a 1');
    offer(other, 1, [1]);
    other.logAt(0, inDatabase(db, line));
    expect([keysIn(other, 0), keysIn(other, 1)]).toEqual([1, 0]);
  });
});

describe('the stream for Redis replicas ends', () => {
  const stream = effectsFrame.of({ id: 'e', durationMs: 60_000 });

  it('when the list changes', () => {
    const [, other] = pair();
    other.log(stream);
    offer(other, 1, [1]);
    expect(other.machine.effects.isActive).toBe(false);
  });

  it('at both ends of a move, and cannot begin before the move is over', () => {
    const [source, target] = pair();
    const areActive = () => [source, target].map(({ machine }) => machine.effects.isActive);
    for (const member of [source, target]) member.log(stream);
    const steps = source.move(target, { first: 0, last: 9 });
    steps.next();
    expect(areActive()).toEqual([false, true]);
    steps.next();
    for (const member of [source, target]) member.log(stream);
    expect(areActive()).toEqual([false, false]);
    Array.from(steps);
    for (const member of [source, target]) member.log(stream);
    expect(areActive()).toEqual([true, true]);
  });
});
