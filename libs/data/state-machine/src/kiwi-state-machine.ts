import { Users } from '@kiwi/access-control';
import { CommandTable, execGuard, feedPage, replicatedCommands } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { hook } from '@kiwi/kernel';
import { revision } from '@kiwi/keyspace';
import type { Keyspace } from '@kiwi/keyspace';
import type { Entry, LogIndex, StateMachine } from '@kiwi/raft-core';
import { ClusterIdentity } from './cluster-identity.ts';
import { CommandChecks } from './command-checks.ts';
import { connectFeeds } from './connect-feeds.ts';
import { DiskGate } from './disk/disk-gate.ts';
import { EffectRecording } from './effect-recording.ts';
import { EffectStream } from './effects/effect-stream.ts';
import type { StoredEffectStream } from './effects/effect-stream.ts';
import { EnabledFeatures } from './enabled-features.ts';
import { EntryRunner } from './entry-runner.ts';
import { asBuffer } from './entry/as-buffer.ts';
import { EntryFormatError, entryTimeMs } from './entry/batch-header.ts';
import { isScriptEntry, readScriptEntry } from './entry/control-entries.ts';
import type { ScriptOrder } from './entry/control-entries.ts';
import { EntryQueue } from './entry/entry-queue.ts';
import { LoggedCommands } from './entry/logged-commands.ts';
import { Executor } from './executor.ts';
import { ApplyError, applyErrorAt, formatAdvice } from './faults/apply-error.ts';
import { SkippedCommands } from './faults/skipped-commands.ts';
import { FeedCatalog } from './feeds/feed-catalog.ts';
import type { FeedRecorder } from './feeds/feed-recorder.ts';
import { FollowedData } from './following/followed-data.ts';
import { replicaOf } from './following/replicaof.ts';
import { defineIndexes } from './indexes/define-indexes.ts';
import { IndexCatalog } from './indexes/index-catalog.ts';
import { AppliedSequences } from './applied-sequences.ts';
import { Lineage } from './lineage.ts';
import { LoggedParameters } from './logged-parameters.ts';
import { OwnedSlots } from './moves/owned-slots.ts';
import { SlotGate } from './moves/slot-gate.ts';
import { SlotMoves } from './moves/slot-moves.ts';
import { Requeues } from './moves/requeues.ts';
import { Resharding } from './resharding/resharding.ts';
import { loadState, saveState } from './save-and-load.ts';
import type { KillOutcome } from './scripts/script-control.ts';
import type { ScriptEngine } from './scripts/script-engine.ts';
import { withoutClients } from './scripts/script-surroundings.ts';
import { LoggedSubscribers } from './sessions/logged-subscribers.ts';
import { TakenElements } from './blocking/taken-elements.ts';
import type { Publication } from './sessions/publication.ts';
import { Uploads } from './sessions/uploads.ts';
import { WaiterWakeup } from './blocking/wake-blocked-clients.ts';
import { Waiters } from './blocking/waiters.ts';
import { Watches } from './sessions/watches.ts';
import type { Incarnation } from './sessions/watches.ts';
import { fenceCommand } from './shards/fence-command.ts';
import type { Fence } from './shards/fence-command.ts';
import { FoundedGroups } from './shards/founded-groups.ts';
import { onceCommand } from './shards/once-command.ts';
import { PinnedDatabases } from './shards/pinned-databases.ts';
import { Receipts } from './shards/receipts.ts';
import type { KiwiStateMachineOptions } from './state-machine-options.ts';
import type { StoredState } from './stored-state.ts';
import { tokenCommand } from './tokens/token-command.ts';
import { DefaultPasswords } from './users/default-passwords.ts';
import { Revocations } from './users/revocations.ts';
import { UserCommands } from './users/user-commands.ts';

/**
 * Applies log entries to the keyspace. It is deterministic: the state depends only on the entries
 * applied so far, whichever node applies them.
 */
export class KiwiStateMachine implements StateMachine {
  readonly executor: Executor;
  readonly checks: CommandChecks = new CommandChecks(this);
  readonly origins = new AppliedSequences();
  readonly watches: Watches;
  readonly waiters: Waiters;
  readonly subscribers = new LoggedSubscribers();
  readonly taken = new TakenElements();
  /** Begins, serves and ends the waits. */
  readonly waits: WaiterWakeup;
  readonly uploads = new Uploads();
  readonly scripts: ScriptEngine | null;
  readonly users = new Users();
  readonly revocations = new Revocations();
  readonly parameters = new LoggedParameters();
  readonly passwords = new DefaultPasswords(this.users, this.parameters);
  readonly cluster = new ClusterIdentity();
  readonly lineage = new Lineage();
  readonly features: EnabledFeatures;
  readonly pinned: PinnedDatabases;
  readonly slots: OwnedSlots;
  /** Turns back the commands whose slots have left. */
  readonly gate: SlotGate;
  readonly moves: SlotMoves;
  readonly requeues = new Requeues(this);
  readonly groups = new FoundedGroups();
  readonly skips = new SkippedCommands();
  /** The stream of effects that Redis replicas receive. */
  readonly effects = new EffectStream();
  /** The Redis that the cluster follows. */
  readonly followed: FollowedData;
  readonly resharding: Resharding;
  readonly feedCatalog: FeedCatalog;
  /** The definitions of the search indexes. */
  readonly catalog: IndexCatalog;
  /** The logged command REPLICAOF. */
  readonly replicaOf: DataCommand;
  /** The receipts of the writes that other machines have forwarded to this shard. */
  readonly receipts = new Receipts();
  /** The logged command around such a write. */
  readonly once: DataCommand = onceCommand(this);
  /** The logged command that stops those which a client has given up. */
  readonly fence: DataCommand = fenceCommand(this);
  /** The logged command around a write that a client has sent with ONCE. */
  readonly token: DataCommand;
  /** The logged commands about users. */
  readonly userCommands: UserCommands;
  /** Lets entries wait for their keys and for checkpoints, if the data are on disk. */
  readonly diskGate: DiskGate;
  readonly keyspace: Keyspace;
  /** The commands that log entries may hold. */
  readonly commands: LoggedCommands;
  readonly onEvicted: (keys: number) => void;
  readonly #runner: EntryRunner;
  readonly #recording: EffectRecording;
  readonly #feedRecorder: FeedRecorder;
  /** Gets the messages of scripts, and those of the transactions of other nodes' clients. */
  readonly onPublished = hook<Publication>();
  /** Called at the end of `apply` when an entry has paused, and when it went on or ended. */
  readonly onPause = hook();
  /** Called at the end of each `apply`. */
  readonly onApplied = hook();
  /** Called inside `apply` for each fence. */
  readonly onFence = hook<Fence>();
  /** Called when the log has decided about killing the script with this number. */
  readonly onKill = hook<number, KillOutcome>();
  /** `onPassing` is called before each entry behind this index. */
  awaitedIndex: LogIndex = Infinity;
  /** Called inside `apply` with the index before the next entry. It may read the state. */
  readonly onPassing = hook<LogIndex>();
  readonly #entries = new EntryQueue((entry) => this.#runner.run(entry));
  #appliedIndex: LogIndex = 0;
  #hasFailed = false;
  #isLoading = false;

  constructor(options: KiwiStateMachineOptions) {
    this.keyspace = options.keyspace;
    this.features = new EnabledFeatures(options.keyspace);
    this.pinned = new PinnedDatabases(options.keyspace, this.cluster, this.features);
    this.slots = new OwnedSlots(this.keyspace, options.scripts?.shard ?? null, this.pinned, () => {
      this.waits.endWaitsOf(() => true);
      this.watches.breakThoseOf(() => true);
      this.keyspace.feeds.renameParts();
    });
    const isCopy = (options.scripts?.shard?.index ?? 0) !== 0;
    this.catalog = new IndexCatalog({ keyspace: this.keyspace, features: this.features, isCopy });
    this.feedCatalog = new FeedCatalog(this.keyspace, isCopy, () => this.resharding.seedAgain());
    this.watches = new Watches(options.keyspace);
    this.waiters = new Waiters(options.keyspace, (args) => this.commands.commandOf(args));
    this.scripts = options.scripts ?? null;
    this.users.onReplaced((before, after) => {
      // A checkpoint has its revocations, unless it is older than the ninth revision.
      if (this.#isLoading && this.revocations.isReplicated) return;
      this.revocations.record(before, after, this.keyspace.clock.appliedMs);
    });
    this.userCommands = new UserCommands(this.users, this.passwords, this.scripts);
    this.onEvicted = options.onEvicted ?? (() => undefined);
    const scriptWork = this.scripts?.work;
    const executor = new Executor(this.keyspace, { ...options, checks: this.checks, scriptWork });
    this.executor = executor;
    this.scripts?.attach({
      executor,
      features: this.features,
      slots: this.slots,
      subscribers: this.subscribers,
      onPublished: this.onPublished,
      local: options.scripting ?? withoutClients,
    });
    const sources = { keyspace: options.keyspace, executor, scripts: this.scripts };
    this.#recording = new EffectRecording(this.effects, sources);
    this.#feedRecorder = connectFeeds(sources, this.slots);
    this.followed = new FollowedData({
      ...sources,
      endWritingWaits: () => this.waits.endWritingWaits(),
      ownStream: () => this.effects.id,
      endOwnStream: () => this.endEffects(),
    });
    this.resharding = new Resharding({
      ...sources,
      followed: this.followed,
      pinned: this.pinned,
      shardCount: () => this.slots.count,
    });
    this.replicaOf = replicaOf(this);
    this.token = tokenCommand(this);
    const system = new CommandTable([
      this.token,
      this.replicaOf,
      this.once,
      this.fence,
      defineIndexes(this),
      feedPage,
      execGuard,
      ...replicatedCommands,
    ]);
    this.commands = new LoggedCommands(options.commands, this.userCommands, system);
    const { waiters, taken, commands, features } = this;
    this.waits = new WaiterWakeup({ ...options, waiters, taken, executor, commands, features });
    this.moves = new SlotMoves(this);
    this.gate = new SlotGate(this);
    const { local, expiredPerEntryMax = 500 } = options;
    this.diskGate = new DiskGate(options.keyspace, this.commands, expiredPerEntryMax);
    this.#runner = new EntryRunner(this, this.#recording, local, expiredPerEntryMax);
  }

  /** Index of the last applied entry. */
  get appliedIndex(): LogIndex {
    return this.#appliedIndex;
  }

  /** How many frames of the running entry it has read. It is 0 in a batch of this node. */
  get framesRead(): number {
    return this.#runner.framesRead;
  }

  /**
   * Whether an entry has paused in the middle. Nothing may read or save the state until the leader
   * has appended the entries that let it go on; see `entry/control-entries.ts`. The same
   * holds while entries are held back, and for good after an entry has failed.
   */
  get isPaused(): boolean {
    return this.#entries.isPaused || this.skips.isHolding || this.#hasFailed;
  }

  /** The state beside the keyspace, for a checkpoint. No entry may be paused. */
  save(): StoredState {
    return saveState(this);
  }

  /** Takes the state of a checkpoint at `index`. Its keys must be in the keyspace already. */
  load(index: LogIndex, state: StoredState): void {
    const wasPaused = this.isPaused;
    this.#entries.clear();
    this.diskGate.clear();
    this.scripts?.control.forget();
    this.effects.dropGroup();
    this.executor.forgetPaused();
    this.#feedRecorder.clear();
    this.#appliedIndex = index;
    this.#isLoading = true;
    loadState(this, state);
    this.#isLoading = false;
    if (wasPaused) this.onPause.emit();
  }

  expect(entries: readonly Entry[]): void {
    this.diskGate.expect(entries);
  }

  readyFor(entries: readonly Entry[]): number | Promise<unknown> {
    return this.diskGate.readyFor(entries, this.isPaused);
  }

  /**
   * @throws EntryFormatError when an entry cannot be decoded. The node must then stop, because it
   *   may not skip an entry.
   * @throws ApplyError when an entry fails. The node must then stop too.
   */
  apply(entries: readonly Entry[]): void {
    const wasPaused = this.isPaused;
    const { position } = this.executor;
    try {
      for (const entry of this.skips.admit(entries)) {
        if (entry.index > this.awaitedIndex) this.onPassing.emit(entry.index - 1);
        const data = asBuffer(entry.data);
        position.stepBegins();
        this.scripts?.entryBegins(entry.index);
        this.executor.capacity.entryBegins();
        if (isScriptEntry(data)) this.#steerScript(readScriptEntry(data), entryTimeMs(data));
        else this.#entries.add(entry);
        if (this.keyspace.revision >= revision.eighth) this.lineage.add(entry);
        this.#appliedIndex = Math.max(this.#appliedIndex, entry.index);
      }
    } catch (error) {
      this.#hasFailed = true;
      if (error instanceof EntryFormatError)
        error.message += ` (index ${position.index}). ${formatAdvice}`;
      const isExplained = error instanceof EntryFormatError || error instanceof ApplyError;
      throw isExplained ? error : applyErrorAt(position, error);
    } finally {
      position.stepsEnd();
    }
    this.#appliedIndex = entries.at(-1)?.index ?? this.#appliedIndex;
    if (wasPaused || this.isPaused) this.onPause.emit();
    this.onApplied.emit();
  }

  /** Lets a paused entry go on, perhaps to the end of its script. */
  #steerScript(order: ScriptOrder, timestampMs: number): void {
    if (order === 'stop') this.scripts?.control.stop();
    else if (order !== 'continue') {
      const outcome = this.scripts?.control.kill(order) ?? 'notRunning';
      this.onKill.emit(order, outcome);
      if (outcome !== 'killed') return;
    }
    // Anybody may have died during the pause.
    this.waits.presence.forget();
    this.executor.time.continueEntry();
    this.#entries.resume(timestampMs);
  }

  /** Drops what the earlier incarnations of a node have left. */
  incarnationBegan(run: Incarnation): void {
    this.watches.incarnationBegan(run);
    this.waiters.incarnationBegan(run);
    this.taken.incarnationBegan(run);
    this.uploads.incarnationBegan(run);
  }

  /** Sets the number of shards in use. A repeated frame has no effect. */
  useShards(count: number, after: number): void {
    const { slots } = this;
    if (count === slots.count && slots.epoch > after) return;
    slots.count = count;
    slots.keepsAllSlots = false;
    slots.changeAll(after);
  }

  /** Begins the stream of effects with this id, or prolongs it. */
  prolongEffects(id: string, durationMs: number): void {
    this.effects.prolong(id, this.executor.nowMs + durationMs);
    this.#recording.refresh();
  }

  /** Redis replicas must copy all data again. */
  endEffects(): void {
    this.restoreEffects(null);
  }

  /** Continues the stream of a checkpoint. Null: there is none. */
  restoreEffects(stored: StoredEffectStream | null): void {
    this.effects.replaceWith(stored);
    this.#recording.refresh();
  }
}
