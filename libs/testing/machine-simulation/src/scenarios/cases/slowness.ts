import assert from 'node:assert/strict';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { clientAt, neighbourOf } from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

/** Writes ten times a second. Returns how long the slowest write has taken. */
async function write({ scheduler }: Stage, client: SimulatedClient, durationMs: number) {
  let slowestMs = 0;
  for (const end = scheduler.now + durationMs; scheduler.now < end; await scheduler.sleep(100)) {
    const { sentMs, endedMs } = await client.send(['SET', 'key', 'x'.repeat(4_000)]);
    slowestMs = Math.max(slowestMs, endedMs - sentMs);
  }
  return slowestMs;
}

export const slowLeaderHandsOver: Scenario = {
  async play(stage, { leader }) {
    leader.machine.disk.delaySyncs(2_000);
    await write(stage, await clientAt(stage, leader), 10_000);
    assert.ok(stage.cluster.leaderOf(0) !== leader, 'a member leads with a slow disk');
  },
};

/** A member serves quickly, although it gets more during one sync than may be in flight. */
export const slowFollowerServes: Scenario = {
  settings: { 'raft-entry-bytes-max': '16kb', 'raft-inflight-bytes-max': '16kb' },
  async play(stage, { follower }) {
    const client = await clientAt(stage, follower);
    follower.machine.disk.delaySyncs(2_000);
    await write(stage, client, 10_000);
    const slowestMs = await write(stage, client, 4_000);
    assert.ok(slowestMs < 500, `a write waits ${slowestMs.toFixed()} ms for the slow disk`);
  },
};

/** Among slow disks, the slowest one is not blamed. */
export const slowestOfSlowDisks: Scenario = {
  async play(stage, { leader, follower, third }) {
    const events: string[] = [];
    stage.cluster.onLog(({ event }) => events.push(event));
    for (const { machine } of [leader, follower]) machine.disk.delaySyncs(600);
    third.machine.disk.delaySyncs(1_200);
    const client = await clientAt(stage, leader);
    for (let i = 0; i < 10; i++) {
      await client.demand(['INCR', 'key']);
      await stage.scheduler.sleep(1_000);
    }
    assert.ok(!events.includes('disk_slow'), 'a member blames its disk');
  },
};

/** A supervisor replaces a process that stands still, and waits for one that computes. */
export const stoppedAndBusyProcess: Scenario = {
  shards: 2,
  machines: 1,
  async play(stage, { leader }) {
    const stopped = leader.loop;
    const busy = neighbourOf(leader).loop;
    stopped.pause();
    busy.pause('computing');
    await stage.scheduler.sleep(30_000);
    assert.equal(stopped.state, 'ended', 'the stopped process stays');
    assert.equal(busy.state, 'paused', 'the busy process is killed');
  },
};

/** CLIENT LIST fails while a process does not answer. */
export const silentProcess: Scenario = {
  shards: 2,
  machines: 1,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    neighbourOf(leader).loop.pause();
    const { outcome } = await client.send(['CLIENT', 'LIST']);
    assert.notEqual(outcome.kind, 'reply', 'the list lacks the clients of a process');
  },
};
