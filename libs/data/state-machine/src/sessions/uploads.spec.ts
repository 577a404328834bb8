import { describe, expect, it } from '@jest/globals';
import { CommandTable, dataCommands } from '@kiwi/commands';
import { Keyspace } from '@kiwi/keyspace';
import { encodeCommand } from '@kiwi/resp-protocol';
import { BatchBuilder } from '../entry/batch-builder.ts';
import { stampBatch } from '../entry/batch-header.ts';
import { KiwiStateMachine } from '../kiwi-state-machine.ts';
import { abortFrame, chunkOf, uploadedFrame } from '../frames/all-frames.ts';
import { uploadBytesMax } from './uploads.ts';

/** A state machine that applies the batches of other nodes. */
class Member {
  readonly keyspace = new Keyspace();
  readonly machine = new KiwiStateMachine({
    keyspace: this.keyspace,
    commands: new CommandTable(dataCommands),
  });

  apply(frames: readonly Buffer[], { node = 1, incarnation = 1, db = 0 } = {}): void {
    const builder = new BatchBuilder();
    for (const frame of frames) builder.add(db, frame, 0, frame.length);
    const sequence = this.machine.origins.lastSequence(node, incarnation) + 1;
    const data = builder.build({ node, incarnation, sequence }, 0);
    stampBatch(data, 1_800_000_000_000, 1);
    const index = this.machine.appliedIndex + 1;
    this.machine.apply([{ index, term: 1, kind: 'command', data }]);
  }

  get(key: string, db = 0): unknown {
    return this.keyspace.databases[db]?.peek(key);
  }
}

function partsOf(upload: number, frames: Buffer, chunkBytes: number): Buffer[] {
  const parts: Buffer[] = [];
  for (let at = 0; at < frames.length; at += chunkBytes) {
    parts.push(chunkOf(upload, frames, at, chunkBytes).frame);
  }
  return parts;
}

describe('Uploads', () => {
  const value = String.fromCharCode(...Array.from({ length: 256 }, (_, i) => i)).repeat(10);
  const set = encodeCommand(['SET', 'large', value]);

  it('run a command at their last entry, in its database, with other entries in between', () => {
    const member = new Member();
    for (const part of partsOf(7, set, 1000)) {
      member.apply([part]);
      member.apply([encodeCommand(['INCR', 'small'])], { node: 2 });
    }
    expect([member.get('large', 3), member.get('small')]).toEqual([undefined, 3]);
    member.apply([uploadedFrame.of({ upload: 7 }).frame], { db: 3 });
    expect([member.get('large', 3), member.get('large')]).toEqual([value, undefined]);
    expect(member.machine.uploads.list()).toEqual([]);
  });

  it('of several nodes and commands do not interfere', () => {
    const member = new Member();
    const append = encodeCommand(['APPEND', 'large', 'ab'.repeat(1000)]);
    const first = partsOf(1, append, 300);
    const second = partsOf(1, set, 500);
    for (let i = 0; i < first.length; i++) {
      member.apply(first.slice(i, i + 1), { node: 1 });
      member.apply(second.slice(i, i + 1), { node: 2 });
    }
    member.apply([uploadedFrame.of({ upload: 1 }).frame], { node: 2 });
    member.apply([uploadedFrame.of({ upload: 1 }).frame], { node: 1 });
    expect(member.get('large')).toBe(value + 'ab'.repeat(1000));
  });

  it('run nothing when they are incomplete, aborted, or of an earlier run of their node', () => {
    const member = new Member();
    const parts = partsOf(1, set, 1000);
    member.apply([...parts.slice(1), uploadedFrame.of({ upload: 1 }).frame]);
    member.apply([
      ...parts,
      abortFrame.of({ node: 1, incarnation: 1, upload: 1 }).frame,
      uploadedFrame.of({ upload: 1 }).frame,
    ]);
    member.apply(parts);
    member.apply([uploadedFrame.of({ upload: 1 }).frame], { incarnation: 2 });
    expect(member.get('large')).toBeUndefined();
    expect(member.machine.uploads.totalBytes).toBe(0);
  });

  it('accept no more bytes than announced, and announce no more than the limit', () => {
    const { uploads } = new Member().machine;
    const run = { node: 1, incarnation: 1 };
    uploads.add(run, 1, 10, 0, Buffer.alloc(11));
    uploads.add(run, 2, uploadBytesMax + 1, 0, Buffer.alloc(1));
    uploads.add(run, 3, 10, 5, Buffer.alloc(5));
    expect(uploads.list()).toEqual([]);
  });

  it('stay whole on their own node when a snapshot has replaced the state', () => {
    const own = new Member().machine.uploads;
    const leader = new Member().machine.uploads;
    const run = { node: 1, incarnation: 1 };
    leader.add(run, 1, set.length, 0, set.subarray(0, 1000));
    own.replaceWith(leader.list());
    own.add(run, 1, set.length, 1000, set.subarray(1000), set);
    expect(own.take(run, 1)).toEqual(set);
  });

  it('continue from a checkpoint', () => {
    const member = new Member();
    const parts = partsOf(1, set, 1000);
    member.apply(parts.slice(0, 2));
    const other = new Member();
    const { machine } = member;
    other.machine.load(machine.appliedIndex, machine.save());
    other.apply([...parts.slice(2), uploadedFrame.of({ upload: 1 }).frame]);
    expect(other.get('large')).toBe(value);
  });
});
