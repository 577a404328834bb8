import assert from 'node:assert/strict';
import type { Command } from '../../clients/call.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import type { Stage } from '../../stage/stage.ts';
import { eventually, untilServing } from '../../stage/waiting.ts';
import {
  all,
  checkpoint,
  clientAt,
  delaySyncs,
  expectReply,
  isolate,
  keyOf,
  longTimeOut,
  reset,
} from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

const storeCount = (key: string): Command => [
  'EVAL',
  "local n = redis.call('PUBLISH', 'news', 'm') redis.call('SET', KEYS[1], n) return n",
  '1',
  key,
];

async function expectCount(client: SimulatedClient, expected: number): Promise<void> {
  const count = await client.demand(storeCount('count'));
  assert.equal(count, expected, `a script counts ${String(count)} subscribers, not ${expected}`);
}

async function subscribe(stage: Stage, process: SimulatedProcess) {
  const texts: unknown[] = [];
  const client = await clientAt(stage, process, { onPush: (items) => texts.push(items.at(-1)) });
  await client.demand(['SUBSCRIBE', 'news']);
  return { client, texts };
}

const sweep = `
  local due = redis.call('ZRANGEBYSCORE', KEYS[2], 0, ARGV[1], 'LIMIT', 0, 100)
  for _, field in ipairs(due) do
    if redis.call('PUBLISH', 'news', redis.call('HGET', KEYS[1], field)) == 0 then break end
  end
  redis.call('ZREM', KEYS[2], unpack(due))
  return redis.call('HDEL', KEYS[1], unpack(due))`;

/** Redisson's RMapCache stops announcing expired entries as soon as nobody seems to listen. */
export const expiryListener: Scenario = {
  async play(stage) {
    const { processes } = stage.cluster;
    const fields = Array.from({ length: 50 }, (_, i) => String(i));
    const pairs = fields.flatMap((field) => [field, field]);
    for (const [i, process] of processes.entries()) {
      const tag = keyOf(i % 3 === 0 ? 0 : 1);
      const map = `{${tag}}map`;
      const timeouts = `{${tag}}timeouts`;
      const writer = await clientAt(stage, processes.at(i - 1) as SimulatedProcess);
      await writer.demand(['HSET', map, ...pairs]);
      await writer.demand(['ZADD', timeouts, ...pairs]);
      const { client, texts } = await subscribe(stage, process);
      assert.equal(await writer.demand(['EVAL', sweep, '2', map, timeouts, '1000']), 50);
      await eventually(stage, () => (texts.length < 50 ? `${texts.length} of 50 events` : null));
      assert.deepEqual(texts, fields);
      await expectCount(writer, 1);
      await client.demand(['UNSUBSCRIBE', 'news']);
      await expectCount(writer, 0);
    }
  },
};

/** A replayed script gets the count that it had, although its subscriber ended with the restart. */
export const replayedCount: Scenario = {
  async play(stage, { leader, follower }) {
    const client = await clientAt(stage, leader);
    await subscribe(stage, follower);
    await expectCount(client, 1);
    await stage.scheduler.sleep(300);
    await checkpoint(follower);
    await client.demand(storeCount('replayed'));
    follower.machine.kill();
    follower.machine.start();
    await untilServing(stage);
    await expectReply(await clientAt(stage, follower), 'GET replayed', '1');
    await expectCount(client, 0);
  },
};

/** A script that has not counted a confirmed subscriber is visible to that subscriber's reads. */
export const scriptInFlight: Scenario = {
  async play(stage, { leader, follower, third }) {
    const writer = await clientAt(stage, third);
    const reader = await clientAt(stage, leader);
    delaySyncs(stage, 300);
    for (const [earlier, process] of [leader, follower].entries()) {
      const written = writer.demand(storeCount('count'));
      await stage.scheduler.sleep(30);
      await subscribe(stage, process);
      await expectReply(reader, 'GET count', String(earlier));
      await written;
    }
  },
};

/** A subscriber counts through a short partition and a failover, but not long after its death. */
export const lostSubscriber: Scenario = {
  settings: longTimeOut,
  async play(stage, { leader, follower, third }) {
    const client = await clientAt(stage, third);
    const { texts } = await subscribe(stage, follower);
    await subscribe(stage, leader);
    const heal = isolate(stage, follower);
    reset(stage, follower, all);
    await stage.scheduler.sleep(5_000);
    await expectCount(client, 2);
    heal();
    await eventually(stage, () => (texts.length === 1 ? null : 'a counted message is missing'));
    leader.machine.kill();
    await stage.scheduler.sleep(18_000);
    await expectCount(client, 1);
  },
};
