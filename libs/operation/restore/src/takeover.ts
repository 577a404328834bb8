import { KiwiError, operationError } from '@kiwi/kernel';
import { decodeMembership } from '@kiwi/raft-core';
import type { LocatedShard } from './consistent-cut.ts';
import { stateBefore } from './restore-source.ts';
import { ShardCut } from './shard-cut.ts';
import type { StoredCluster } from './stored-cluster.ts';

/** Makes the new cluster the successor of the old one, whose members then stop for good. */
export interface Takeover {
  /** Whether the node at an address for peers leads the Raft group with this id. */
  readonly isLeaderAt: (address: string, clusterId: string) => Promise<boolean>;
}

/** @throws KiwiError while a leader of the old cluster answers */
export async function checkSiteIsLost(
  shards: readonly LocatedShard[],
  { isLeaderAt }: Takeover,
): Promise<void> {
  const check = async ({ log: { source }, route }: LocatedShard) => {
    const stored =
      source.node?.membership ?? (await stateBefore(source, route.checkpoint)).snapshot?.membership;
    const { members = [] } = stored ? decodeMembership(stored.data) : {};
    const leading = await Promise.all(
      members.map((it) => isLeaderAt(it.address, source.clusterId)),
    );
    const leader = members[leading.indexOf(true)];
    if (leader === undefined) return;
    throw operationError(
      `The old cluster still has a leader, at ${leader.address}. Use "kiwi switchover", which ` +
        'loses no write. For a drill, leave out --supersede.',
    );
  };
  await Promise.all(shards.map(check));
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
