import { AdminClient } from '../node/admin-client.ts';
import { CliError } from '../cli-error.ts';
import type { Output, Print } from '../output.ts';
import type { Target } from '../node/target.ts';
import type { ShardLayout } from '../shards/shard-layout.ts';
import { takeSteps } from './rebalance.ts';

/** The server waits up to 10 s for elections and other changes. */
const changeTimeoutMs = 30_000;

interface Change {
  readonly node_id: number;
  /** With shards, the change takes effect by rebalancing. */
  readonly next?: 'rebalance';
  readonly becomes?: 'voter' | 'standby';
}

/** Adds the node at an address. It votes once it has the log. */
export async function addMember(target: Target, address: string, print: Print): Promise<void> {
  const client = new AdminClient(target, changeTimeoutMs);
  const added = await client.post<Change>('/cluster/join', { address });
  const role = added.becomes === 'standby' ? ' as a standby.' : '. It votes once it has the log.';
  const text =
    added.next === 'rebalance'
      ? `Machine ${added.node_id} (${address}) was added. It takes the copies that shards lack, and "kiwi rebalance" evens out the load.`
      : `Member ${added.node_id} (${address}) was added${role}`;
  print(added, () => text);
}

/** When this returns, the member can be stopped without costing a shard its quorum. */
export async function removeMember(
  target: Target,
  id: string,
  print: Print,
  stderr: Output,
): Promise<void> {
  const client = new AdminClient(target, changeTimeoutMs);
  const removed = await client.post<Change>('/cluster/leave', { node_id: nodeIdOf(id) });
  if (removed.next !== 'rebalance')
    return print(removed, () => `Member ${id} was removed. You can stop it now.`);
  if (!needsLeavingMachines(await client.get<ShardLayout>('/cluster/shards')))
    return print(
      removed,
      () => `Machine ${id} is leaving. "kiwi rebalance" moves its shards away.`,
    );
  stderr.write('A shard needs the leaving machines for its quorum, so they are emptied now.\n');
  await takeSteps(target, stderr);
  print({ node_id: removed.node_id }, () => `Machine ${id} was removed. You can stop it now.`);
}

function needsLeavingMachines({ machines, shards }: ShardLayout): boolean {
  const stays = (id: number) => machines.some((one) => one.id === id && !one.is_leaving);
  return shards.some(({ members }) => {
    const voters = members.filter(({ role }) => role !== 'learner');
    return 2 * voters.filter(({ machine }) => stays(machine)).length <= voters.length;
  });
}

/** Hands leadership to a member, or to the most up-to-date one. */
export async function transferLeadership(
  target: Target,
  id: string | undefined,
  print: Print,
): Promise<void> {
  const client = new AdminClient(target, changeTimeoutMs);
  const body = id === undefined ? {} : { node_id: nodeIdOf(id) };
  await client.post('/cluster/transfer', body);
  const leader_id = await nextLeader(client);
  print({ leader_id }, () => `The leader is now member ${leader_id ?? 'unknown'}.`);
}

/** The node that was asked may hear of the new leader a moment later. */
async function nextLeader(client: AdminClient): Promise<number | null> {
  for (let attempt = 0; attempt < 50; attempt++) {
    const { leader_id } = await client.status();
    if (leader_id !== null) return leader_id;
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  return null;
}

export function nodeIdOf(text: string): number {
  if (!/^\d{1,10}$/.test(text)) {
    throw new CliError(`"${text}" is not the id of a member. "kiwi status" lists them.`);
  }
  return Number(text);
}
