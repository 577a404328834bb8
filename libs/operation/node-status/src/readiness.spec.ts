import { EventEmitter } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { ManualClock } from '@kiwi/kernel/testing';
import { Readiness } from './readiness.ts';
import type { ReadinessOptions } from './readiness.ts';

/** A healthy follower whose leader confirms no read index. */
function waitingFollower() {
  const clock = new ManualClock();
  const raft = Object.assign(new EventEmitter(), {
    status: { leader: '1' as string | null, suspended: null },
    readIndex: () => new Promise(() => undefined),
  });
  const readiness = new Readiness({
    raft,
    clock,
    view: { isMember: true },
    shard: null,
    persistence: { loading: null },
    bootstrap: { status: {} },
    lifecycle: { state: {} },
    announcements: { objections: new Map() },
    clocks: { warnings: [] },
    busySignals: () => 0,
    areWritesStuck: () => false,
  } as unknown as ReadinessOptions);
  const probeFor = (waitMs: number) =>
    Promise.race([readiness.probe(), clock.advance(waitMs).then(() => setImmediate('no answer'))]);
  return { clock, raft, probeFor };
}

const unconfirmed = { ok: false, reason: 'no read index was confirmed in time' };

it('a node that waits for a busy member answers a probe at once', async () => {
  const { clock, raft, probeFor } = waitingFollower();
  raft.emit('peerBusy');
  await clock.advance(150);
  expect(await probeFor(0)).toMatchObject({ ok: true });
});

it('a node is not ready once the signals of a busy member have stopped', async () => {
  const { clock, raft, probeFor } = waitingFollower();
  raft.emit('peerBusy');
  await clock.advance(500);
  expect(await probeFor(1_000)).toEqual(unconfirmed);
});

it('a busy member does not make a node without a leader ready', async () => {
  const { raft, probeFor } = waitingFollower();
  raft.emit('peerBusy');
  raft.status.leader = null;
  expect(await probeFor(1_000)).toEqual(unconfirmed);
});
