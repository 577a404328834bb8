import { keySlot } from '@kiwi/keyspace';
import { RespClient, plainReply } from '@kiwi/resp-protocol/testing';
import { testsClusterClient } from '../harness/kiwi-cluster.ts';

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
