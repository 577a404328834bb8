import { machinesOf, processCountOf } from '@kiwi/sharding';
import { replyOf, violationBy } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { Turn } from '../../clients/client-group.ts';
import { withClient } from '../../clients/simulated-client.ts';
import { mayHaveShards } from '../../plan/plan.ts';
import type { Stage } from '../../stage/stage.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';

const promise = 'no silently partial answer';
const onlyOneClient = /connected_clients:1\r[^]*kiwi_missing_processes:0/;

/**
 * An operator looks for a client at any port, and kills it. An answer that is no error and names
 * no missing process must have covered that client, wherever it is connected.
 */
export const allClients: Workload = {
  name: 'all-clients',
  suits: mayHaveShards,
  start(stage) {
    const group = new ClientGroup(stage, 'all-clients');
    let witnesses = 0;
    const turn: Turn = (operator) =>
      withClient(stage, `witness-${++witnesses}`, { isDoomed: true }, async (client) => {
        const witness = await client.connect();
        const id = replyOf(await witness.send(['CLIENT', 'ID']));
        if (typeof id !== 'number' || !isKnownEverywhere(stage, witness.address)) return;
        const list = await operator.send(['CLIENT', 'LIST']);
        const info = await operator.send(['INFO', 'clients']);
        const ping = await witness.send(['PING']);
        const kill = await operator.send(['CLIENT', 'KILL', 'ID', String(id)]);
        const afterKill = await witness.send(['PING']);
        if (replyOf(ping) === undefined || !isKnownEverywhere(stage, witness.address)) return;
        const lines = replyOf(list);
        const fields = replyOf(info);
        if (typeof lines === 'string' && lines.split(new RegExp(`^id=${id} `, 'm')).length !== 2) {
          throw violationBy(promise, `the client ${id} is not listed once`, list, ping);
        }
        if (typeof fields === 'string' && onlyOneClient.test(fields)) {
          throw violationBy(promise, `the client ${id} is not counted`, info, ping);
        }
        if (replyOf(kill) !== undefined && replyOf(afterKill) !== undefined) {
          throw violationBy(promise, `the client ${id} has survived`, kill, afterKill);
        }
      });
    for (let i = 0; i < 2; i++) group.add(turn);
    return running(stage, group, {
      async probe(client) {
        await client.demand(['INFO']);
        await client.demand(['CLIENT', 'LIST', 'REACHABLE']);
      },
      check: () => Promise.resolve(),
    });
  },
};

/**
 * The clients of a machine that is joining or was removed are not those of the cluster. A node
 * without shards counts only its own in INFO, and a further process counts once it is announced.
 */
function isKnownEverywhere({ cluster }: Stage, address: string): boolean {
  if (!cluster.machines.every(({ hasSupervisor }) => hasSupervisor)) return false;
  const machine = cluster.machines.find(({ addresses }) => addresses.includes(address));
  const shard = machine?.addresses.indexOf(address) ?? 0;
  return cluster.processes.every(({ server }) => {
    const map = server?.components.shard?.map;
    if (map === undefined) return true;
    const known = machinesOf(map).find(({ id }) => id === machine?.id);
    return known !== undefined && shard < processCountOf(map, known);
  });
}
