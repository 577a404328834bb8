import { describe, expect, it } from '@jest/globals';
import { CommandTable, dataCommands } from '@kiwi/commands';
import { Keyspace } from '@kiwi/keyspace';
import { encodeCommand } from '@kiwi/resp-protocol';
import { BatchBuilder } from './entry/batch-builder.ts';
import { stampBatch } from './entry/batch-header.ts';
import { encodeClockEntry } from './entry/control-entries.ts';
import { KiwiStateMachine } from './kiwi-state-machine.ts';
import { blockFrame } from './frames/all-frames.ts';

/** The state machine of a node that creates no batches. */
function observer(): { machine: KiwiStateMachine; keyspace: Keyspace; gaps: number[] } {
  const keyspace = new Keyspace();
  const gaps: number[] = [];
  const machine = new KiwiStateMachine({
    keyspace,
    commands: new CommandTable(dataCommands),
    local: {
      node: 9,
      incarnation: 1,
      framesOf: () => {
        throw new Error('this node has formed no batch');
      },
      gap: (sequence) => void gaps.push(sequence),
    },
    expiredPerEntryMax: 2,
  });
  return { machine, keyspace, gaps };
}

let index = 0;
function entry(
  sequence: number,
  timestampMs: number,
  commands: readonly (readonly string[])[],
  { node = 1, incarnation = 1, seed = 1, db = 0 } = {},
): { index: number; term: number; kind: 'command'; data: Uint8Array } {
  const builder = new BatchBuilder();
  for (const command of commands) {
    const frame = encodeCommand([...command]);
    builder.add(db, frame, 0, frame.length);
  }
  const data = builder.build({ node, incarnation, sequence }, 0);
  stampBatch(data, timestampMs, seed);
  return { index: ++index, term: 1, kind: 'command', data };
}

function clockEntry(nowMs: number): { index: number; term: number; kind: 'command'; data: Buffer } {
  return { index: ++index, term: 1, kind: 'command', data: encodeClockEntry(nowMs) };
}

describe('KiwiStateMachine', () => {
  it('runs the commands of an entry in order, in their databases', () => {
    const { machine, keyspace } = observer();
    machine.apply([
      entry(
        1,
        1000,
        [
          ['SET', 'a', 'x'],
          ['APPEND', 'a', 'y'],
        ],
        { db: 3 },
      ),
    ]);
    expect(keyspace.databases[3]?.lookup('a')).toBe('xy');
    expect(keyspace.databases[0]?.size).toBe(0);
    expect(machine.appliedIndex).toBe(index);
  });

  it('applies a batch that is in the log twice only once', () => {
    const { machine, keyspace } = observer();
    machine.apply([
      entry(1, 1000, [['INCR', 'n']]),
      entry(1, 1001, [['INCR', 'n']]),
      entry(3, 1002, [['INCR', 'n']]),
      entry(2, 1003, [['INCR', 'n']]),
    ]);
    expect(keyspace.databases[0]?.lookup('n')).toBe(2);
  });

  it('reports a batch of this node that is out of sequence', () => {
    const { machine, gaps } = observer();
    machine.apply([entry(2, 1000, [['INCR', 'n']], { node: 9 })]);
    expect(gaps).toEqual([2]);
  });

  it('passes on the reservations of a restarted node before its first command runs', () => {
    const { machine, keyspace } = observer();
    machine.features.enable(['reservations']);
    const pop = [
      [blockFrame.name, '1'],
      ['BLPOP', 'jobs', '0'],
    ];
    machine.apply([
      entry(1, 1000, pop, { node: 1 }),
      entry(1, 1000, pop, { node: 2 }),
      entry(1, 1000, [['RPUSH', 'jobs', 'job']], { node: 3 }),
    ]);
    const holders = () => machine.waiters.list().filter((one) => one.reservation !== undefined);
    expect(holders()).toMatchObject([{ node: 1 }]);
    machine.apply([entry(1, 1000, [['LPOP', 'jobs']], { node: 1, incarnation: 2 })]);
    // LPOP ignores reservations. Had it run first, nothing would have been left to reserve.
    expect(keyspace.databases[0]?.has('jobs')).toBe(false);
    expect(holders()).toMatchObject([{ node: 2 }]);
  });

  it('uses the latest timestamp of all batches', () => {
    const { machine, keyspace } = observer();
    machine.apply([entry(1, 5000, []), entry(2, 4000, [['SET', 'a', '1', 'PX', '100']])]);
    expect(keyspace.databases[0]?.deadline('a')).toBe(5100);
  });

  it('deletes due keys with later entries, a bounded number at a time, in the order of their deadlines', () => {
    const { machine, keyspace } = observer();
    machine.apply([
      entry(1, 1000, [
        ['SET', 'c', '1', 'PXAT', '1003'],
        ['SET', 'a', '1', 'PXAT', '1001'],
        ['SET', 'b', '1', 'PXAT', '1002'],
      ]),
    ]);
    expect(keyspace.databases[0]?.size).toBe(3);
    machine.apply([entry(2, 2000, [])]);
    expect(keyspace.databases[0]?.size).toBe(1);
    expect(keyspace.databases[0]?.has('c')).toBe(false);
    machine.apply([entry(3, 2000, [])]);
    expect(keyspace.databases[0]?.size).toBe(0);
  });

  it('sets the clock back, and keys that were due by it stay deleted', () => {
    const { machine, keyspace } = observer();
    const [db] = keyspace.databases;
    machine.apply([
      entry(1, 1000, [
        ['SET', 'due', '1', 'PXAT', '50000'],
        ['HSETEX', 'hash', 'PXAT', '60000', 'FIELDS', '1', 'due', '1'],
        ['HSET', 'hash', 'stays', '1'],
        ['SET', 'later', '1', 'PXAT', '200000'],
      ]),
      entry(2, 100_000, []),
      clockEntry(2000),
    ]);
    expect(keyspace.clock.appliedMs).toBe(2000);
    expect([...(db?.keys() ?? [])].sort()).toEqual(['hash', 'later']);
    machine.apply([
      entry(3, 2000, [
        ['HLEN', 'hash'],
        ['SET', 'short', '1', 'PX', '500'],
      ]),
    ]);
    expect(db?.deadline('short')).toBe(2500);
    const hash = db?.lookup('hash');
    expect(typeof hash === 'object' && hash.type === 'hash' ? hash.size : null).toBe(1);
    machine.apply([entry(4, 2500, [])]);
    expect(db?.has('short')).toBe(false);
  });

  it('sets the clock back only when all due keys are deleted, which takes several entries if there are many', () => {
    const { machine, keyspace } = observer();
    const keys = Array.from({ length: 5000 }, (_, i) => ['SET', `key:${i}`, '1', 'PX', '10']);
    machine.apply([entry(1, 1000, keys), entry(2, 90_000, [])]);
    const clocks = [1, 2, 3].map((step) => {
      machine.apply([clockEntry(2000 + step)]);
      return keyspace.clock.appliedMs;
    });
    expect(clocks).toEqual([90_000, 90_000, 2003]);
    expect(keyspace.databases[0]?.size).toBe(0);
  });

  it('treats an entry that sets the clock forward as a tick', () => {
    const { machine, keyspace } = observer();
    machine.apply([entry(1, 1000, [['SET', 'a', '1', 'PX', '10']]), clockEntry(5000)]);
    expect([keyspace.clock.appliedMs, keyspace.databases[0]?.size]).toEqual([5000, 0]);
  });

  it('aborts a transaction when setting the clock back deletes a watched key', () => {
    const { machine, keyspace } = observer();
    machine.apply([entry(1, 1000, [['SET', 'a', '1', 'PXAT', '50000']])]);
    machine.watches.watch({ node: 1, incarnation: 1 }, 7, 0, ['a']);
    machine.apply([entry(2, 60_000, []), clockEntry(2000)]);
    expect(machine.watches.release({ node: 1, incarnation: 1 }, 7)).toBe(false);
    expect(keyspace.databases[0]?.has('a')).toBe(false);
  });

  it('stops at an entry that it cannot decode instead of skipping it', () => {
    const { machine } = observer();
    expect(() => machine.apply([entry(1, 1000, [['NOSUCHCOMMAND', 'a']])])).toThrow(
      /NOSUCHCOMMAND/,
    );
    expect(() => observer().machine.apply([entry(1, 1000, [['SET', 'a']])])).toThrow(/SET|set/);
  });

  it('continues after a command that fails for its client', () => {
    const { machine, keyspace } = observer();
    machine.apply([
      entry(1, 1000, [
        ['SET', 'a', 'text'],
        ['INCR', 'a'],
        ['SET', 'b', '1'],
      ]),
    ]);
    expect(keyspace.databases[0]?.lookup('b')).toBe(1);
  });
});
