import { keySlot } from '@kiwi/keyspace';
import { replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { withClient } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { mayHaveShards } from '../../plan/plan.ts';
import type { Stage } from '../../stage/stage.ts';
import { dataWorkload } from '../data/data-workload.ts';
import { growingLists } from '../data/lists.ts';
import type { Workload } from '../workload.ts';

type SlotRange = readonly [first: number, last: number, leader: readonly [string, number]];

/** go-redis gives up after so many by default. */
const redirectsMax = 3;

/** Clients that learn the slots once, and from then on only follow `-MOVED`. */
export const clusterClients: Workload = {
  ...dataWorkload({
    ...growingLists,
    name: 'cluster-clients',
    usesPerKey: 60,
    clientOptions: { protocol: 2 },

    turn({ stage, random, keys, unique }) {
      const masters = new Map<number, string>();
      return async (seed) => {
        const { key, calls } = keys.pick();
        const slot = keySlot(key);
        const command = random.chance(0.6) ? ['RPUSH', key, unique()] : ['LLEN', key];
        const master = masters.get(slot) ?? (await masterOf(seed, slot));
        if (master === undefined) return;
        const [call, address] = await follow(stage, `${seed.name}-${unique()}`, master, command);
        calls.push(call);
        if (call.outcome.kind === 'reply') masters.set(slot, address);
        else masters.delete(slot);
      };
    },

    async probe(client) {
      await client.demand(['CLUSTER', 'SLOTS']);
    },
  }),
  weight: 3,
  suits: mayHaveShards,
};

async function masterOf(seed: SimulatedClient, slot: number): Promise<string | undefined> {
  const ranges = replyOf(await seed.send(['CLUSTER', 'SLOTS'])) as unknown as
    | SlotRange[]
    | undefined;
  const [, , leader] = ranges?.find(([first, last]) => first <= slot && slot <= last) ?? [];
  return leader && `${leader[0]}:${leader[1]}`;
}

/** Returns the last call, and where it went. */
async function follow(
  stage: Stage,
  name: string,
  first: string,
  command: Command,
): Promise<[Call, string]> {
  const calls: Call[] = [];
  for (let address = first; ;) {
    const call = await withClient(stage, `${name}-${calls.length}`, { address }, (one) =>
      one.send(command),
    );
    const { outcome } = call;
    const [code, , next] = outcome.kind === 'refused' ? outcome.reason.split(' ') : [];
    if (code !== 'MOVED' || next === undefined) return [call, address];
    if (calls.push(call) > redirectsMax) {
      if ((calls[0] as Call).sentMs < stage.faults.calmFromMs) return [call, address];
      throw violationBy('unnoticed resharding', 'a client is sent back and forth', ...calls);
    }
    address = next;
  }
}
