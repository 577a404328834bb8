import type { PlainReply } from '@kiwi/resp-protocol/testing';
import { checkExactlyOnce, checkMessages } from '../../checks/exactly-once.ts';
import { violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { demanded, SimulatedClient } from '../../clients/simulated-client.ts';
import type { ClientOptions } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { Violation } from '../../violation.ts';
import { allForms, Publishing } from './messages.ts';

type Connect = (address: string, options?: ClientOptions) => SimulatedClient;
type SlotRange = readonly [first: number, last: number, ...nodes: (readonly [string, number])[]];

const channel = 'calm';
const pipelines = 6;
/** It is shorter than the time for which a subscriber waits for a lost message. */
const deliveryMs = 1_000;

/**
 * Checks a cluster without faults. A subscription is counted through every process as soon as it is
 * confirmed, and every subscriber gets every message, however it is published.
 */
export async function checkCalmDelivery(stage: Stage): Promise<void> {
  const clients: SimulatedClient[] = [];
  const connect: Connect = (address, options = {}) => {
    const name = `calm-${clients.length + 1}`;
    clients.push(new SimulatedClient(stage, name, { address, ...options }));
    return clients.at(-1) as SimulatedClient;
  };
  const living = stage.cluster.machines.filter(({ isUp }) => isUp);
  const addresses = living.flatMap((machine) => machine.addresses);
  const askers = addresses.map((address) => connect(address));
  for (const asker of askers) await asker.insist(['PING']);
  const expectEverywhere = async (subscribers: number): Promise<void> => {
    const counts = askers.map((asker) => asker.send(['PUBSUB', 'NUMSUB', channel]));
    for (const call of await Promise.all(counts)) expectCount(call, subscribers);
  };

  const subscribers: [SimulatedClient, string[]][] = [];
  for (const address of addresses) {
    const texts: string[] = [];
    const onPush = (items: readonly PlainReply[]) => void texts.push(items.at(-1) as string);
    const subscriber = connect(address, { onPush });
    await subscriber.demand(['SUBSCRIBE', channel]);
    await expectEverywhere(subscribers.push([subscriber, texts]));
  }
  await checkClusterClients(connect, stage.random.pick(addresses), subscribers.length);

  const publishing = new Publishing(stage, channel);
  let hasSkippedEntries = false;
  const stopWatching = stage.cluster.onLog(({ event }) => {
    hasSkippedEntries ||= event === 'checkpoint_installed';
  });
  await Promise.all(askers.map((asker) => publishAll(stage, publishing, asker)));
  await stage.scheduler.sleep(deliveryMs);
  stopWatching();
  // With a tiny log, even a healthy member may need a checkpoint, and disconnects its subscribers.
  for (const [{ connection }, texts] of subscribers) {
    const isExcused = hasSkippedEntries && connection?.isOpen !== true;
    (isExcused ? checkMessages : checkExactlyOnce)(publishing.calls, texts);
  }
  if (hasSkippedEntries) return clients.forEach((client) => client.close());
  for (const call of publishing.calls.values()) expectCount(call, subscribers.length);

  for (const [i, [subscriber]] of subscribers.entries()) {
    await subscriber.demand(['UNSUBSCRIBE', channel]);
    await expectEverywhere(subscribers.length - i - 1);
  }
  for (const client of clients) client.close();
}

async function publishAll({ random }: Stage, publishing: Publishing, client: SimulatedClient) {
  for (let i = 0; i < pipelines; i++) {
    const forms = Array.from({ length: random.integer(1, 5) }, () => random.pick(allForms));
    await publishing.send(client, forms);
  }
}

/** One kind asks the masters. The other also asks the replicas, after READONLY. Both add up. */
async function checkClusterClients(connect: Connect, seed: string, expected: number) {
  const slots = await connect(seed, { protocol: 2 }).demand(['CLUSTER', 'SLOTS']);
  let ofMasters = 0;
  let ofAll = 0;
  // A shard may have several ranges.
  const shards = new Map(
    (slots as unknown as readonly SlotRange[]).map(([, , ...nodes]) => [String(nodes[0]), nodes]),
  );
  for (const nodes of shards.values()) {
    for (const [place, [host, port]] of nodes.entries()) {
      const commands: Command[] = place === 0 ? [] : [['READONLY']];
      commands.push(['PUBSUB', 'NUMSUB', channel]);
      const calls = await connect(`${host}:${port}`).pipeline(commands);
      const count = countIn(calls.at(-1) as Call);
      ofAll += count;
      if (place === 0) ofMasters += count;
    }
  }
  if (ofMasters === expected && ofAll === expected) return;
  const sums = `the masters report ${ofMasters}, and all nodes ${ofAll}`;
  throw new Violation('counts', `there are ${expected} subscribers, but ${sums}`);
}

function expectCount(call: Call, expected: number): void {
  if (countIn(call) !== expected) throw violationBy('counts', `it must count ${expected}`, call);
}

/** The replies of PUBLISH, EXEC and PUBSUB NUMSUB all end with the count. */
function countIn(call: Call): number {
  return Number([demanded(call)].flat().at(-1));
}
