import { describe, expect, it } from '@jest/globals';
import { CommandTable, dataCommands } from '@kiwi/commands';
import { Keyspace } from '@kiwi/keyspace';
import { encodeCommand } from '@kiwi/resp-protocol';
import { BatchCheck } from './batch-check.ts';
import { KiwiStateMachine } from '../kiwi-state-machine.ts';
import { chunkOf, uploadedFrame } from '../frames/all-frames.ts';
import { transactionFrames } from '../testing/transaction-frames.ts';
import { BatchBuilder } from '../entry/batch-builder.ts';
import { batchHeaderBytes, stampBatch } from '../entry/batch-header.ts';
import { encodeClockEntry } from '../entry/control-entries.ts';

const sender = 2;

function batch(sequence: number, frames: readonly Buffer[], origin = {}): Buffer {
  const builder = new BatchBuilder();
  for (const frame of frames) builder.add(0, frame, 0, frame.length);
  return builder.build({ node: sender, incarnation: 1, sequence, ...origin }, 0);
}

const frame = (...args: readonly string[]): Buffer => encodeCommand([...args]);

/** A leader that checks batches, and a state machine that applies those in the log. */
class Leader {
  readonly machine = new KiwiStateMachine({
    keyspace: new Keyspace(),
    commands: new CommandTable(dataCommands),
  });
  isEarlierTermApplied = true;
  readonly #check = new BatchCheck({
    commands: this.machine.commands,
    earlierState: () => (this.isEarlierTermApplied ? this.machine : null),
  });
  readonly #log: Buffer[] = [];

  /** Returns whether the batch got into the log. */
  take(entry: Buffer): boolean {
    const header = this.#check.check(sender, entry);
    if (header === null) return false;
    this.#check.appended(header);
    this.#log.push(entry);
    return true;
  }

  /** Applies the log. The next leader has the same state. */
  apply(): void {
    for (const [i, data] of this.#log.splice(0).entries()) {
      stampBatch(data, 1_000, 1);
      this.machine.apply([{ index: i + 1, term: 1, kind: 'command', data }]);
    }
  }

  termChanged(): void {
    this.#check.termChanged();
  }
}

describe('a batch of another node', () => {
  it('is accepted when it holds what nodes of this release write', () => {
    const transaction = transactionFrames(null, [
      { db: 0, frame: frame('SET', 'a', '1') },
      { db: 0, frame: frame('XGROUP', 'CREATE', 's', 'g', '$', 'MKSTREAM') },
    ]);
    const frames = [frame('set', 'a', 'b'), ...transaction.map((part) => part.frame)];
    const leader = new Leader();
    expect(leader.take(batch(1, frames))).toBe(true);
    expect(() => leader.apply()).not.toThrow();
  });

  const good = batch(1, [frame('SET', 'a', 'b')]);
  const altered = (offset: number, byte: number): Buffer => {
    const copy = Buffer.from(good);
    copy[offset] = byte;
    return copy;
  };
  const bad: readonly (readonly [string, Buffer, RegExp])[] = [
    ['an unknown command', batch(1, [frame('FROB', 'a')]), /'FROB', which this release does not/],
    ['an unknown subcommand', batch(1, [frame('XGROUP', 'FROB', 'a')]), /'XGROUP', which/],
    ['a command without its arguments', batch(1, [frame('SET', 'a')]), /wrong number of arguments/],
    ['an unknown frame', batch(1, [frame('KIWI.FROB', '1')]), /frame 'KIWI.FROB', which/],
    ['a frame without its number', batch(1, [frame('KIWI.WATCH', 'x', 'a')]), /malformed frame/],
    ['a database that does not exist', batch(1, [frame('SELECT', '16')]), /database 16/],
    ['no commands but bytes', batch(1, [Buffer.from('SET a b\r\n')]), /no command/],
    ['another number of commands', altered(28, 2), /1 commands where its header says 2/],
    ['half a command', good.subarray(0, -4), /ends within a command/],
    ['half a header', good.subarray(0, 20), /shorter than its header/],
    ['the format of a later release', altered(0, 2), /format 2/],
    ['an entry that sets the clock', encodeClockEntry(1), /kind 2/],
    ['the name of another node', batch(1, [], { node: 3 }), /node 2 sent a batch of node 3/],
    ['no sequence', batch(NaN, []), /has the number 1.NaN/],
  ];
  it.each(bad)('is refused when it holds %s', (_, entry, reason) => {
    expect(() => new Leader().take(entry)).toThrow(reason);
  });
});

describe('an upload of another node', () => {
  const unknown = Buffer.concat([frame('SET', 'a', 'x'.repeat(50)), frame('FROB', 'a')]);
  const known = Buffer.concat([frame('SET', 'a', 'x'.repeat(50)), frame('SET', 'b', 'c')]);
  const part = (frames: Buffer, from: number): Buffer => chunkOf(7, frames, from, 40).frame;

  it('runs when all its commands are known', () => {
    const leader = new Leader();
    expect(leader.take(batch(1, [part(known, 0)]))).toBe(true);
    expect(leader.take(batch(2, [part(known, 40)]))).toBe(true);
    expect(leader.take(batch(3, [part(known, 80), uploadedFrame.of({ upload: 7 }).frame]))).toBe(
      true,
    );
    leader.apply();
    expect(leader.machine.uploads.list()).toEqual([]);
  });

  it('is refused at the part that holds an unknown command', () => {
    const leader = new Leader();
    leader.take(batch(1, [part(unknown, 0)]));
    leader.take(batch(2, [part(unknown, 40)]));
    expect(() => leader.take(batch(3, [part(unknown, 80)]))).toThrow(/'FROB'/);
  });

  it('is followed across terms, once the entries of earlier terms are applied', () => {
    const leader = new Leader();
    leader.take(batch(1, [part(unknown, 0)]));
    leader.termChanged();
    leader.isEarlierTermApplied = false;
    expect(leader.take(batch(2, [part(unknown, 40)]))).toBe(false);
    leader.apply();
    leader.isEarlierTermApplied = true;
    // Its origin sends the first one again, because it does not know whether it is in the log.
    expect(leader.take(batch(1, [part(unknown, 0)]))).toBe(true);
    expect(leader.take(batch(2, [part(unknown, 40)]))).toBe(true);
    expect(() => leader.take(batch(3, [part(unknown, 80)]))).toThrow(/'FROB'/);
  });

  it('does not run when an earlier leader let an unknown command in', () => {
    const leader = new Leader();
    const entry = batch(1, [chunkOf(7, unknown, 0, unknown.length).frame]);
    stampBatch(entry, 1_000, 1);
    leader.machine.apply([{ index: 1, term: 1, kind: 'command', data: entry }]);
    expect(() => leader.take(batch(2, [uploadedFrame.of({ upload: 7 }).frame]))).toThrow(/'FROB'/);
  });
});

it('is checked without reading values', () => {
  const entry = batch(1, [frame('SET', 'a', 'x'.repeat(50_000_000))]);
  // The shortest of several times, because other processes can interrupt each.
  const times = Array.from({ length: 5 }, () => {
    const begin = performance.now();
    expect(new Leader().take(entry)).toBe(true);
    return performance.now() - begin;
  });
  expect(Math.min(...times)).toBeLessThan(50);
  expect(entry.length).toBeGreaterThan(batchHeaderBytes + 50_000_000);
});
