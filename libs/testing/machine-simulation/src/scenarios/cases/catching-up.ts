// Subscribers at a node that applies old entries.
import assert from 'node:assert/strict';
import type { Command } from '../../clients/call.ts';
import { SimulatedClient } from '../../clients/simulated-client.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import type { Stage } from '../../stage/stage.ts';
import { untilServing } from '../../stage/waiting.ts';
import { all, clientAt, cut, delay, isolate, keyOf } from '../cast.ts';
import type { Scenario } from '../run-scenario.ts';

const settings = { 'notify-keyspace-events': 'K$' };
const subscriptions: readonly Command[] = [
  ['SUBSCRIBE', 'news'],
  ['PSUBSCRIBE', 'new?'],
  ['SSUBSCRIBE', `{${keyOf(0)}}news`],
  ['SUBSCRIBE', `__keyspace@0__:${keyOf(0)}`],
  ['SUBSCRIBE', `__keyspace@0__:${keyOf(1)}`],
];
const script = `
  redis.call('SET', KEYS[1], 1)
  redis.call('PUBLISH', 'news', ARGV[1])
  if ARGV[2] then redis.call('SPUBLISH', ARGV[2], ARGV[1]) end`;

/** Publishes through the log of each shard. Returns what each subscription gets from that. */
async function publish(publisher: SimulatedClient, text: string): Promise<string[][]> {
  await publisher.demand(['EVAL', script, '1', keyOf(0), text, `{${keyOf(0)}}news`]);
  await publisher.demand(['EVAL', script, '1', keyOf(1), text]);
  return [[text, text], [text, text], [text], ['set'], ['set']];
}

/** Subscribes as soon as the node lets it. It does not return after a confirmed subscription. */
async function subscribe(stage: Stage, { address }: SimulatedProcess, command: Command) {
  const texts: unknown[] = [];
  const client = new SimulatedClient(stage, command.join(' '), {
    address,
    protocol: 2,
    skipsPing: true,
    onPush: (items) => texts.push(items.at(-1)),
  });
  while ((await client.send(command)).outcome.kind !== 'reply') await stage.scheduler.sleep(5);
  return { name: client.name, texts, isOpen: () => client.connection !== null };
}

type Subscriber = Awaited<ReturnType<typeof subscribe>>;

function subscribeAll(stage: Stage, process: SimulatedProcess): Promise<Subscriber[]> {
  return Promise.all(subscriptions.map((command) => subscribe(stage, process, command)));
}

function expectTexts({ name, texts }: Subscriber, expected: readonly string[] = []): void {
  assert.deepEqual(texts, expected, `${name} gets [${texts.join()}], not [${expected.join()}]`);
}

/**
 * The subscribers come while the node is behind. They get the next messages, and only those.
 * @param lacksLeader whether the node confirms them before it has caught up, and so may close them
 */
function newSubscribers(
  fallBehind: (stage: Stage, process: SimulatedProcess) => () => void,
  { lacksLeader = false } = {},
): Scenario {
  return {
    settings,
    async play(stage, { leader, follower }) {
      const publisher = await clientAt(stage, leader);
      const comeBack = fallBehind(stage, follower);
      await stage.scheduler.sleep(3_000);
      await publish(publisher, 'old');
      await stage.scheduler.sleep(3_000);
      comeBack();
      const subscribers = await subscribeAll(stage, follower);
      const expected = await publish(publisher, 'new');
      await untilServing(stage);
      await stage.scheduler.sleep(3_000);
      // With shards, a subscriber also loses its connection when its member changes.
      const mayClose = lacksLeader || stage.plan.shards > 1;
      for (const [i, subscriber] of subscribers.entries()) {
        if (subscriber.isOpen() || !mayClose) expectTexts(subscriber, expected[i]);
        else assert(!subscriber.texts.includes('old'), `${subscriber.name} gets an old message`);
      }
    },
  };
}

export const restartedNode = newSubscribers((_, { machine }) => {
  machine.kill();
  return () => machine.start();
});

export const rebuiltNode = newSubscribers((stage, { machine }) => () => {
  // The log arrives after the subscribers.
  delay(stage, all, { machine }, 50);
  machine.kill();
  machine.disk.wipe();
  machine.start();
});

export const returningNode = newSubscribers(
  (stage, process) => {
    const heal = isolate(stage, process);
    return () => void stage.scheduler.after(100, heal);
  },
  { lacksLeader: true },
);

/**
 * A restarted node confirms subscriptions before it hears its leader. Later it cannot tell which
 * entries are older than they are, so their connections close.
 */
export const confirmedWhileBehind: Scenario = {
  settings,
  async play(stage, { leader, follower }) {
    const publisher = await clientAt(stage, leader);
    await publish(publisher, 'old');
    follower.machine.kill();
    const heal = cut(stage, all, follower);
    follower.machine.start();
    const subscribers = await subscribeAll(stage, follower);
    await publish(publisher, 'new');
    heal();
    await untilServing(stage);
    await stage.scheduler.sleep(1_000);
    for (const subscriber of subscribers) {
      expectTexts(subscriber, []);
      assert(!subscriber.isOpen(), `${subscriber.name} has missed a message, and is still open`);
    }
  },
};
