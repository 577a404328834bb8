import { describe, expect, it } from '@jest/globals';
import type { RaftEffect } from './events.ts';
import { encodeMembership } from './membership/membership-codec.ts';
import { TestCore, bytes, only } from './testing/test-core.ts';

const members = ['a', 'b', 'c'].map((id) => ({ id, address: id, role: 'voter' as const }));
const membership = { index: 0, data: encodeMembership({ members, outgoing: [] }) };
const snapshot = { index: 4, term: 3, membership };
const timeoutMs = 2000;

/** A leader whose log begins at index 5, and c without any entries. */
function leader() {
  const test = TestCore.leader({ log: [1, 1, 2] });
  test.persisted();
  test.acknowledge('b', 4);
  test.step({ type: 'applied', index: 4 });
  test.step({ type: 'snapshotSaved', index: 4, compactTo: 4 });
  let round = 0;
  const refusal = { success: false, index: 3, hintIndex: 0, hintTerm: 0 };
  const begun = test.receive('c', { type: 'appendResponse', term: 3, ...refusal });
  let id = 1;
  let sequence = 0;
  const follow = (effects: readonly RaftEffect[]) => {
    for (const effect of effects) {
      if (effect.type === 'loadSnapshot') {
        id = effect.transfer;
        sequence = effect.sequence;
      }
    }
    return effects;
  };
  return {
    test,
    begun,
    /** Answers the last request for a chunk. Null: there is nothing to send. */
    loaded: (chunk: { last: boolean } | null) => {
      const loaded = chunk && { snapshot, chunk: { data: bytes('x'), checksum: 0, ...chunk } };
      return test.step({ type: 'snapshotLoaded', peer: 'c', transfer: id, sequence, loaded });
    },
    answer: (next: number, refused = false) =>
      follow(test.receive('c', { type: 'snapshotResponse', term: 3, transfer: id, next, refused })),
    /** Advances time while b and c answer heartbeats. */
    beat: (ms: number) => {
      const effects: RaftEffect[] = [];
      for (const end = test.now + ms; test.now < end;) {
        effects.push(...test.elapse(100));
        round += 1;
        for (const peer of ['b', 'c']) {
          effects.push(...test.receive(peer, { type: 'heartbeatResponse', term: 3, round }));
        }
      }
      return follow(effects);
    },
  };
}

const begins = (effects: readonly RaftEffect[]): number =>
  effects.filter((effect) => effect.type === 'loadSnapshot' && effect.sequence === 0).length;

describe('SnapshotSender', () => {
  it('sends each chunk when the previous one is acknowledged', () => {
    const { begun, loaded, answer } = leader();
    expect(begins(begun)).toBe(1);
    expect(only(loaded({ last: false }), 'snapshot', 'c')).toMatchObject([{ sequence: 0 }]);
    expect(answer(1)).toMatchObject([{ type: 'loadSnapshot', sequence: 1 }]);
    expect(only(loaded({ last: true }), 'snapshot', 'c')).toMatchObject([{ sequence: 1 }]);
  });

  it('starts again whenever the peer has forgotten its chunks', () => {
    const { loaded, answer } = leader();
    for (let restart = 0; restart < 10; restart++) {
      loaded({ last: false });
      expect(answer(1)).toMatchObject([{ type: 'loadSnapshot', sequence: 1 }]);
      loaded({ last: true });
      expect(begins(answer(0))).toBe(1);
    }
  });

  it.each([
    ['the first chunk', (test: ReturnType<typeof leader>) => test.loaded({ last: false })],
    [
      'a later chunk',
      (test: ReturnType<typeof leader>) => {
        test.loaded({ last: false });
        test.answer(1);
        test.loaded({ last: true });
      },
    ],
  ])('tries a peer that refuses %s again at once, then less and less often', (_, sendChunk) => {
    const test = leader();
    const refuse = () => {
      sendChunk(test);
      return test.answer(0, true);
    };
    expect(begins(refuse())).toBe(1);
    for (const timeouts of [1, 2, 4, 8, 16, 32, 64, 64]) {
      const refused = refuse();
      expect(begins(refused)).toBe(0);
      expect(only(refused, 'snapshot')).toEqual([]);
      expect(begins(test.beat(timeouts * timeoutMs - 200))).toBe(0);
      expect(begins(test.beat(200))).toBe(1);
    }
  });

  it('retries without a pause if the peer may have been restarted', () => {
    const { test, loaded, answer, beat } = leader();
    const refuse = () => {
      loaded({ last: false });
      return answer(0, true);
    };
    for (let refusal = 0; refusal < 5; refusal++) {
      expect(begins(refuse())).toBe(1);
      expect(begins(refuse())).toBe(0);
      test.step({ type: 'peerUnreachable', peer: 'c' });
      expect(begins(beat(200))).toBe(1);
    }
  });

  it('checks again at every heartbeat if there is nothing to send', () => {
    const { loaded, beat } = leader();
    for (let look = 0; look < 10; look++) {
      loaded(null);
      expect(begins(beat(200))).toBe(1);
    }
  });

  it('waits if it cannot read the next chunk', () => {
    const { loaded, answer, beat } = leader();
    const fail = () => {
      loaded({ last: false });
      answer(1);
      loaded(null);
    };
    fail();
    expect(begins(beat(200))).toBe(1);
    fail();
    expect(begins(beat(timeoutMs - 200))).toBe(0);
    expect(begins(beat(300))).toBe(1);
  });
});
