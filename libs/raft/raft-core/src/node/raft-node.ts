import { copyOf, isBytes, typeName } from '../bytes.ts';
import type { RaftEvent } from '../core/events.ts';
import { RaftCore } from '../core/raft-core.ts';
import type { RaftStatus } from '../core/status.ts';
import type {
  LogIndex,
  Member,
  Membership,
  MembershipChange,
  NewMember,
  NodeId,
  RequestId,
  Role,
  Term,
} from '../core/types.ts';
import { RaftError } from '../errors.ts';
import { warn } from '../system/warning.ts';
import { abortableChange, abortableRead } from './abortable.ts';
import type { Abortable } from './abortable.ts';
import { Lifecycle } from './lifecycle.ts';
import { Listeners } from './listeners.ts';
import type { NodeNotification, NotificationOf, NotificationType } from './listeners.ts';
import { nodeSettings } from './raft-node-options.ts';
import type { NodeOptions, NodeSettings } from './raft-node-options.ts';
import type { Outcome, ReadPoint } from './requests.ts';
import { Successor } from './successor.ts';
import { malformedChange } from './malformed-change.ts';
import { StateGate } from './state-gate.ts';

export interface NodeStatus extends RaftStatus {
  /**
   * Why the node currently does not take part: a storage write failed. It resumes automatically.
   * Null if it takes part.
   */
  readonly suspended: Error | null;
  /** Why the node failed permanently, or null. */
  readonly failed: Error | null;
}

/** How often `waitForLeader` looks, so that the steps of the core need not. */
const leaderPollMs = 5;

/**
 * A member of a Raft cluster: drives a {@link RaftCore} with a storage, a transport, a state
 * machine, a clock and randomness. `new RaftNode<Result>(…)` types the results of proposals.
 *
 * @example
 * const network = new MemoryNetwork();
 * const storage = new MemoryLogStorage();
 * const transport = network.transport('a');
 * const node = new RaftNode({ id: 'a', members, stateMachine, storage, transport });
 * await node.start();
 */
export class RaftNode<Result = unknown> {
  readonly #settings: NodeSettings;
  readonly #listeners: Listeners;
  readonly #life: Lifecycle;
  readonly #successor: Successor;
  readonly #gate = new StateGate();
  #lastWarning = '';

  /** Validates the options without starting anything. @throws RaftError `RAFT_INVALID_CONFIG` */
  constructor(options: NodeOptions<NoInfer<Result>>) {
    this.#settings = nodeSettings(options);
    this.#listeners = new Listeners(this.#settings.clock);
    this.listensTo = this.listensTo.bind(this);
    this.#successor = new Successor(this.#settings);
    this.#life = new Lifecycle(this.#settings, {
      gate: this.#gate,
      warn: (text) => this.#warn(text),
      notify: (notification) => this.#notify(notification),
      leadsSlowly: () => this.#seekRelief(),
    });
  }

  /**
   * Opens the storage, continues from its content, and joins the cluster. Does not wait for a
   * leader: see {@link waitForLeader}.
   */
  start(): Promise<void> {
    return this.#life.start();
  }

  /**
   * Resolves with the id of the leader, as soon as this node knows one that has committed an entry
   * of its term. That leader serves reads, proposals and changes of the members.
   *
   * @throws RaftError `RAFT_STOPPED` or `RAFT_FAILED`; the reason of `signal` when that aborts
   */
  async waitForLeader({ signal }: Abortable = {}): Promise<NodeId> {
    for (;;) {
      signal?.throwIfAborted();
      if (this.#life.phase === 'new' || this.#life.phase === 'stopped')
        throw this.#life.notRunning();
      const core = this.#life.activeDriver?.core;
      if (core?.leader != null && core.termAt(core.commitIndex) === core.term) return core.leader;
      await new Promise<void>((resolve) => this.#settings.clock.schedule(leaderPollMs, resolve));
    }
  }

  /** The size of the largest entry that the transport carries. */
  get entryBytesMax(): number {
    return this.#settings.entryBytesMax;
  }

  /**
   * Proposes a copy of `data` and resolves with its outcome. Never rejects. If `signal` aborts, the
   * outcome is `indeterminate`. Without a signal, there is no time limit: the proposal of a
   * deposed, isolated leader is settled when this node receives the new leader's entries.
   */
  propose(data: Uint8Array, { signal }: Abortable = {}): Promise<Outcome<Result>> {
    const reason = this.#objectionTo(data);
    if (reason !== null) return Promise.resolve({ type: 'rejected', reason, isPermanent: true });
    const driver = this.#life.activeDriver;
    if (driver === null) {
      return Promise.resolve({ type: 'rejected', reason: this.#life.notRunning().message });
    }
    if (signal?.aborted === true) {
      return Promise.resolve({ type: 'rejected', reason: 'aborted before it was proposed' });
    }
    return driver.requests.propose(copyOf(data), signal) as Promise<Outcome<Result>>;
  }

  /**
   * Appends entries, all or none, if this node leads, without tracking their outcome. For callers
   * that recognise their entries when they are applied. When the disk is idle, the write starts
   * within this call. The bytes are not copied, and belong to the log from now on.
   *
   * @throws RaftError `RAFT_REJECTED` if an entry is no `Uint8Array`, or is too large
   */
  offer(data: readonly Uint8Array[]): 'accepted' | 'notLeader' | 'overloaded' {
    for (const entry of data) {
      const reason = this.#objectionTo(entry);
      if (reason !== null) throw new RaftError('RAFT_REJECTED', reason);
    }
    const driver = this.#life.activeDriver;
    if (driver?.core.role !== 'leader' || data.length === 0) return 'notLeader';
    return driver.requests.offer(data);
  }

  /**
   * Reports that another node has forwarded a request of its own client to this one, and answers it
   * once its entry is applied there. While this node leads, it sends that node entries immediately
   * for a while. Call it before the entry is offered. Does nothing without the option
   * `trailingPeers` or `followerCommit`.
   */
  peerAwaits(peer: NodeId): void {
    const { trailingPeers, followerCommit } = this.#settings.config;
    if (!trailingPeers && followerCommit !== true) return;
    this.#life.activeDriver?.step({ type: 'peerAwaits', peer });
  }

  /**
   * Resolves with a point at which a read of this node's state machine is linearizable, once this
   * point is applied here. A suspended node that is the only voter answers with the stamp 0,
   * provided that it has applied all entries that may have been acknowledged.
   *
   * @throws RaftError `RAFT_NOT_LEADER`, `RAFT_OVERLOADED`, `RAFT_STOPPED` or `RAFT_FAILED`; the
   *   reason of `signal` when that aborts first
   */
  readIndex({ signal }: Abortable = {}): Promise<ReadPoint> {
    return abortableRead(() => this.#readIndex(), signal);
  }

  #readIndex(): Promise<ReadPoint> {
    const driver = this.#life.activeDriver;
    if (driver !== null) return driver.requests.readIndex();
    if (!this.#life.isSuspendedWithCurrentState || !this.#isOnlyVoter)
      return Promise.reject(this.#life.notRunning());
    return Promise.resolve({ index: this.#life.driver?.stateIndex ?? 0, stamp: 0 });
  }

  /**
   * Runs `query` on the state machine. By default the read is `linearizable`: everything
   * acknowledged before this call is applied here first. A `local` read runs immediately on the
   * current state of this node, which may be arbitrarily old. Errors as for {@link readIndex}; a
   * local read only fails if `signal` aborts, or an asynchronous state machine has failed.
   *
   * The query starts between two calls of an asynchronous `apply`. It runs again if a snapshot has
   * replaced a state on disk before its promise settled.
   */
  async read<T>(
    query: () => T,
    options: { readonly consistency?: 'linearizable' | 'local' } & Abortable = {},
  ): Promise<T> {
    const { consistency, signal } = options;
    if (consistency !== 'local') await abortableRead(() => this.#readIndex(), signal);
    else signal?.throwIfAborted();
    return abortableRead(() => this.#gate.query(query), this.#gate.isClosed ? signal : undefined);
  }

  /**
   * Transfers leadership to `target`, or to the most up-to-date voter. Resolves when this node no
   * longer leads.
   *
   * @throws RaftError `RAFT_NOT_LEADER`, `RAFT_REJECTED`, `RAFT_STOPPED` or `RAFT_FAILED`;
   *   `RAFT_INDETERMINATE` when `signal` aborts first
   */
  transferLeadership(target?: NodeId, { signal }: Abortable = {}): Promise<void> {
    const { status } = this;
    const isOther = status.role === 'leader' && target !== undefined && target !== status.id;
    const objection = isOther ? this.#successor.objectionTo(target, status) : null;
    if (objection !== null)
      return Promise.reject(new RaftError('RAFT_REJECTED', objection, { isRetryable: true }));
    const chosen = target ?? this.#successor.fittest(status);
    return this.#do((id) => ({ type: 'transferLeadership', id, target: chosen }), signal);
  }

  /**
   * Changes the members in one joint step. Resolves when the new configuration alone is in force
   * and committed. Only the leader can do it, one change at a time. A new leader must first commit
   * an entry of its own, which takes a moment.
   *
   * @throws RaftError `RAFT_NOT_LEADER`; `RAFT_REJECTED`: nothing was changed, and the message says
   *   why; `RAFT_INDETERMINATE`: leadership was lost midway or `signal` aborted, so check
   *   `membership` later; `RAFT_STOPPED` or `RAFT_FAILED`: the same, if the change had started.
   */
  changeMembership(change: MembershipChange, { signal }: Abortable = {}): Promise<void> {
    const fault = malformedChange(change);
    if (fault !== null) return Promise.reject(new RaftError('RAFT_REJECTED', fault));
    return this.#do((id) => ({ type: 'changeMembership', id, change }), signal);
  }

  /**
   * Adds a learner, which receives the log but has no vote. With `promoteWhenCaughtUp`, the leader
   * makes it a voter automatically once it has nearly the whole log. Resolves when the addition is
   * committed. Errors as for {@link changeMembership}.
   */
  addLearner(
    { id, address, directoryId }: NewMember,
    options: { readonly promoteWhenCaughtUp?: boolean } & Abortable = {},
  ): Promise<void> {
    const promoteWhenCaughtUp = options.promoteWhenCaughtUp ?? false;
    const learner = { id, address, promoteWhenCaughtUp, ...(directoryId && { directoryId }) };
    return this.changeMembership({ addLearners: [learner] }, options);
  }

  /** Makes a learner a voter. Errors as for {@link changeMembership}. */
  promote(id: NodeId, options: Abortable = {}): Promise<void> {
    return this.changeMembership({ promote: [id] }, options);
  }

  /**
   * Removes a member. The leader can remove itself, and leads until the change is committed. For a
   * shorter pause, transfer leadership first and ask the next leader. Errors as for {@link
   * changeMembership}.
   */
  remove(id: NodeId, options: Abortable = {}): Promise<void> {
    return this.changeMembership({ remove: [id] }, options);
  }

  /**
   * Creates a snapshot of everything applied here and compacts the log. Resolves with its index
   * when it is durable, or immediately when nothing has changed. Needs the option `snapshots`.
   *
   * @param options.evenIfCurrent create one even if nothing has changed, because the store has
   *   found the newest one to be damaged
   *
   * @throws RaftError `RAFT_REJECTED`, `RAFT_STOPPED` or `RAFT_FAILED`, and errors of the store
   */
  snapshot({ evenIfCurrent = false } = {}): Promise<LogIndex> {
    const driver = this.#life.activeDriver;
    if (driver === null) return Promise.reject(this.#life.notRunning());
    if (driver.snapshots !== null) return driver.snapshots.save(evenIfCurrent);
    const text = 'this node has no snapshot store (option snapshots)';
    return Promise.reject(new RaftError('RAFT_REJECTED', text));
  }

  get role(): Role {
    return this.#life.driver?.core.role ?? 'follower';
  }
  get term(): Term {
    return this.#life.driver?.core.term ?? 0;
  }
  /** The leader of the current term, if this node knows it. */
  get leader(): NodeId | null {
    return this.#life.driver?.core.leader ?? null;
  }

  /**
   * Memory used by the newest log entries, in bytes: at most about `limits.memoryBytesMax`, plus
   * entries that are not durable yet.
   */
  get logMemoryBytes(): number {
    return this.#life.driver?.core.logMemoryBytes ?? 0;
  }

  /** The members in force here; see the `membership` notification for changes. */
  get membership(): Membership {
    const { members } = this.#settings;
    return this.#life.driver?.core.membership ?? { members, outgoing: [] };
  }

  /**
   * Whether messages of this node count here. While this node follows a leader, only those of
   * members do. Applications can ask before they accept a connection or a message of their own.
   */
  listensTo(peer: NodeId): boolean {
    return this.#life.driver?.guard.listensTo(peer) ?? true;
  }

  /**
   * The term of the entry at `index`, or null when the log does not contain it. Two logs with the
   * same term at an index are equal up to there.
   */
  termAt(index: LogIndex): Term | null {
    return this.#life.driver?.core.termAt(index) ?? null;
  }

  /**
   * A summary of the node's state. It creates new objects, so use `role`, `term` and `leader` on
   * hot paths.
   */
  get status(): NodeStatus {
    const core = this.#life.driver?.core ?? this.#blankCore();
    // The core's status is a new object, and copying it would cost more than making it.
    return Object.assign(core.status, {
      suspended: this.#life.suspension,
      failed: this.#life.failure,
    });
  }

  /**
   * Adds a listener. Returns a function that removes it. Listeners are called during a step and
   * must be quick.
   */
  on<T extends NotificationType>(
    type: T,
    listener: (notification: NotificationOf<T>) => void,
  ): () => void {
    return this.#listeners.add(type, listener);
  }

  /**
   * Stops without notifying the peers, which see their connections close, and closes the storage.
   * May be called twice.
   */
  stop(): Promise<void> {
    return this.#life.stop();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** A transfer that fails leaves this node the leader, so it is tried again. */
  #seekRelief(): void {
    const target = this.#successor.relief(this.status, this.#settings.clock.now());
    if (target !== null) this.transferLeadership(target).catch(() => undefined);
  }

  #blankCore(): RaftCore {
    const { members, config } = this.#settings;
    const hardState = { term: 0, votedFor: null, commitIndex: 0 };
    const log = { firstIndex: 1, lastIndex: 0, compactedTerm: 0, terms: [], memberships: [] };
    const membership = { members, outgoing: [] };
    return RaftCore.restore(config, { hardState, ...log, membership }, { next: () => 0 });
  }

  #notify(notification: NodeNotification): void {
    const { type } = notification;
    if ((type === 'failed' || type === 'snapshotFailed') && !this.#listeners.has(type)) {
      this.#warn(`${type}: ${notification.error.message}`);
    }
    this.#listeners.notify(notification);
  }

  #warn(text: string): void {
    if (text !== this.#lastWarning) warn(this.#settings.options.id, text);
    this.#lastWarning = text;
  }

  /** Why these data must not become an entry, or null. */
  #objectionTo(data: unknown): string | null {
    if (!isBytes(data)) return `an entry must have the type Uint8Array, not ${typeName(data)}`;
    if (data.byteLength <= this.entryBytesMax) return null;
    const excess = `exceeds the transport's messageBytesMax of ${this.entryBytesMax}`;
    const isAlone = this.#isOnlyVoter && this.membership.members.length === 1;
    if (!isAlone) return `an entry of ${data.byteLength} bytes ${excess}`;
    this.#warn(`an entry ${excess}, so no member can join until a snapshot has replaced it`);
    return null;
  }

  /** Sends a request that is answered with `done`. */
  #do(event: (id: RequestId) => RaftEvent, signal: AbortSignal | undefined): Promise<void> {
    const driver = this.#life.activeDriver;
    if (driver === null) return Promise.reject(this.#life.notRunning());
    return abortableChange(() => driver.requests.do(event), signal);
  }

  get #isOnlyVoter(): boolean {
    const { members, outgoing } = this.membership;
    const { id } = this.#settings.options;
    const isOther = (member: Member) => member.role === 'voter' && member.id !== id;
    const isVoter = members.some((member) => member.role === 'voter' && member.id === id);
    return isVoter && !members.some(isOther) && outgoing.length === 0;
  }
}
