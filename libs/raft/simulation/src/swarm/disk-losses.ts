import type { SeededRandom } from '@kiwi/kernel/testing';
import { decodeMembership } from '@kiwi/raft-core';
import type { Membership, NodeId } from '@kiwi/raft-core';
import type { SimulatedCluster } from '../cluster/simulated-cluster.ts';
import type { SimulatedNode, Volume } from '../node/simulated-node.ts';

export interface DiskLossPlan {
  /** Whether a majority may lose its directories, so that the cluster must stop for good. */
  readonly isReckless: boolean;
  /**
   * Whether old copies return. No peer can stop a copy whose members have all gone, so this is for
   * runs in which the members stay.
   */
  readonly rollsBack: boolean;
}

const isCopy = ({ volume }: SimulatedNode): boolean => volume.isCopy === true;

/** Empties directories, mounts former ones again, and brings back old copies. */
export class DiskLosses {
  readonly #cluster: SimulatedCluster;
  readonly #plan: DiskLossPlan;
  readonly #random: SeededRandom;
  readonly #founders: readonly NodeId[];
  readonly #unmounted = new Map<NodeId, Volume>();
  readonly #copies = new Map<NodeId, Volume>();

  constructor(cluster: SimulatedCluster, plan: DiskLossPlan, random: SeededRandom) {
    this.#cluster = cluster;
    this.#plan = plan;
    this.#random = random;
    this.#founders = cluster.nodes.map(({ id }) => id);
  }

  /** Returns whether the node has stopped, and has another volume. */
  strike(node: SimulatedNode): boolean {
    const { id, volume } = node;
    const copy = this.#copies.get(id);
    const rollsBack = this.#plan.rollsBack && this.#random.chance(0.6);
    if (rollsBack && copy?.directory !== volume.directory) {
      this.#copies.set(id, node.copyVolume());
      return false;
    }
    if (volume.isCopy || !this.#isProtected(node)) return false;
    if (!this.#plan.isReckless && !hasQuorumOfDirectories(this.#cluster, node)) return false;
    if (rollsBack && !this.#isKnownAsOld(node, copy)) return false;
    // A copy has forgotten that this directory was replaced, so the two could form a quorum.
    const mayReturn = this.#random.chance(0.3) && !this.#cluster.nodes.some(isCopy);
    const former = mayReturn ? this.#unmounted.get(id) : undefined;
    this.#cluster.replaceVolume(id, rollsBack ? copy : former);
    this.#copies.delete(id);
    if (rollsBack) this.#unmounted.delete(id);
    else this.#unmounted.set(id, volume);
    return true;
  }

  /** Whether raft-core promises to survive the loss. */
  #isProtected(node: SimulatedNode): boolean {
    const { nodes, checker } = this.#cluster;
    const others = nodes.filter((other) => other !== node);
    const isAware = (one: SimulatedNode) => (durableMemberships(one)[0] ?? {}).directories;
    const hasLog = ({ disk, volume }: SimulatedNode) =>
      disk.durableLog.lastIndex > 0 && !volume.isCopy;
    const isNew = checker.leaderCount === 0 && !nodes.some(hasLog);
    if (isNew) return this.#founders.length > 1;
    const beginsAware = nodes.some(({ disk }) => {
      const first = disk.durableLog.entry(1);
      return first?.kind === 'membership';
    });
    if (!beginsAware && !nodes.every(isAware)) return false;
    return others.some((one) => this.#founders.includes(one.id) && hasLog(one));
  }

  /** Whether every other node has stored that this directory went beyond the copy. */
  #isKnownAsOld(node: SimulatedNode, copy: Volume | undefined): boolean {
    const { lastIndex = Infinity } = copy?.disk.durableLog ?? {};
    const knows = ({ directories }: Membership) =>
      directories?.records.some(
        (one) => one.directory === copy?.directory && one.heldIndex > lastIndex,
      );
    return this.#cluster.nodes.every((other) => {
      const memberships = durableMemberships(other);
      const isSure = memberships.length > 0 && memberships.every(knows);
      return other === node || (isSure && !other.volume.isCopy);
    });
  }
}

/**
 * Whether every membership that may come into force has a quorum of its recorded directories. Only
 * then must the cluster recover.
 *
 * @param lost a node to leave out
 */
export function hasQuorumOfDirectories(cluster: SimulatedCluster, lost?: SimulatedNode): boolean {
  const intact = cluster.nodes.filter((node) => node !== lost && !node.volume.isCopy);
  const stored = cluster.nodes.flatMap(({ disk }) => disk.log.memberships);
  const committed = cluster.checker.memberships.lastCommitted;
  const later = stored.filter(({ index }) => index > (committed?.index ?? 0));
  return [...(committed ? [committed] : []), ...later].every(({ data }) => {
    const { members, outgoing, directories } = decodeMembership(data);
    const counts = (id: NodeId) => {
      const recorded = directories?.records.find(({ member }) => member === id)?.directory;
      return intact.some((node) => node.id === id && node.volume.directory === recorded);
    };
    const voters = members.filter(({ role }) => role === 'voter').map(({ id }) => id);
    const hasQuorum = (ids: readonly NodeId[]) => 2 * ids.filter(counts).length > ids.length;
    return (
      directories === undefined || [voters, outgoing].every((ids) => !ids[0] || hasQuorum(ids))
    );
  });
}

/** The membership that a node has stored as committed, and those after it. */
function durableMemberships({ disk }: SimulatedNode): Membership[] {
  const { memberships } = disk.durableLog;
  const { commitIndex } = disk.durableHardState;
  const first = memberships.findLastIndex(({ index }) => index <= commitIndex);
  return first < 0 ? [] : memberships.slice(first).map(({ data }) => decodeMembership(data));
}
