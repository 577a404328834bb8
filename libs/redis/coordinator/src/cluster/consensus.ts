import { staysLearner } from '@kiwi/raft-core';
import type { Membership, NodeId, RaftNode } from '@kiwi/raft-core';

/**
 * The error replies while this node's disk rejects writes. Clients know the prefixes.
 * `docs/using/errors.md` lists the texts.
 */
export class Suspension {
  /** The reply to every write, which was not executed. */
  readonly writeRefusal: string;
  /** The reply to reads when other nodes may have committed entries that this node lacks. */
  readonly readRefusal: string;

  /**
   * @param error of the `suspended` notification, whose cause is the storage's error, or damage
   * @param trouble what the node cannot do
   */
  constructor(error: Error, trouble = 'write to its disk') {
    const { message } = error.cause instanceof Error ? error.cause : error;
    const cause = message.replace(/\s+/g, ' ').replace(/[.\s]+$/, '');
    this.writeRefusal =
      `MISCONF Kiwi cannot ${trouble}: ${cause}. ` +
      "Writes are refused until it can; see the server's log.";
    this.readRefusal =
      `CLUSTERDOWN This node cannot ${trouble}: ${cause}. ` +
      'Until it can, ask another node; the command was not executed';
  }
}

/**
 * What the parts of a coordinator know of its Raft node: the leader, and whether it accepts writes.
 */
export class Consensus {
  /** The id of this node. */
  readonly node: NodeId;
  /** The leader known to this node. */
  leader: NodeId | null = null;
  /** Whether there are no other members, so that batches cost no messages. */
  isAlone = true;
  /** Whether the coordinator has stopped accepting operations. */
  isStopped = false;
  /** Counts the signals of busy members that this node waits for. */
  busySignals = 0;
  #raft: RaftNode | null = null;
  #voters: { of?: Membership; ids: readonly NodeId[] } = { ids: [] };
  #unwritable: Suspension | null = null;
  #damaged: Suspension | null = null;
  readonly #isAtStandby: ((member: NodeId) => boolean) | undefined;

  /** @param isAtStandby see `CoordinatorOptions` */
  constructor(node: NodeId, isAtStandby?: (member: NodeId) => boolean) {
    this.node = node;
    this.#isAtStandby = isAtStandby;
  }

  /** Connects the Raft node, before it starts. */
  connect(raft: RaftNode): void {
    this.#raft = raft;
    raft.on('membership', ({ membership }) => (this.isAlone = membership.members.length <= 1));
    raft.on('suspended', ({ error }) => (this.#unwritable = new Suspension(error)));
    raft.on('peerBusy', () => this.busySignals++);
    raft.on('resumed', () => (this.#unwritable = null));
  }

  /** Why writes are rejected: this node's disk does not accept them, or it is frozen. Else null. */
  get suspension(): Suspension | null {
    return this.#unwritable ?? (this.isAlone ? this.#damaged : null);
  }

  /**
   * Whether the data are damaged, and no other member has them. An entry that met the damage would
   * stop the node at every start, so it logs no writes and lets no keys expire.
   */
  get isFrozen(): boolean {
    return this.isAlone && this.#damaged !== null;
  }

  /** Sets the known damage of the data on disk, or null. */
  setDamage(error: Error | null): void {
    this.#damaged = error === null ? null : new Suspension(error, 'read all of its data');
  }

  get isLeader(): boolean {
    return this.leader === this.node;
  }

  /** Whether a node is in the newest membership, which may not be committed yet. */
  hasMember(node: NodeId): boolean {
    const { members, outgoing } = this.raft.membership;
    return members.some(({ id }) => id === node) || outgoing.includes(node);
  }

  /** Whether a member belongs to the standby site. During a switchover, it may still vote. */
  isAtStandby(node: NodeId): boolean {
    return this.#isAtStandby?.(node) ?? this.isStandby(node);
  }

  /** Whether a member is a learner for good. The voters never wait for it. */
  isStandby(node: NodeId): boolean {
    const member = this.#raft?.membership.members.find(({ id }) => id === node);
    return member !== undefined && staysLearner(member) && this.#isAtStandby?.(node) !== false;
  }

  /** The voters besides this node, of both halves of a joint consensus. Each batch asks. */
  get otherVoters(): readonly NodeId[] {
    const of = this.#raft?.membership;
    if (of !== undefined && of !== this.#voters.of) {
      const voters = of.members.filter(({ role }) => role === 'voter').map(({ id }) => id);
      const ids = [...new Set([...voters, ...of.outgoing])].filter((id) => id !== this.node);
      this.#voters = { of, ids };
    }
    return this.#voters.ids;
  }

  /** @throws Error before the coordinator was started */
  get raft(): RaftNode {
    if (this.#raft === null) throw new Error('the coordinator was not started');
    return this.#raft;
  }

  /** Memory used by the newest entries of the log, in bytes. */
  get logMemoryBytes(): number {
    return this.#raft?.logMemoryBytes ?? 0;
  }
}
