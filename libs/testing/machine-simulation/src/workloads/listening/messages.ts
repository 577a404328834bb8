import type { SeededRandom } from '@kiwi/kernel/testing';
import type { PlainReply } from '@kiwi/resp-protocol/testing';
import { checkMessages } from '../../checks/exactly-once.ts';
import type { Call, Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { Turn } from '../../clients/client-group.ts';
import type { Connection } from '../../clients/connection.ts';
import { withClient } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { untilServing } from '../../stage/waiting.ts';
import { Violation } from '../../violation.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';
import { checkCalmDelivery } from './calm-delivery.ts';
import { LastingSubscribers } from './lasting-subscribers.ts';
import type { Published } from './lasting-subscribers.ts';

const script = "return redis.call('PUBLISH', ARGV[1], ARGV[2])";

/** The ways to publish. The last command of each tells the outcome. */
const forms = {
  plain: (channel: string, text: string): Command[] => [['PUBLISH', channel, text]],
  afterWrite: (channel: string, text: string, key: string): Command[] => [
    ['SET', key, text],
    ['PUBLISH', channel, text],
  ],
  transaction: (channel: string, text: string, key: string): Command[] => [
    ['MULTI'],
    ['SET', key, text],
    ['PUBLISH', channel, text],
    ['EXEC'],
  ],
  script: (channel: string, text: string, key: string): Command[] => [
    ['EVAL', script, '1', key, channel, text],
  ],
};

export type Form = keyof typeof forms;
export const allForms = Object.keys(forms) as readonly Form[];

/** Publishes numbered texts on one channel, and keeps the call of each. */
export class Publishing {
  readonly channel: string;
  readonly calls = new Map<string, Call>();
  /** The texts of plain PUBLISH, which are not logged. */
  readonly unlogged = new Set<string>();
  readonly #random: SeededRandom;
  #texts = 0;

  constructor({ random }: Stage, channel: string) {
    this.#random = random;
    this.channel = channel;
  }

  /**
   * Sends one pipeline with a message in each form. Its keys are in one shard, because commands for
   * different shards may take effect in any order. The next pipeline may use another one.
   */
  async send(client: SimulatedClient, chosen: readonly Form[]): Promise<void> {
    const key = `${this.channel}:${this.#random.integer(1, 9)}`;
    const texts = chosen.map(() => `m${++this.#texts}`);
    const groups = chosen.map((form, i) => forms[form](this.channel, texts[i] as string, key));
    for (const [i, form] of chosen.entries()) {
      if (form === 'plain' || form === 'afterWrite') this.unlogged.add(texts[i] as string);
    }
    const calls = await client.pipeline(groups.flat());
    for (const [i, group] of groups.entries()) {
      this.calls.set(texts[i] as string, calls.splice(0, group.length).at(-1) as Call);
    }
  }
}

/** A shard channel and a keyspace notification, each with the command that sends a text. */
const otherKinds = [
  {
    subscription: ['SSUBSCRIBE', 'shard-channel'],
    command: (text: string): Command => ['SPUBLISH', 'shard-channel', text],
    isLogged: false,
  },
  {
    subscription: ['SUBSCRIBE', '__keyevent@0__:setrange'],
    command: (text: string): Command => ['SETRANGE', text, '0', 'x'],
    isLogged: true,
  },
];

function publishOneByOne(group: ClientGroup, kind: (typeof otherKinds)[number]): Published {
  const calls = new Map<string, Call>();
  const unlogged = new Set<string>();
  let count = 0;
  group.add(async (client) => {
    const text = `notified-${++count}`;
    if (!kind.isLogged) unlogged.add(text);
    calls.set(text, await client.send(kind.command(text)));
  });
  return { subscription: kind.subscription, calls, unlogged };
}

const deliveryMs = 200;
/** By then the members have found each other again, and dead ones no longer count. */
const calmingMs = 10_000;

/**
 * Publishers and subscribers. A message arrives at most once, and in the order of the connection
 * that has published it. A subscriber that keeps its connection gets all of them. After the faults,
 * every client counts every subscriber.
 */
export const messages: Workload = {
  name: 'messages',
  settings: { 'notify-keyspace-events': 'E$' },
  start(stage) {
    const { random } = stage;
    const group = new ClientGroup(stage, 'messages');
    const publishing = new Publishing(stage, `channel-${random.integer(1, 99)}`);
    const heard = new Map<Connection, string[]>();
    const { calls, unlogged, channel } = publishing;
    const lasting = [
      {
        subscription: ['SUBSCRIBE', channel],
        calls,
        unlogged,
        check: (texts: readonly string[]) => checkMessages(calls, texts),
      },
      ...otherKinds.map((kind) => publishOneByOne(group, kind)),
    ].map((published) => new LastingSubscribers(stage, published));
    const publishers = new WeakSet<Connection>();

    const publishIn =
      (forms: typeof allForms): Turn =>
      async (client) => {
        const chosen = Array.from({ length: random.integer(1, 4) }, () => random.pick(forms));
        const connection = await client.connect();
        // Only a script that is the first to publish may be overtaken, if its outcome is unknown.
        if (!publishers.has(connection) && chosen[0] === 'script') chosen[0] = 'transaction';
        publishers.add(connection);
        await publishing.send(client, chosen);
      };
    const subscribe: Turn = async (client) => {
      const connection = await client.connect();
      if (heard.has(connection)) return;
      heard.set(connection, []);
      const name = random.pick(['SUBSCRIBE', 'PSUBSCRIBE']);
      const { outcome } = await client.send([name, publishing.channel]);
      if (outcome.kind !== 'reply') client.close();
    };
    const onPush = (items: readonly PlainReply[], connection: Connection): void =>
      void heard.get(connection)?.push(items.at(-1) as string);
    const turns = [publishIn(['plain']), publishIn(allForms), publishIn(allForms)];
    for (const turn of [...turns, subscribe, subscribe, subscribe]) group.add(turn, { onPush });

    const check = async (): Promise<void> => {
      for (const texts of heard.values()) checkMessages(publishing.calls, texts);
      await untilServing(stage);
      await stage.scheduler.sleep(calmingMs);
      await Promise.all(lasting.map((subscribers) => subscribers.check()));
      await checkCalmDelivery(stage);
    };
    return running(stage, group, { probe: (client, key) => probe(stage, client, key), check });
  },
};

/** A message must reach a subscriber on any living machine. */
async function probe(stage: Stage, publisher: SimulatedClient, channel: string): Promise<void> {
  const living = stage.cluster.machines.filter(({ isUp }) => isUp);
  const address = stage.random.pick(living.flatMap(({ addresses }) => addresses));
  const arrived: unknown[] = [];
  const options = { address, onPush: (items: unknown) => void arrived.push(items) };
  await withClient(stage, `${publisher.name}-subscriber`, options, async (subscriber) => {
    await subscriber.demand(['SUBSCRIBE', channel]);
    await publisher.demand(['PUBLISH', channel, 'probe']);
    await stage.scheduler.sleep(deliveryMs);
    if (arrived.length === 0) throw new Violation('liveness', `no message reaches ${address}`);
  });
}
