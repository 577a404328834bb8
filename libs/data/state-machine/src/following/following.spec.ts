import { describe, expect, it } from '@jest/globals';
import { CommandTable, dataCommands, leaveOutCall, logFeatures } from '@kiwi/commands';
import type { BloomFilter } from '@kiwi/datatypes';
import { Keyspace } from '@kiwi/keyspace';
import { encodeCommand } from '@kiwi/resp-protocol';
import { BatchBuilder } from '../entry/batch-builder.ts';
import { stampBatch } from '../entry/batch-header.ts';
import { KiwiStateMachine } from '../kiwi-state-machine.ts';
import { followedFrame, linkFrame, resyncFrame, syncedFrame } from '../frames/all-frames.ts';

const nowMs = 1_800_000_000_000;

/** A node that applies the entries of another one. */
class Member {
  readonly keyspace = new Keyspace();
  readonly machine = new KiwiStateMachine({
    keyspace: this.keyspace,
    commands: new CommandTable(dataCommands),
  });
  #index = 0;

  apply(...frames: readonly (Buffer | readonly string[])[]): void {
    const batch = new BatchBuilder();
    for (const one of frames) {
      const frame = Buffer.isBuffer(one) ? one : encodeCommand(one as readonly string[]);
      batch.add(0, frame, 0, frame.length);
    }
    const index = ++this.#index;
    const data = batch.build({ node: 2, incarnation: 1, sequence: index }, 0);
    stampBatch(data, nowMs + index, index);
    this.machine.apply([{ index, term: 1, kind: 'command', data }]);
  }

  /** A piece of the Redis's stream with these commands. */
  follow(link: string, from: number, to: number, ...commands: readonly string[]): void {
    const piece = { link, from, to, database: 0 };
    const frames = commands.map((line) => encodeCommand(line.split(' ')));
    this.apply(followedFrame.of({ ...piece, count: frames.length }).frame, ...frames);
  }

  value(key: string): unknown {
    const value = this.keyspace.databases[0]?.peek(key);
    return value === undefined ? undefined : String(value);
  }
}

function following(): Member {
  const member = new Member();
  member.apply(['SET', 'own', 'data'], ['REPLICAOF', 'host', '6379']);
  const position = { replicationId: 'stream', offset: 100, database: 0 };
  member.apply(
    linkFrame.of({ link: 'a', fault: '' }).args,
    resyncFrame.of({ link: 'a', replicationId: 'stream' }).args,
  );
  member.apply(syncedFrame.of({ link: 'a', ...position }).args);
  return member;
}

it('applies each piece of a stream once, and only in order', () => {
  const member = following();
  member.follow('a', 100, 110, 'INCR n');
  member.follow('a', 100, 110, 'INCR n');
  member.follow('a', 120, 130, 'INCR n');
  member.follow('a', 110, 120, 'INCR n', 'INCR n');
  expect(member.value('n')).toBe('3');
  expect(member.value('own')).toBeUndefined();
  expect(member.machine.followed.state).toMatchObject({ offset: 120, isLinked: true });
});

it('ignores what an earlier leader has submitted once another one has a link', () => {
  const member = following();
  member.apply(linkFrame.of({ link: 'b', fault: '' }).args);
  member.follow('a', 100, 110, 'INCR n');
  member.apply(resyncFrame.of({ link: 'a', replicationId: 'stream' }).args);
  expect(member.machine.followed.state).toMatchObject({ offset: 100, data: 'complete' });
  member.follow('b', 100, 110, 'INCR n');
  expect(member.value('n')).toBe('1');
});

it('takes writes from the Redis only', () => {
  const member = following();
  member.apply(['SET', 'k', 'client']);
  member.follow('a', 100, 110, 'SET k redis');
  member.apply(['SET', 'k', 'client']);
  expect(member.value('k')).toBe('redis');
  member.apply(['REPLICAOF', 'NO', 'ONE'], ['SET', 'k', 'client']);
  expect(member.value('k')).toBe('client');
});

it('leaves the end of keys to the Redis, whose clock may be behind', () => {
  const member = following();
  member.follow('a', 100, 110, `SET k 1 PXAT ${nowMs}`, `SET gone 1`, `PEXPIREAT gone ${nowMs}`);
  expect(member.value('k')).toBeUndefined();
  member.follow('a', 110, 120, 'INCR k', 'PERSIST k');
  expect(member.value('k')).toBe('2');
  expect(member.keyspace.databases[0]?.size).toBe(2);
  member.apply(['REPLICAOF', 'NO', 'ONE']);
  expect(member.keyspace.databases[0]?.size).toBe(1);
});

it.each([
  ['refuses a takeover with partial data', logFeatures, 1],
  ['deleted partial data at a takeover, in earlier revisions', [], 0],
])('%s', (_, features, keys) => {
  const member = following();
  member.machine.features.enable(features);
  member.apply(
    linkFrame.of({ link: 'b', fault: '' }).args,
    resyncFrame.of({ link: 'b', replicationId: 'stream' }).args,
  );
  member.follow('b', 0, 1, 'SET k v');
  member.apply(['REPLICAOF', 'NO', 'ONE']);
  expect(member.keyspace.databases[0]?.size).toBe(keys);
});

it('knows the keys that were left out on every member, also after a checkpoint', () => {
  const member = following();
  const restarted = following();
  for (const { machine } of [member, restarted]) machine.features.enable(logFeatures);
  member.follow('a', 100, 110, leaveOutCall({ what: 'array', keys: ['k'] }).join(' '));
  restarted.machine.followed.following.replaceWith(member.machine.followed.following.stored());
  restarted.follow('a', 110, 120, 'SET s v', 'RENAME k s');
  expect(restarted.value('s')).toBeUndefined();
  expect(restarted.machine.followed.following.stored()).toMatchObject({
    offset: 120,
    leftOut: [[0, 's', 'array']],
  });
});

describe('A followed command that fails', () => {
  const fault = 'its BITOP of the key "k" failed in Kiwi: ERR syntax error';
  function failed(features: typeof logFeatures | [] = logFeatures): Member {
    const member = following();
    member.machine.features.enable(features);
    member.follow('a', 100, 110, 'INCR n');
    member.follow('a', 110, 120, 'INCR n', 'BITOP NAND k n n', 'INCR n');
    member.follow('a', 120, 130, 'INCR n');
    return member;
  }

  it('halts the link before its piece, and nothing after it is applied', () => {
    const member = failed();
    expect(member.value('n')).toBe('2');
    expect(member.machine.followed.state).toMatchObject({ offset: 110, isLinked: false, fault });
  });

  it('is passed over in a log of the first revision', () => {
    const member = failed([]);
    expect(member.value('n')).toBe('4');
    expect(member.machine.followed.state).toMatchObject({ offset: 130, isLinked: true, fault: '' });
  });

  it('keeps the link of a new leader from continuing', () => {
    const member = failed();
    const position = { replicationId: 'stream', offset: 110, database: 0 };
    member.apply(
      linkFrame.of({ link: 'b', fault: '' }).args,
      syncedFrame.of({ link: 'b', ...position }).args,
    );
    expect(member.machine.followed.state).toMatchObject({ isLinked: false, fault });
  });

  it('prevents a takeover until a full sync is complete', () => {
    const member = failed();
    member.apply(['REPLICAOF', 'NO', 'ONE']);
    member.apply(['REPLICAOF', 'host', '6379'], linkFrame.of({ link: 'b', fault: '' }).args);
    member.apply(resyncFrame.of({ link: 'b', replicationId: 'stream' }).args, [
      'REPLICAOF',
      'NO',
      'ONE',
    ]);
    expect(member.machine.followed.state?.loss).toEqual({ reason: fault, isHalted: false });
    const position = { replicationId: 'stream', offset: 200, database: 0 };
    member.apply(syncedFrame.of({ link: 'b', ...position }).args, ['REPLICAOF', 'NO', 'ONE']);
    expect(member.machine.followed.state).toBeNull();
  });

  it('allows a takeover by force', () => {
    const member = failed();
    member.apply(['REPLICAOF', 'NONE', 'FORCE'], ['INCR', 'n']);
    expect(member.value('n')).toBe('3');
  });
});

it('keeps the items of a full Bloom filter that has had other false positives there', () => {
  const member = following();
  member.machine.features.enable(logFeatures);
  const items = Array.from({ length: 40 }, (_, i) => `item${i}`);
  member.follow('a', 100, 110, 'BF.RESERVE f 0.001 2 NONSCALING', `BF.MADD f ${items.join(' ')}`);
  const filter = member.keyspace.databases[0]?.peek('f') as BloomFilter;
  expect([filter.has('item2'), filter.has('item39')]).toEqual([true, false]);
  expect(member.machine.followed.state).toMatchObject({ offset: 110, isLinked: true });
});
