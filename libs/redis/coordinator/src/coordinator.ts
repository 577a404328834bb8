import type { DataCommand } from '@kiwi/commands';
import { hook } from '@kiwi/kernel';
import type { MemoryGuard } from '@kiwi/memory';
import type { NodeId, RaftNode } from '@kiwi/raft-core';
import { effectsFrame, fullFrame } from '@kiwi/state-machine';
import type { Applier, EncodedFrame, RewindableReply, StateView } from '@kiwi/state-machine';
import type { Clocks } from './clock/clocks.ts';
import type { Suspension } from './cluster/consensus.ts';
import type { LogFeatures } from './cluster/log-features.ts';
import type { ReplicationProgress } from './cluster/replication-progress.ts';
import type { Standbys } from './cluster/standbys.ts';
import type { StateComparison } from './comparison/state-comparison.ts';
import type { FlowControl } from './disk/flow-control.ts';
import type { ExpiryCleanup } from './duties/expiry-cleanup.ts';
import { Housekeeping } from './housekeeping.ts';
import { leaderChanged, peerConnected } from './leader-changes.ts';
import type { CoordinatorClient } from './operations/client.ts';
import { Operation } from './operations/operation.ts';
import type { LocalAction } from './operations/operation.ts';
import { OwnBatches } from './own-batches.ts';
import { peerMessageHandler } from './peer-messages.ts';
import type { CoordinatorOptions } from './coordinator-options.ts';
import { partsOf } from './coordinator-components.ts';
import type { CoordinatorComponents } from './coordinator-components.ts';
import type { CoordinatorStatistics } from './coordinator-statistics.ts';
import type { LongScripts } from './scripts/long-scripts.ts';
import type { ScriptsInFlight } from './scripts/scripts-in-flight.ts';
import type { SubscriberLogging } from './scripts/subscriber-logging.ts';
import type { Fences } from './submitting/fences.ts';
import type { FollowedLog } from './submitting/followed-log.ts';
import { largeFrameBytesMin } from './submitting/large-commands.ts';
import type { Transaction } from './submitting/transactions.ts';
import type { BlockedOperations } from './blocking/blocked-operations.ts';
import type { HandOvers } from './blocking/hand-overs.ts';
import { replyLost } from './blocking/time-outs.ts';

/**
 * Receives the operations of all connections of this node. It groups those that arrive within one
 * turn of the event loop into batches, submits the batches to the log through the leader, and
 * answers the operations when they are applied here (docs/internals/architecture.md).
 */
export class Coordinator {
  /** A snapshot has taken the place of entries that this node has not applied. */
  readonly onStateReplaced = hook();
  /** The leader known to this node has changed. The same one may return in a later term. */
  readonly onLeader = hook<NodeId | null>();
  readonly node: number;
  readonly incarnation: number;
  readonly stateMachine: StateView;
  /** The same state machine for Raft and the checkpoints, which alone may change it. */
  readonly applier: Applier;
  readonly statistics: CoordinatorStatistics;
  /** Tells on how many other nodes the log is durable. */
  readonly progress: ReplicationProgress;
  readonly standbys: Standbys;
  /** The features that log entries may use, because all members support them. */
  readonly logFeatures: LogFeatures;
  /** Compares the clocks of this node, of the other members and of the log. */
  readonly clocks: Clocks;
  /** Compares the state of this node with that of the other members. */
  readonly comparison: StateComparison;
  /** The waiting commands of this node's clients. */
  readonly waiting: BlockedOperations;
  /** Settles what those commands have taken. */
  readonly handOvers: HandOvers;
  /** Takes the data of a Redis that the cluster follows into the log. */
  readonly followed: FollowedLog;
  /** Stops the forwarded writes that their clients have given up. */
  readonly fences: Fences;
  /** Measures and limits the memory in use. */
  readonly memory: MemoryGuard;
  /** Has the log delete expired data, and knows what is left of them. */
  readonly expiry: ExpiryCleanup;
  /** Keeps writes to the pace of the members' disks. */
  readonly flow: FlowControl;
  readonly longScripts: LongScripts;
  /** Takes the counts of subscribers into the log, for scripts. */
  readonly subscribers: SubscriberLogging;
  readonly scriptsInFlight: ScriptsInFlight;
  readonly #components: CoordinatorComponents;
  readonly #housekeeping: Housekeeping;
  readonly #ownBatches: OwnBatches;
  /** The applied index at the last check of memory. */
  #checkedIndex = 0;

  constructor(options: CoordinatorOptions) {
    this.node = options.node;
    this.incarnation = options.incarnation;
    this.#ownBatches = new OwnBatches(options, () => this.#components);
    const components = partsOf(options, {
      local: this.#ownBatches,
      endOfTurn: () => this.#endOfTurn(),
      write: (command, { client, args, db }, frame) =>
        this.write(client, command, args, db, frame, 0, frame.length),
    });
    this.#components = components;
    this.#housekeeping = new Housekeeping(components);
    this.stateMachine = components.stateMachine;
    this.applier = components.applier;
    this.statistics = components.statistics;
    this.progress = components.progress;
    this.standbys = components.standbys;
    this.logFeatures = components.logFeatures;
    this.clocks = components.clocks;
    this.comparison = components.comparison;
    this.waiting = components.waitingCommands.blocked;
    this.handOvers = components.handOvers;
    this.followed = components.followed;
    this.fences = components.fences;
    this.memory = components.memory;
    this.expiry = components.expiry;
    this.flow = components.flow;
    this.longScripts = components.longScripts;
    this.subscribers = components.subscribers;
    this.scriptsInFlight = components.scriptsInFlight;
    options.peers.onMessage(peerMessageHandler(components));
    options.peers.onConnected((peer) => peerConnected(components, peer));
  }

  /** Memory used by the newest entries of the log, in bytes. */
  get logMemoryBytes(): number {
    return this.#components.consensus.logMemoryBytes;
  }

  /**
   * Connects the coordinator to the Raft node that drives its state machine. Call it before
   * `raft.start()`.
   */
  start(raft: RaftNode): void {
    this.#components.consensus.connect(raft);
    raft.on('leader', ({ leader }) => {
      leaderChanged(this.#components, leader);
      this.onLeader.emit(leader);
    });
    raft.on('membership', () => this.wake());
    this.#housekeeping.start();
    this.comparison.start();
  }

  /** Call it for any input of a client, which may take memory without causing an operation. */
  wake(): void {
    this.#housekeeping.wake();
  }

  /**
   * Adds a listener for when this node no longer knows a leader. From then on, others may make
   * changes that this node does not learn of.
   */
  onLeaderLost(listener: () => void): void {
    this.onLeader((leader) => {
      if (leader === null) listener();
    });
  }

  /** A leader logs the features that members hold, if all of them support those. */
  finalizeUpgrade(): void {
    this.#components.enabling.refresh(true);
  }

  /**
   * Waits up to `timeoutMs` until everything submitted is answered. Then it accepts nothing more,
   * and cancels all its timers.
   */
  async stop(timeoutMs: number): Promise<void> {
    const { clock, outerClock, consensus } = this.#components;
    const deadline = clock.now() + timeoutMs;
    while (!this.#isIdle && clock.now() < deadline) {
      await new Promise<void>((resolve) => outerClock.schedule(5, resolve));
    }
    consensus.isStopped = true;
    this.#housekeeping.stop();
    clock.stop();
  }

  /** The leader known to this node. */
  get leader(): NodeId | null {
    return this.#components.consensus.leader;
  }

  get isLeader(): boolean {
    return this.#components.consensus.isLeader;
  }

  /** The client whose operation is currently running. */
  get running(): CoordinatorClient | null {
    return this.#components.runner.running;
  }

  /** The last entry that has run here. A pipelined command may ask from within that entry. */
  get executedIndex(): number {
    return Math.max(this.stateMachine.appliedIndex, this.stateMachine.executor.position.index);
  }

  /** Whether everything applied here is also durable on this node's own disk. */
  get isAppliedDurable(): boolean {
    return this.#components.consensus.raft.status.persistedIndex >= this.executedIndex;
  }

  /** The clock for read indexes that this node confirms as leader, in Unix ms. */
  readStamp(): number {
    return this.#components.consensus.isFrozen ? 0 : this.clocks.members.now();
  }

  /** Sets the known damage of the data on disk, or null. A node without peers then only reads. */
  setDamage(error: Error | null): void {
    this.#components.consensus.setDamage(error);
  }

  /**
   * While this is true, connections should stop reading. They check it again in `settled` and
   * later.
   */
  get overloaded(): boolean {
    const { writes, limits } = this.#components;
    return this.memory.isOverloaded || writes.unsentBytes > limits.unsentBytesMax;
  }

  /** Whether this node knows a leader, and yet its writes have stood still for seconds. */
  get areWritesStuck(): boolean {
    return this.#components.timeOuts.timeoutPolicy.areWritesStuck;
  }

  get requestTimeoutMs(): number {
    return this.#components.limits.requestTimeoutMs;
  }

  /**
   * Whether this node has had no leader for the time-out of a request. The other members may go on
   * without it, so nobody should wait here for news.
   */
  get isStranded(): boolean {
    return this.#components.timeOuts.isStranded;
  }

  /** Why writes are rejected: this node's disk does not accept them. Null when it does. */
  get suspension(): Suspension | null {
    return this.#components.consensus.suspension;
  }

  /**
   * The error for new commands of a client while a script runs for long, or null. The client that
   * called the script waits for it.
   */
  busyErrorFor(client: CoordinatorClient): string | null {
    return this.#ownBatches.client === client ? null : this.longScripts.busyError;
  }

  /**
   * Submits a logged command. Its RESP frame is `frame[start, end)`; these bytes must not change
   * afterwards.
   */
  write(
    client: CoordinatorClient,
    command: DataCommand,
    args: readonly string[],
    db: number,
    frame: Buffer,
    start: number,
    end: number,
  ): void {
    const { consensus, largeCommands, log, openBatches, transactions } = this.#components;
    if (consensus.suspension !== null) {
      log.refuse(client, consensus.suspension.writeRefusal);
      return;
    }
    if (command.runsScript === true || end - start >= largeFrameBytesMin) {
      const before = command.runsScript === true ? transactions.orderOfMessages(client, db) : [];
      if (command.runsScript === true && this.memory.refusal !== null)
        before.push(fullFrame.of({}, db));
      if (before.length > 0 || end - start >= largeFrameBytesMin) {
        const step = { command, args, db, frame: frame.subarray(start, end) };
        return largeCommands.submit(client, [...before, step]);
      }
    }
    const operation = new Operation('write', client, command, args, db, null);
    if (start === 0 && end === frame.length) operation.frame = frame;
    openBatches.addLogged(operation).add(db, frame, start, end);
  }

  /** Submits a transaction. It is logged unless it only reads and has no watched keys. */
  transaction(client: CoordinatorClient, transaction: Transaction): void {
    this.#components.transactions.submit(client, transaction);
  }

  /**
   * Submits a logged command that may wait. It is answered when it finds something, or by
   * `unblock`.
   */
  blocking(
    client: CoordinatorClient,
    command: DataCommand,
    args: readonly string[],
    db: number,
    frame: Buffer,
  ): void {
    this.#components.waitingCommands.submit(client, command, args, db, frame);
  }

  /**
   * Ends the wait of another client of this node with the reply that `ending` writes. `client` gets
   * 1, or 0 when the other client does not wait.
   */
  unblockFor(
    client: CoordinatorClient,
    blocked: CoordinatorClient,
    ending: (reply: RewindableReply) => void,
  ): void {
    this.#components.waitingCommands.unblockFor(client, blocked, ending);
  }

  /**
   * Ends a client's wait with the reply that `ending` writes. Returns false when the client does
   * not wait.
   */
  unblock(client: CoordinatorClient, ending: (reply: RewindableReply) => void): boolean {
    return this.waiting.unblock(client, ending);
  }

  /**
   * Returns a number for the keys that a connection watches until its next EXEC or UNWATCH; see
   * `Watches`.
   */
  nextWatcher(): number {
    return this.#components.transactions.nextWatcher();
  }

  /** Submits WATCH. Changes of these keys count from its position in the log on. */
  watch(client: CoordinatorClient, watcher: number, db: number, keys: readonly string[]): void {
    this.#components.transactions.watch(client, watcher, db, keys);
  }

  /** Removes all watched keys of a watcher eventually. There is no reply. */
  unwatch(watcher: number): void {
    this.#components.transactions.unwatch(watcher);
  }

  /**
   * Submits a command that only reads. It waits for earlier writes of the same client in flight;
   * otherwise it gets a read index.
   */
  read(client: CoordinatorClient, command: DataCommand, args: readonly string[], db: number): void {
    this.#components.openBatches.addUnlogged(
      new Operation('read', client, command, args, db, null),
    );
  }

  /**
   * As {@link read}, but answers at once from this node's state, if the connection has nothing in
   * flight and the state is known to be at most `maxAgeMs` old. Do not call it inside `apply`.
   */
  readRecent(
    client: CoordinatorClient,
    command: DataCommand,
    args: readonly string[],
    db: number,
    maxAgeMs: number,
  ): void {
    const operation = new Operation('read', client, command, args, db, null);
    if (client.pending === 0 && this.#components.reads.answerNow(operation, maxAgeMs)) return;
    this.#components.openBatches.addUnlogged(operation);
  }

  /** Submits an operation that accesses no data but must be answered in order. */
  local(client: CoordinatorClient, action: LocalAction): void {
    this.#components.openBatches.addUnlogged(new Operation('local', client, null, [], 0, action));
  }

  /** Lets a client's deferred reads go on, unless they wait for the disk. */
  takePostponed(client: CoordinatorClient): void {
    this.#components.reads.postponed.resume(client);
  }

  /**
   * Begins the stream of effects with this id, or prolongs the present one. Resolves when the entry
   * is applied here.
   */
  prolongEffects(id: string, durationMs: number): Promise<void> {
    return this.#components.log.commitOwn(effectsFrame.of({ id, durationMs }));
  }

  /**
   * Logs frames of this node in one entry. Resolves when that is applied here, and rejects when it
   * did not get into the log, or that is unknown. It waits for as long as there is no leader.
   */
  commit(...frames: readonly EncodedFrame[]): Promise<void> {
    return this.#components.log.commitOwn(...frames);
  }

  /** Works like `commit` for a client, who gets the reply that `write` writes afterwards. */
  commitFor(client: CoordinatorClient, frame: EncodedFrame, write: LocalAction): void {
    this.#components.log.submit(client, [frame, { action: write }], { onlyReads: true });
  }

  /** The same for a frame that the client must take for a write, if its outcome is unknown. */
  changeFor(client: CoordinatorClient, frame: EncodedFrame, write: LocalAction): void {
    this.#components.log.submit(client, [frame, { action: write }]);
  }

  /**
   * Call it outside `apply` after a snapshot has replaced the state. Batches of this node that the
   * snapshot contains were executed elsewhere. The others are sent again.
   */
  stateReplaced(): void {
    const { timeOuts, waitingCommands, writes } = this.#components;
    const skipped = this.fences.stateReplaced();
    this.#ownBatches.failUnfinished();
    timeOuts.failSkipped(skipped);
    waitingCommands.stateReplaced(replyLost);
    this.handOvers.stateReplaced();
    this.onStateReplaced.emit();
    writes.sendAgain();
  }

  get #isIdle(): boolean {
    const { answered, largeCommands, openBatches, reads, writes } = this.#components;
    return (
      this.#ownBatches.client === undefined &&
      writes.idle &&
      reads.idle &&
      !reads.postponed.isBusy &&
      openBatches.isEmpty &&
      largeCommands.isIdle &&
      answered.isEmpty
    );
  }

  /** Only entries add data. Housekeeping notices what else has grown. */
  #checkMemory(): void {
    const { memory } = this;
    const { appliedIndex } = this.stateMachine;
    if (appliedIndex === this.#checkedIndex && !memory.isOverloaded && !memory.isFull) return;
    this.#checkedIndex = appliedIndex;
    this.expiry.clearBacklog();
    memory.check();
  }

  #endOfTurn(): void {
    const { answered, openBatches, reads, writes } = this.#components;
    this.wake();
    this.#checkMemory();
    this.stateMachine.scripts?.work.turnBegins();
    this.longScripts.resume();
    // Reads may have waited for entries applied in this turn.
    reads.drain();
    answered.settle();
    openBatches.endTurn();
    writes.send();
  }
}
