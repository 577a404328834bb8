import { KiwiError, operationError } from '@kiwi/kernel';
import { decodeMembership } from '@kiwi/raft-core';
import type { Membership } from '@kiwi/raft-core';
import type { LocatedShard } from './consistent-cut.ts';
import { stateBefore } from './restore-source.ts';
import { ShardCut } from './shard-cut.ts';
import type { StoredCluster } from './stored-cluster.ts';

/**
 * Who runs at an address of the old cluster. It is `unknown` if something listens there that cannot
 * be asked, and `absent` if nothing answers, or a node of another cluster does.
 */
export type Presence = 'leader' | 'member' | 'unknown' | 'absent';

/** Makes the new cluster the successor of the old one, whose members then stop for good. */
export interface Takeover {
  /** Asks the node at an address for peers about the Raft group with this id. */
  readonly presenceAt: (address: string, clusterId: string) => Promise<Presence>;
}

/** @throws KiwiError unless each shard of the old cluster has lost its quorum */
export async function checkSiteIsLost(
  shards: readonly LocatedShard[],
  { presenceAt }: Takeover,
): Promise<void> {
  const check = async ({ log: { source }, route }: LocatedShard) => {
    const stored =
      source.node?.membership ?? (await stateBefore(source, route.checkpoint)).snapshot?.membership;
    if (!stored) return;
    const membership = decodeMembership(stored.data);
    await checkQuorumIsLost(membership, (address) => presenceAt(address, source.clusterId));
  };
  await Promise.all(shards.map(check));
}

/**
 * A quorum without a leader is in an election, and would acknowledge writes a moment later. During
 * a membership change, either majority counts, because the change may have ended either way.
 */
export async function checkQuorumIsLost(
  { members, outgoing, leaving = [] }: Membership,
  presenceAt: (address: string) => Promise<Presence>,
): Promise<void> {
  const asked = await Promise.all(
    [...members, ...leaving].map(async ({ id, address }) => ({
      id,
      address,
      presence: await presenceAt(address),
    })),
  );
  const instead =
    'Use "kiwi switchover", which loses no write. For a drill, leave out --supersede.';
  const leader = asked.find(({ presence }) => presence === 'leader');
  if (leader !== undefined) {
    throw operationError(`The old cluster still has a leader, at ${leader.address}. ${instead}`);
  }
  const incoming = members.filter(({ role }) => role === 'voter').map(({ id }) => id);
  for (const voters of [incoming, outgoing]) {
    const present = asked.filter(
      ({ id, presence }) => voters.includes(id) && presence !== 'absent',
    );
    if (2 * present.length <= voters.length) continue;
    const unknown = present.filter(({ presence }) => presence === 'unknown');
    if (2 * (present.length - unknown.length) > voters.length) {
      throw operationError(`The old cluster still has a quorum, at ${listOf(present)}. ${instead}`);
    }
    throw operationError(
      `The old cluster may still have a quorum, because something listens at ${listOf(unknown)} ` +
        'that cannot be asked. Check the certificates in --config, or stop what listens there.',
    );
  }
}

function listOf(members: readonly { readonly address: string }[]): string {
  return members.map(({ address }) => address).join(' and ');
}

/**
 * While slots move, the shards may fit together only without their last entries. WAIT may have
 * confirmed those, so the operator must agree to lose them.
 *
 * @throws KiwiError if a directory has writes that the result would lack
 */
export async function checkNothingIsDropped(
  cluster: StoredCluster,
  shards: readonly LocatedShard[],
): Promise<void> {
  const logs = await cluster.allLogs();
  for (const log of logs.length > 1 ? logs : []) {
    const end = await ShardCut.at(log, { type: 'end' });
    if (end instanceof KiwiError) continue;
    const kept = shards.find((one) => one.log === log);
    // Shard 0 is above all epochs of a retired shard, and below those of one that it does not know.
    const { epoch } = (kept ?? (shards[0] as LocatedShard)).state;
    const isCut = end.state.epoch > epoch && end.state.slots.length > 0;
    if (!isCut && kept?.route.isShort !== true) continue;
    throw operationError(
      `Slots were moving, and the other shards fit only an earlier state of shard ${log.group.index}. ` +
        'Add --or-earlier to lose its later writes, or restore the backup instead.',
    );
  }
}
