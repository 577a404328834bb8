import type { MemberAddress } from '../member-address.ts';
import type { MergedSettings } from './merged-settings.ts';

const path = 'cluster.node_id';

/** Reads a file that all members share, and that so has no id, as that of a member whom it fits. */
export function assumeNodeId(merged: MergedSettings, members: readonly MemberAddress[]): void {
  if (merged.origin(path).kind !== 'default') return;
  const raftPort = merged.integer('server.raft_port');
  const member = members.find(({ port }) => port === raftPort) ?? members[0];
  const value = member?.id ?? merged.integer(path);
  merged.override({ path, value, origin: { kind: 'member', label: 'any member' } });
}
