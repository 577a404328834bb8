import { violated } from '../check/violation-error.ts';
import type { SimulatedNode } from '../node/simulated-node.ts';

/** The nodes that are members according to the running leader; all nodes if there is no leader. */
export function membersAmong(
  nodes: readonly SimulatedNode[],
  leader: SimulatedNode | null,
): readonly SimulatedNode[] {
  const membership = leader?.membership;
  if (!membership) return nodes;
  const ids = new Set([...membership.members.map(({ id }) => id), ...membership.outgoing]);
  return nodes.filter(({ id }) => ids.has(id));
}

/**
 * Whether the cluster has settled. All running members must follow the leader, have equal logs,
 * have applied them completely and owe no answers. No membership change may be in progress or due.
 */
export function isSettled(nodes: readonly SimulatedNode[], leader: SimulatedNode | null): boolean {
  if (leader?.membership == null) return false;
  const { members, outgoing, directories } = leader.membership;
  if (outgoing.length > 0 || members.some(({ promote }) => promote === true)) return false;
  // A voter in a new directory catches up first, and is demoted only then.
  const isReplaced = ({ id, running, volume }: SimulatedNode) =>
    running &&
    directories?.records.some((one) => one.member === id && one.directory !== volume.directory);
  if (nodes.some(isReplaced)) return false;
  if (!members.some(({ id, role }) => id === leader.id && role === 'voter')) return false;
  return membersAmong(nodes, leader).every(
    (node) =>
      !node.running ||
      (node.leader === leader.id &&
        node.term === leader.term &&
        node.lastIndex === leader.lastIndex &&
        node.disk.durableLog.lastIndex === leader.lastIndex &&
        node.disk.durableLog.lastTerm === leader.disk.log.lastTerm &&
        node.commitIndex === leader.lastIndex &&
        node.appliedIndex === leader.lastIndex &&
        node.snapshotsIdle &&
        node.openRequests.length === 0),
  );
}

/** Checks that equal logs led to equal states. */
export function demandEqualStates(nodes: readonly SimulatedNode[]): void {
  const digests = new Set(nodes.map((node) => node.stateMachine?.digest?.() ?? ''));
  if (digests.size > 1) violated('state-machine-safety', 'equal logs, different states');
}

/** Describes the state of each node, for the text of a violation. */
export function describeNodes(nodes: readonly SimulatedNode[]): string {
  const picture = nodes.map(
    (node) =>
      `${node.id} ${node.running ? node.role : 'down'} t${node.term} last=${node.lastIndex}` +
      ` commit=${node.commitIndex} applied=${node.appliedIndex} open=${node.openRequests.length}` +
      (node.snapshotsIdle ? '' : ' snapshots in progress'),
  );
  return picture.join('; ');
}
