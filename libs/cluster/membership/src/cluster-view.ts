import { parseMember } from '@kiwi/cluster-config';
import type { MemberAddress } from '@kiwi/cluster-config';
import type { Membership, RaftNode } from '@kiwi/raft-core';

/** A member according to consensus, with its address parsed. */
export interface ClusterMember extends MemberAddress {
  readonly role: 'voter' | 'learner';
}

/**
 * The members of the cluster according to consensus, in ascending order of id. The configuration
 * matters only at the first start.
 */
export class ClusterView {
  readonly self: MemberAddress;
  readonly #raft: Pick<RaftNode, 'membership' | 'on'>;
  /** The list is cached, because followers in mode `redirect` read it for every command. */
  #members: readonly ClusterMember[] = [];
  #isMember = false;
  /** Whether this node was a member and has been removed. */
  #isRemoved = false;

  constructor(raft: Pick<RaftNode, 'membership' | 'on'>, self: MemberAddress) {
    this.self = self;
    this.#raft = raft;
    this.#follow(raft.membership);
    raft.on('membership', ({ membership }) => this.#follow(membership));
  }

  /** Whether this node is a member. It must be cheap, because it is read for every command. */
  get isMember(): boolean {
    return this.#isMember;
  }

  /** Says why this node is not a member, and what to do about it. */
  get absence(): string {
    const { id } = this.self;
    return this.#isRemoved
      ? `node ${id} was removed from its cluster: stop it, or have it join again with a new cluster.node_id and an empty data directory`
      : 'this node is not a member of a cluster';
  }

  /**
   * The leader's members do not include this node, although its own log does. So it was removed
   * while it was away.
   */
  markRemoved(): void {
    this.#isMember = false;
    this.#isRemoved = true;
  }

  /** A leader contacts this node, so its log contains the current members. */
  leaderHeard(): void {
    if (!this.#isMember) this.#follow(this.#raft.membership);
  }

  /** The list is empty on a node that has not joined a cluster yet. */
  get members(): readonly ClusterMember[] {
    return this.#members;
  }

  /** Until the members first change, each node takes their addresses from its own configuration. */
  get recordsAddresses(): boolean {
    return this.#raft.membership.directories?.hasInitialAddresses === false;
  }

  find(id: string): ClusterMember | null {
    return this.#members.find((member) => String(member.id) === id) ?? null;
  }

  #follow(membership: Membership): void {
    this.#members = this.#membersOf(membership);
    this.#isMember = this.#members.some(({ id }) => id === this.self.id);
    this.#isRemoved = membership.removed?.includes(String(this.self.id)) === true;
  }

  #membersOf(membership: Membership): readonly ClusterMember[] {
    return membership.members
      .map(({ id, address, role }) => {
        const parsed = parseMember(`${id}:${address}`);
        // A standalone node with an automatically chosen port or on all interfaces has no address
        // for other nodes.
        const member =
          typeof parsed === 'string' ? { ...this.self, id: Number(id), address } : parsed;
        return { ...member, role };
      })
      .sort((a, b) => a.id - b.id);
  }
}
