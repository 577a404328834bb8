import { describe, expect, it } from '@jest/globals';
import { encodeMembership } from './membership/membership-codec.ts';
import { TestCore, append, bytes, only } from './testing/test-core.ts';

const members = ['a', 'b', 'c'].map((id) => ({ id, address: id, role: 'voter' as const }));
const data = encodeMembership({ members, outgoing: [] });
const snapshot = { index: 9, term: 1, membership: { index: 0, data } };

/** A follower of a, with helpers for a's messages. */
function follower() {
  const test = new TestCore({ id: 'b' });
  test.start();
  const send = (sequence: number, last = false) =>
    test.receive('a', {
      type: 'snapshot',
      term: 1,
      transfer: 4,
      snapshot,
      sequence,
      chunk: { data: bytes(String(sequence)), checksum: 0, last },
    });
  const stored = (sequence: number, ok = true) =>
    test.step({ type: 'snapshotStored', from: 'a', transfer: 4, sequence, stored: ok });
  return { test, send, stored };
}

describe('SnapshotReceiver', () => {
  it('requests the next chunk once one is stored, and does not store a repeated one again', () => {
    const { send, stored } = follower();
    expect(send(0)).toContainEqual(expect.objectContaining({ type: 'storeSnapshot', sequence: 0 }));
    expect(send(0)).toEqual([]);
    expect(only(stored(0), 'snapshotResponse')).toMatchObject([{ transfer: 4, next: 1 }]);
    expect(only(send(0), 'snapshotResponse')).toMatchObject([{ transfer: 4, next: 1 }]);
  });

  it('installs nothing before the leader’s term is on disk, and then requests the last chunk again', () => {
    const { test, send } = follower();
    const early = send(0, true);
    expect(early.some(({ type }) => type === 'storeSnapshot')).toBe(false);
    const [answer] = early.filter(({ type }) => type === 'send');
    expect(answer).toMatchObject({ message: { type: 'snapshotResponse', next: 0 }, after: 1 });
    test.persisted();
    expect(send(0, true)).toContainEqual(expect.objectContaining({ type: 'storeSnapshot' }));
  });

  it('does not accept what is already committed, but acknowledges it', () => {
    const { test, send } = follower();
    const entries = Array.from({ length: 9 }, () => 1);
    test.receive('a', append(1, [0, 0], entries, 9));
    const effects = send(0);
    expect(effects.some(({ type }) => type === 'storeSnapshot')).toBe(false);
    expect(only(effects, 'appendResponse')).toMatchObject([{ success: true, index: 9 }]);
  });

  it('acknowledges what is committed when entries have overtaken the chunk that was being stored', () => {
    const { test, send, stored } = follower();
    send(0);
    test.receive(
      'a',
      append(
        1,
        [0, 0],
        Array.from({ length: 9 }, () => 1),
        9,
      ),
    );
    const effects = stored(0, false);
    expect(only(effects, 'snapshotResponse')).toEqual([]);
    expect(only(effects, 'appendResponse')).toMatchObject([{ success: true, index: 9 }]);
  });

  it('distinguishes a failure to store a chunk from a chunk that it has forgotten', () => {
    const { send, stored } = follower();
    send(0);
    expect(only(stored(0, false), 'snapshotResponse')).toMatchObject([{ next: 0, refused: true }]);
    expect(only(send(1), 'snapshotResponse')).toMatchObject([{ next: 0, refused: false }]);
  });

  it('requests the beginning if it has none', () => {
    const { send } = follower();
    expect(only(send(3), 'snapshotResponse')).toMatchObject([{ transfer: 4, next: 0 }]);
  });

  // Found by the simulation, in seed 338 of that time.
  it('requests the beginning if acknowledged chunks are lost and a late repetition arrived in between', () => {
    const { send, stored } = follower();
    send(0);
    stored(0);
    send(1);
    expect(only(stored(1, false), 'snapshotResponse')).toMatchObject([{ next: 0 }]);
    send(0);
    stored(0);
    expect(only(send(2), 'snapshotResponse')).toMatchObject([{ next: 0 }]);
    expect(only(send(2), 'snapshotResponse')).toMatchObject([{ next: 0 }]);
  });
});
