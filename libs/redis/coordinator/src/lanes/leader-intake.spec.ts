import { describe, expect, it } from '@jest/globals';
import type { RaftNode } from '@kiwi/raft-core';
import { BatchBuilder, AppliedSequences } from '@kiwi/state-machine';
import { LeaderIntake } from './leader-intake.ts';

/** A leader that takes `room` batches and then is overloaded. */
function leader(capacity = Infinity): RaftNode {
  let left = capacity;
  const offer = (): 'accepted' | 'overloaded' => (left-- > 0 ? 'accepted' : 'overloaded');
  return { offer } as unknown as RaftNode;
}

const batch = (sequence: number, incarnation = 1): Buffer =>
  new BatchBuilder().build({ node: 2, incarnation, sequence }, 0);

describe('LeaderIntake', () => {
  const intake = (applied = new AppliedSequences()): LeaderIntake =>
    new LeaderIntake({ nowUs: () => 1_000_000, isUnsettled: () => false }, () => 0.5, applied, {
      admits: () => true,
      beforeAppend: () => undefined,
      aroundScripts: { prepare: () => true, appended: () => undefined },
    });

  it('appends each batch once per term, and none before its predecessor', () => {
    const one = intake();
    const node = leader();
    const results = [4, 6, 5, 5, 4, 6].map((sequence) => one.append(node, batch(sequence)));
    expect(results).toEqual(['appended', 'gap', 'appended', 'duplicate', 'duplicate', 'appended']);
    one.termChanged();
    expect(one.append(node, batch(6))).toBe('appended');
  });

  it('starts over when a batch turns out to be missing before the first one of a term', () => {
    const one = intake();
    const node = leader();
    const results = [5, 6, 4, 5, 6, 6].map((sequence) => one.append(node, batch(sequence)));
    expect(results.slice(0, 5)).toEqual(Array(5).fill('appended'));
    expect(results[5]).toBe('duplicate');
  });

  it('accepts nothing after a batch that it had no room for', () => {
    const one = intake();
    expect(one.append(leader(), batch(1))).toBe('appended');
    expect(one.append(leader(0), batch(2))).toBe('overloaded');
    expect(one.append(leader(), batch(3))).toBe('gap');
    expect(one.append(leader(), batch(2))).toBe('appended');
  });

  it('goes on behind a batch that it refused and that an earlier term had appended', () => {
    const applied = new AppliedSequences();
    const one = intake(applied);
    expect(one.append(leader(), batch(1))).toBe('appended');
    expect(one.append(leader(0), batch(2))).toBe('overloaded');
    for (const sequence of [1, 2]) applied.admit({ node: 2, incarnation: 1, sequence });
    const results = [4, 3, 4].map((sequence) => one.append(leader(), batch(sequence)));
    expect(results).toEqual(['gap', 'appended', 'appended']);
  });

  it('copies no batch that it had no room for', () => {
    const one = intake();
    const entry = batch(1);
    expect(one.append(leader(0), entry)).toBe('overloaded');
    const taken: Buffer[] = [];
    const offer = ([data]: Buffer[]) => (taken.push(data as Buffer), 'accepted');
    one.append({ offer } as unknown as RaftNode, entry);
    expect(taken[0]).toBe(entry);
  });

  it('starts over with a new run of the origin', () => {
    const one = intake();
    expect(one.append(leader(), batch(7, 1))).toBe('appended');
    expect(one.append(leader(), batch(1, 2))).toBe('appended');
    expect(one.append(leader(), batch(1, 2))).toBe('duplicate');
  });
});
