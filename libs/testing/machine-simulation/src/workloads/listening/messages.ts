import type { PlainReply } from '@kiwi/resp-protocol/testing';
import { checkMessages, withoutLate } from '../../checks/messages.ts';
import type { Arrival } from '../../checks/messages.ts';
import type { Call } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { Turn } from '../../clients/client-group.ts';
import type { Connection } from '../../clients/connection.ts';
import { withClient } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../run/stage.ts';
import { Violation } from '../../run/violation.ts';
import { running } from '../running.ts';
import type { Workload } from '../workload.ts';

const deliveryMs = 200;

/**
 * Publishers and subscribers. A message may be lost in a fault. But it arrives at most once, and in
 * the order of the connection that has published it, unless its route changes.
 */
export const messages: Workload = {
  name: 'messages',
  start(stage) {
    const { random } = stage;
    const group = new ClientGroup(stage, 'messages');
    const channel = `channel-${random.integer(1, 99)}`;
    const published = new Map<string, Call>();
    const heard = new Map<Connection, Arrival[]>();
    let texts = 0;

    const publish: Turn = async (client) => {
      const commands = Array.from({ length: random.integer(1, 3) }, () => {
        return ['PUBLISH', channel, `m${++texts}`];
      });
      for (const call of await client.pipeline(commands))
        published.set(call.command[2] ?? '', call);
    };
    const subscribe: Turn = async (client) => {
      const connection = await client.connect();
      if (heard.has(connection)) return;
      heard.set(connection, []);
      const { outcome } = await client.send([random.pick(['SUBSCRIBE', 'PSUBSCRIBE']), channel]);
      if (outcome.kind !== 'reply') client.close();
    };
    const onPush = (items: readonly PlainReply[], connection: Connection): void =>
      void heard.get(connection)?.push({ text: items.at(-1) as string, atMs: stage.scheduler.now });
    for (const turn of [publish, publish, subscribe, subscribe]) group.add(turn, { onPush });

    const check = (): Promise<void> => {
      const { byText, subscribedAt } = stage.messageRoutes;
      for (const [{ localAddress }, arrivals] of heard) {
        const texts = withoutLate(published, arrivals, subscribedAt.get(localAddress) ?? []);
        checkMessages(published, byText, texts);
      }
      return Promise.resolve();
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
