import assert from 'node:assert/strict';
import { replyOf } from '../../clients/call.ts';
import type { Command } from '../../clients/call.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { clientAt, delaySyncs, expectReply } from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

/** Sets this many keys of about 200 bytes, which expire at the same time. */
function setKeys(prefix: string, count: number, ttlMs: number): Command {
  const script = `for i = 1, ${count} do
    redis.call('SET', '${prefix}' .. i, string.rep('v', 150), 'PX', ${ttlMs})
  end`;
  return ['EVAL', script, '0'];
}

async function expectFull(client: SimulatedClient): Promise<void> {
  const { outcome } = await client.send(['SET', 'early', 'value']);
  assert.match(JSON.stringify(outcome), /OOM/, 'the cluster is not full');
}

async function expectAccepted(client: SimulatedClient): Promise<void> {
  const call = await client.send(['SET', 'late', 'value']);
  assert.equal(replyOf(call), 'OK', `the write gets ${JSON.stringify(call.outcome)}`);
}

/** An entry deletes as many expired keys as it adds, before any further entry helps. */
export const writesPayForCleanup: Scenario = {
  machines: 1,
  async play(stage, { leader }) {
    const writer = await clientAt(stage, leader);
    const counter = await clientAt(stage, leader);
    await writer.demand(setKeys('old', 2_000, 500));
    delaySyncs(stage, 50);
    leader.machine.clock.stepMs = 600;
    const written = writer.demand(setKeys('new', 2_000, 60_000));
    await stage.scheduler.sleep(10);
    const size = await counter.demand(['EVAL', `return redis.call('DBSIZE')`, '0']);
    assert.equal(size, 2_000, `DBSIZE is ${String(size)}, with 2,000 live keys`);
    await written;
  },
};

/** Many keys with one expiry time go as fast as the log allows, although nobody writes. */
export const backlogIsCleared: Scenario = {
  machines: 1,
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await client.demand(setKeys('key', 20_000, 1_000));
    await stage.scheduler.sleep(1_300);
    await expectReply(client, 'DBSIZE', 0);
  },
};

/** A cluster that is full of expired keys takes a write at once. */
export const fullOfExpiredKeys: Scenario = {
  settings: { maxmemory: '4mb' },
  async play(stage, { leader, follower }) {
    const client = await clientAt(stage, follower);
    await client.demand(setKeys('key', 20_000, 800));
    await stage.scheduler.sleep(300);
    await expectFull(client);
    for (const { machine } of [leader, follower]) machine.clock.stepMs = 700;
    await expectAccepted(client);
  },
};

/** A follower that has deleted the expired keys takes a write before the leader has said so. */
export const verdictLagsBehindExpiry: Scenario = {
  settings: { maxmemory: '4mb' },
  async play(stage, { leader, follower }) {
    const client = await clientAt(stage, follower);
    const fill = `for i = 1, 40 do redis.call('SET', i, string.rep('v', 1e5), 'PX', 800) end`;
    await client.demand(['EVAL', fill, '0']);
    await stage.scheduler.sleep(300);
    await expectFull(client);
    leader.machine.clock.stepMs = 700;
    follower.machine.clock.stepMs = 700;
    // The leader does not check its memory right after an entry of another node.
    await client.demand(['DEL', 'missing']);
    await expectAccepted(client);
  },
};

/** A cache deletes its expired keys before it evicts a live one. */
export const expiredBeforeLive: Scenario = {
  machines: 1,
  settings: { maxmemory: '8mb', 'maxmemory-policy': 'allkeys-random' },
  async play(stage, { leader }) {
    const client = await clientAt(stage, leader);
    await client.demand(setKeys('old', 20_000, 800));
    await client.demand(setKeys('live', 1_000, 60_000));
    leader.machine.clock.stepMs = 900;
    await client.demand(['EVAL', `redis.call('SET', 'large', string.rep('x', 4e6))`, '0']);
    await stage.scheduler.sleep(1_000);
    await expectReply(client, 'DBSIZE', 1_001);
  },
};
