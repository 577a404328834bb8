import { keySlot } from '@kiwi/keyspace';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { shardOfSlot } from '@kiwi/sharding';
import { testsClusterClient, waitUntil } from '@kiwi/test-cluster';

export interface SlotLeader {
  readonly first: number;
  readonly last: number;
  readonly port: number;
}

type SlotRange = readonly [first: number, last: number, leader: readonly [string, number]];

/** What a node tells a cluster client by CLUSTER SLOTS. */
export async function slotLeaders(seedPort: number): Promise<SlotLeader[]> {
  const client = await RespClient.connect({ port: seedPort });
  const reply = await client.command('CLUSTER', 'SLOTS').finally(() => client.close());
  if (reply.type === 'error') throw new Error(reply.line);
  const ranges = plainReply(reply) as unknown as readonly SlotRange[];
  return ranges.map(([first, last, [, port]]) => ({ first, last, port }));
}

/** Waits until all machines name the same leaders, and none has a reason to hand one over. */
export async function waitForSpreadLeaders(machinePorts: readonly number[]): Promise<void> {
  await waitUntil('the leaders are spread over the machines', async () => {
    const views = await Promise.all(machinePorts.map(slotLeaders));
    const [leading = [], ...others] = views.map((view) =>
      view.map(({ port }, shard) => port - shard),
    );
    const loads = machinePorts.map((port) => leading.filter((one) => one === port).length);
    const isEven = Math.max(...loads) - Math.min(...loads) <= 1;
    return isEven && others.every((view) => view.join() === leading.join());
  });
}

export function leaderOf<T extends SlotLeader>(leaders: readonly T[], slot: number): T {
  const leader = leaders.find(({ first, last }) => first <= slot && slot <= last);
  if (leader === undefined) throw new Error(`CLUSTER SLOTS names nobody for slot ${slot}`);
  return leader;
}

/** A plain client stays at the given port. A cluster client goes to the key's leader. */
export async function connectFor(key: string, port: number): Promise<RespClient> {
  if (!testsClusterClient) return RespClient.connect({ port });
  return RespClient.connect({ port: leaderOf(await slotLeaders(port), keySlot(key)).port });
}

/** A connection that serves all keys, also in mode `redirect`. */
export async function connectForAll(port: number): Promise<RespClient> {
  const client = await RespClient.connect({ port });
  if (testsClusterClient) await client.command('CLUSTER', 'FORWARD');
  return client;
}

/** A key that begins with `name` and belongs to one of `count` shards. */
export function keyOfShard(shard: number, count: number, name: string): string {
  for (let i = 0; ; i++) {
    if (shardOfSlot(keySlot(`${name}:${i}`), count) === shard) return `${name}:${i}`;
  }
}
