import assert from 'node:assert/strict';
import type { Command } from '../../clients/call.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import type { Stage } from '../../stage/stage.ts';
import { checkCalmDelivery } from '../../workloads/listening/calm-delivery.ts';
import {
  all,
  catchUpBySnapshot,
  clientAt,
  delay,
  expectReply,
  isolate,
  keyOf,
  neighbourOf,
  reset,
  shortLog,
  stallDisks,
} from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

const plain = (text: string): Command => ['PUBLISH', 'news', text];
const script = (text: string): Command => ['EVAL', `redis.call('PUBLISH', 'news', '${text}')`, '0'];

const closed = '(closed)';

/** Subscribes at a process. The result checks what has arrived, when nothing more is to come. */
async function subscribe(stage: Stage, process: SimulatedProcess) {
  const texts: unknown[] = [];
  const client = await clientAt(stage, process, { onPush: (items) => texts.push(items.at(-1)) });
  await client.demand(['SUBSCRIBE', 'news']);
  const connection = await client.connect();
  return async (...expected: string[]): Promise<void> => {
    await stage.scheduler.sleep(3_000);
    if (!connection.isOpen) texts.push(closed);
    assert.deepEqual(
      texts,
      expected,
      `the subscriber gets [${texts.join()}], not [${expected.join()}]`,
    );
  };
}

/** Even a distant member counts a subscription as soon as it is confirmed. */
export const distantSubscriber: Scenario = {
  async play(stage, { follower, third }) {
    const asker = await clientAt(stage, third);
    delay(stage, follower, third, 100);
    await subscribe(stage, follower);
    await expectReply(asker, 'PUBSUB NUMSUB news', ['news', 1]);
  },
};

/** Every kind of client counts each subscriber once. */
export const subscribersOfShards: Scenario = {
  shards: 2,
  async play(stage) {
    await checkCalmDelivery(stage);
  },
};

/** A plain message comes first, although the log is quicker than the link that carries it. */
export const slowPlainMessage: Scenario = {
  async play(stage, { follower, third }) {
    const expectTexts = await subscribe(stage, third);
    const publisher = await clientAt(stage, follower);
    delay(stage, follower, third, 300);
    await publisher.demand(plain('first'));
    await publisher.demand(script('second'));
    await expectTexts('first', 'second');
  },
};

/** So it does for a subscriber that gets both from the process of another shard. */
export const slowMessageOfOtherShard: Scenario = {
  shards: 2,
  async play(stage, { follower, third }) {
    const expectTexts = await subscribe(stage, neighbourOf(third));
    const publisher = await clientAt(stage, follower);
    delay(stage, follower, third, 300);
    await publisher.demand(plain('first'));
    await publisher.demand(['EVAL', script('second')[1] as string, '1', keyOf(0)]);
    await expectTexts('first', 'second');
  },
};

/** So does one that still waits for a read of its pipeline when the script arrives. */
export const plainMessageInPipeline: Scenario = {
  async play(stage, { follower, third }) {
    const expectTexts = await subscribe(stage, third);
    const publisher = await clientAt(stage, follower);
    delay(stage, follower, third, 300);
    await publisher.pipeline([['GET', 'key'], plain('first'), script('second')]);
    await expectTexts('first', 'second');
  },
};

/** A message that a subscriber has given up does not arrive after the later ones. */
export const givenUpMessage: Scenario = {
  async play(stage, { follower, third }) {
    const expectTexts = await subscribe(stage, third);
    const publisher = await clientAt(stage, follower);
    const affects = (from: string, to: string) =>
      from === follower.machine.host && to === third.machine.host;
    const heal = stage.network.links.impair({ affects, bytesPerMs: 50 });
    // The link stays alive, but this message blocks it for a long time.
    await publisher.demand(['PUBLISH', 'other', 'x'.repeat(400_000)]);
    await publisher.demand(plain('first'));
    await publisher.demand(script('second'));
    await stage.scheduler.sleep(8_000);
    heal();
    await expectTexts('second', closed);
  },
};

/** A script with an unknown outcome does not publish after the next message of its client. */
export const messageInDoubt: Scenario = {
  settings: { 'server-request-timeout-ms': 1_000 },
  async play(stage, { leader, follower }) {
    const expectTexts = await subscribe(stage, follower);
    const publisher = await clientAt(stage, leader);
    await publisher.demand(plain('first'));
    stallDisks(stage, 2_500);
    assert.equal((await publisher.send(script('second'))).outcome.kind, 'unknown');
    await publisher.demand(plain('third'));
    await expectTexts('first', 'third', closed);
  },
};

/** Messages that a broken link has dropped arrive late, even the last one. */
export const droppedMessages: Scenario = {
  async play(stage, { leader, follower }) {
    const expectTexts = await subscribe(stage, follower);
    const publisher = await clientAt(stage, leader);
    const heal = isolate(stage, follower);
    await publisher.demand(plain('first'));
    await stage.scheduler.sleep(2_000);
    reset(stage, follower, all);
    await publisher.demand(plain('second'));
    heal();
    await expectTexts('first', 'second');
  },
};

/** A full sync skips the messages in the log, so the subscriber loses its connection. */
export const skippedMessages: Scenario = {
  settings: shortLog,
  async play(stage, cast) {
    const expectTexts = await subscribe(stage, cast.follower);
    const publisher = await clientAt(stage, cast.leader);
    const heal = isolate(stage, cast.follower);
    await publisher.demand(script('lost'));
    await catchUpBySnapshot(stage, cast, heal);
    await expectTexts(closed);
  },
};

/** So does one whose messages from another shard stop with that shard's process. */
export const lostProxy: Scenario = {
  shards: 2,
  async play(stage, { follower }) {
    const expectTexts = await subscribe(stage, follower);
    neighbourOf(follower).loop.end();
    await expectTexts(closed);
  },
};
