import { beforeEach, describe, expect, it } from '@jest/globals';
import { keySlot } from '@kiwi/keyspace';
import { loadLua } from '@kiwi/scripting/node';
import { digestOfSlots } from '../digest/digest-of-slots.ts';
import { encodeClockEntry } from '../entry/control-entries.ts';
import * as frames from '../frames/all-frames.ts';
import type { EncodedFrame } from '../frames/frame-source.ts';
import { ShardMember } from '../testing/shard-member.ts';

/** Both keys are in the first of two shards. */
const key = 'b';
const neighbour = 'c';
const range = { first: keySlot(key), last: keySlot(key) };
const none = '$-1\r\n';
const bulk = (text: string) => `$${text.length}\r\n${text}\r\n`;

let source: ShardMember, target: ShardMember;
let move: Generator<string, void, undefined>;
let turnedBack: number;

function upTo(step: string): void {
  for (let next = move.next(); next.value !== step; next = move.next()) {
    if (next.done) throw new Error(`The move has ended before ${step}.`);
  }
}

const name = () => ({ from: 0, number: source.slots.outgoing?.number ?? 0 });
const isStored = ({ keyspace }: ShardMember) =>
  keyspace.databases[0]?.countInSlot(range.first) === 1;

beforeEach(() => {
  source = new ShardMember(loadLua, { index: 0, count: 2 });
  target = new ShardMember(loadLua, { index: 1, count: 2 });
  source.log(frames.countFrame.of({ count: 2, after: 0 }));
  source.log(`SET ${key} 1`, `SET ${neighbour} n`);
  move = source.move(target, range);
  turnedBack = 0;
  source.slots.onTurnedBack(() => turnedBack++);
});

describe('a move', () => {
  it('never has two owners, and shows its keys in at most one shard', () => {
    const digest = digestOfSlots(source.keyspace, range);
    const seen = [...Array(6).keys()].map(() => [
      move.next().value,
      ...[source, target].map(({ slots }) => slots.isOpen(range.first, false)),
      ...[source, target].map((member) => member.read('DBSIZE')),
    ]);
    expect(seen).toEqual([
      ['FREEZE', true, false, ':2\r\n', ':0\r\n'],
      ['PIECE', true, false, ':2\r\n', ':0\r\n'],
      ['last PIECE', true, false, ':2\r\n', ':0\r\n'],
      ['RELEASE', false, false, ':1\r\n', ':0\r\n'],
      ['ACTIVATE', false, true, ':1\r\n', ':1\r\n'],
      ['DROP', false, true, ':1\r\n', ':1\r\n'],
    ]);
    expect(digestOfSlots(target.keyspace, range)).toBe(digest);
    expect([isStored(source), source.slots.isBusy, target.slots.isBusy]).toEqual([
      false,
      false,
      false,
    ]);
  });

  it.each(['EVAL_RO', 'EVALSHA_RO', 'FCALL_RO'])('turns %s back once it has released', (call) => {
    const { gate, commands } = source.machine;
    const args = [call, 'script', '1', key];
    const isAdmitted = () =>
      gate.admitsReads([{ command: commands.commandOf(args), args, db: 0 }], source.slots.epoch);
    upTo('FREEZE');
    expect(isAdmitted()).toBe(true);
    upTo('RELEASE');
    expect(isAdmitted()).toBe(false);
  });

  it('ignores each of its frames when that comes again', () => {
    const members = [source, target];
    const logged: [ShardMember, readonly (string | EncodedFrame)[]][] = [];
    for (const member of members) {
      const log = member.log.bind(member);
      member.log = (...steps) => (logged.push([member, steps]), log(...steps));
    }
    upTo('DROP');
    target.logAt(target.slots.epoch, `SET ${key} 2`);
    const before = members.map(({ slots }) => slots.stored());
    for (const [member, steps] of [...logged]) member.logAt(0, ...steps);
    expect(members.map(({ slots }) => slots.stored())).toEqual(before);
    expect(target.read(`GET ${key}`)).toBe(bulk('2'));
  });

  it('leaves nothing at the target after CANCEL, not even of a piece that comes late', () => {
    upTo('FREEZE');
    const { basis = 0 } = source.slots.outgoing ?? {};
    source.log(frames.cancelFrame.of(name()));
    target.log(frames.discardFrame.of({ ...name(), basis, after: source.slots.epoch }));
    upTo('last PIECE');
    expect([target.slots.incoming, isStored(target)]).toEqual([null, false]);
    upTo('DROP');
    expect([source.slots.isOpen(range.first, true), source.slots.isBusy]).toEqual([true, false]);
    expect(source.read(`GET ${key}`)).toBe(bulk('1'));
  });

  it('lets a key expire once, at its new owner, although that has a slower clock', () => {
    source.log(`PEXPIRE ${key} 10`);
    upTo('last PIECE');
    source.nowMs += 20;
    upTo('DROP');
    const expired = [source, target].map(
      ({ keyspace }) => keyspace.databases[0]?.expiryCounts.keys,
    );
    expect([expired, isStored(target)]).toEqual([[0, 1], false]);
  });

  it('does not hold up a clock that must be set back', () => {
    source.log(`PEXPIRE ${key} 10`);
    upTo('FREEZE');
    source.nowMs += 60_000;
    source.log(`SET ${neighbour} late`);
    source.applyEntry(encodeClockEntry(source.nowMs - 60_000));
    expect(source.keyspace.clock.appliedMs).toBe(source.nowMs - 60_000);
    expect([source.slots.outgoing?.phase, isStored(source)]).toEqual(['cancelled', false]);
  });

  it('lets none of many released keys expire at the source when its clock is set back', () => {
    source.log(...Array.from({ length: 3000 }, (_, i) => `SET {${key}}${i} 1 PX 10`));
    upTo('RELEASE');
    source.nowMs += 60_000;
    source.log(`SET ${neighbour} late`);
    for (let i = 0; i < 2; i++) source.applyEntry(encodeClockEntry(source.nowMs - 60_000));
    expect(source.keyspace.clock.appliedMs).toBe(source.nowMs - 60_000);
    expect(source.keyspace.databases[0]?.expiryCounts.keys).toBe(0);
  });

  it('does not begin while moves are held', () => {
    source.log(frames.holdFrame.of({}));
    upTo('FREEZE');
    expect(source.slots.outgoing).toBeNull();
  });

  it('keeps its keys from eviction, and from scripts that have not declared them', () => {
    upTo('FREEZE');
    source.log(frames.evictFrame.of({ isVolatile: false, keys: [key] }));
    source.log(`EVAL redis.call('DEL','${key}') 1 ${neighbour}`);
    expect(source.read(`GET ${key}`)).toBe(bulk('1'));
  });
});

describe('the gate', () => {
  it('turns back a write for a frozen slot, and no other', () => {
    const { epoch } = source.slots;
    upTo('FREEZE');
    source.logAt(epoch, `SET ${key} 2`, `SET ${neighbour} m`);
    expect([turnedBack, source.read(`MGET ${key} ${neighbour}`)]).toEqual([
      1,
      `*2\r\n${bulk('1')}${bulk('m')}`,
    ]);
  });

  it('turns back the later write of a pipeline, although the slot is open again', () => {
    const { epoch } = source.slots;
    upTo('FREEZE');
    source.logAt(epoch, `SET ${key} first`);
    source.log(frames.cancelFrame.of(name()));
    source.logAt(epoch, `SET ${key} second`);
    expect([turnedBack, source.read(`GET ${key}`)]).toEqual([2, bulk('1')]);
    source.log(`SET ${key} third`);
    expect(source.read(`GET ${key}`)).toBe(bulk('third'));
  });

  it('lets no write pass one of several slots that it has turned back', () => {
    const { epoch } = source.slots;
    upTo('FREEZE');
    source.logAt(epoch, `MSET ${key} 2 ${neighbour} first`, `SET ${neighbour} second`);
    expect([turnedBack, source.read(`GET ${neighbour}`)]).toEqual([2, bulk('n')]);
  });

  it('turns back a transaction as a whole', () => {
    const { epoch } = source.slots;
    upTo('FREEZE');
    const exec = frames.execFrame.of({ watcher: null, count: 2, guard: [] });
    source.logAt(epoch, exec, `SET ${neighbour} m`, `SET ${key} 2`);
    expect([turnedBack, source.read(`GET ${neighbour}`)]).toEqual([1, bulk('n')]);
  });

  it('remembers a slot that has left for longer than its list of changes', () => {
    const { epoch } = source.slots;
    upTo('DROP');
    Array.from(target.move(source, range));
    for (let first = 0; first < 40; first++)
      Array.from(source.move(target, { first, last: first }));
    source.logAt(epoch, `SET ${key} late`);
    expect([turnedBack, source.read(`GET ${key}`)]).toEqual([1, bulk('1')]);
  });

  it('takes no key in a new shard, whatever a table of an earlier one with its index says', () => {
    const unused = new ShardMember(loadLua, { index: 2, count: 2 });
    unused.logAt(0, `SET ${key} lost`);
    expect(unused.read(`GET ${key}`)).toBe(none);
  });
});

it('returns the elements of a lost pop once, in the shard that has their key by then', () => {
  source.log(`DEL ${key}`);
  upTo('DROP');
  const args = ['LPUSH', key, 'job'];
  source.log(frames.returnFrame.of({ args }));
  source.log(
    frames.addressFrame.of({ to: 1, epoch: source.slots.epoch, after: target.slots.epoch }),
  );
  const number = source.slots.strays[0]?.address?.number ?? 0;
  target.log(frames.requeueFrame.of({ from: 0, number, args }));
  target.log(frames.requeueFrame.of({ from: 0, number, args }));
  source.log(frames.forgetFrame.of({ number, after: target.slots.epoch }));
  expect([isStored(source), source.slots.isBusy, target.read(`LLEN ${key}`)]).toEqual([
    false,
    false,
    ':1\r\n',
  ]);
});
