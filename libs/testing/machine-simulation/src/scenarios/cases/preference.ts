import assert from 'node:assert/strict';
import type { Machine } from '../../machines/machine.ts';
import type { Stage } from '../../stage/stage.ts';
import { eventually } from '../../stage/waiting.ts';
import { clientAt, expectReply } from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

const settings = { 'preferred-leaders': 1 };

function leads({ cluster }: Stage, shard = 0): boolean {
  return cluster.leaderOf(shard)?.machine.id === 1;
}

async function untilPreferredLeads(stage: Stage): Promise<Machine> {
  const leadsAll = () => leads(stage) && leads(stage, stage.plan.shards - 1);
  await eventually(stage, () => (leadsAll() ? null : 'the preferred member does not lead'));
  await stage.scheduler.sleep(500);
  return stage.cluster.machines[0] as Machine;
}

async function expectNoElection({ cluster, scheduler }: Stage, durationMs: number, why: string) {
  const events: string[] = [];
  const stop = cluster.onLog(({ event }) => events.push(event));
  await scheduler.sleep(durationMs);
  stop();
  assert.ok(!events.includes('election'), why);
}

/** The leadership returns after each failover, but later when the member has failed again. */
export const leaderReturns: Scenario = {
  settings,
  async play(stage) {
    for (const probationMs of [10_000, 20_000]) {
      const machine = await untilPreferredLeads(stage);
      machine.kill();
      await stage.scheduler.sleep(3_000);
      machine.start();
      await expectNoElection(stage, probationMs, 'an unstable member gets the leadership back');
    }
    await untilPreferredLeads(stage);
  },
};

/** The preference does not undo what an operator has asked for. */
export const transferHolds: Scenario = {
  settings,
  async play(stage, { follower }) {
    await untilPreferredLeads(stage);
    await expectReply(await clientAt(stage, follower), 'RAFT.TRANSFER_LEADER 2', 'OK');
    await expectNoElection(stage, 15_000, 'the preference undoes a requested transfer');
    const obstacle = stage.cluster.leaderOf(0)?.server?.status.leaderPreference?.obstacle;
    assert.match(obstacle ?? '', /^a requested transfer holds/);
  },
};

/** The only preferred machine leads all shards, although that is out of balance. */
export const preferenceBeforeBalance: Scenario = {
  settings,
  shards: 2,
  async play(stage) {
    await untilPreferredLeads(stage);
    await expectNoElection(stage, 5_000, 'the balancing undoes the preference');
  },
};
