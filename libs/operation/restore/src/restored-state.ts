import type { RecordedDigest } from '@kiwi/backup';
import { CheckpointStore } from '@kiwi/checkpoint';
import type { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { CommandTable, copyOf, dataCommands } from '@kiwi/commands';
import { hook, operationError, release, StorageError } from '@kiwi/kernel';
import {
  clientDatabaseOf,
  inMemory,
  isRunsHeader,
  Keyspace,
  markAfter,
  revision,
  slotCount,
} from '@kiwi/keyspace';
import type { FeedDefinition, ReadonlyValue } from '@kiwi/keyspace';
import { foundingSnapshot } from '@kiwi/raft-core';
import type { Entry, NewMember, SnapshotMeta } from '@kiwi/raft-core';
import { sessionCommands } from '@kiwi/redis-server';
import { loadLua } from '@kiwi/scripting/node';
import { hasSlot } from '@kiwi/sharding';
import type { PinnedList, Shard, SlotRanges } from '@kiwi/sharding';
import {
  emptyState,
  encodeScriptEntry,
  entryTimeMs,
  feedPartOf,
  KiwiStateMachine,
  ScriptEngine,
  slotOfCall,
} from '@kiwi/state-machine';
import type { StoredCatalog } from '@kiwi/state-machine';
import type { DigestCheck } from './digest-check.ts';
import type { Route } from './locate.ts';
import { readAhead } from './read-ahead.ts';
import type { RestoreSource } from './restore-source.ts';
import { realRestoreWorld } from './restore-world.ts';
import { slotStateOf } from './slot-state.ts';
import type { SlotState, SlotStep } from './slot-state.ts';

/** The budget for data that a backup has on disk, unless the user names one. */
const defaultBytes = 128 * 1024 * 1024;
/** Checkpoints on the way are never opened, but each must name a member. */
const nobody = [{ id: '1', address: '' }];

interface KeptFeed {
  readonly definition: FeedDefinition;
  readonly groups: readonly string[];
}

export interface KeptLibraries {
  readonly version: number;
  readonly sources: readonly string[];
}

/** The slots that a shard has of each database. */
export type SlotsIn = (db: number) => SlotRanges;

/**
 * The state of a backup: a checkpoint, and the entries after it. While its data are on disk, it
 * makes a checkpoint whenever the changes fill their share of the budget.
 */
export class RestoredState {
  readonly keyspace: Keyspace;
  /** Tells the entry and the `endCount` of each command that is turned back. */
  readonly onTurnedBack = hook<number, number>();
  /** The commands of this entry pass the gate, but do not run. */
  rehearsedIndex = Infinity;
  /** Null if the replay compares no digests. */
  digests: DigestCheck | null = null;
  readonly #shape: Shard;
  readonly #stateMachine: KiwiStateMachine;
  readonly #files: CheckpointStorage;
  readonly #store: CheckpointStore;
  /** Null until `recordSteps`, because finding them slows a replay down. */
  #steps: SlotStep[] | null = null;
  #index = 0;
  #term = 0;
  /** The entry that began the last run. Entries that wait behind a script are part of its run. */
  #run = { index: 0, timeMs: 0, before: '' };

  /**
   * @param shard the founding shape of the shard that the backup is of
   * @param memoryBytes the budget; with null, only data that the backup has on disk stay there
   */
  constructor(
    files: CheckpointStorage,
    shard: Shard = { index: 0, count: 1 },
    { clock, random } = realRestoreWorld,
    memoryBytes: number | null = null,
  ) {
    const keyspace = new Keyspace(random.bytes(4).readUInt32LE());
    keyspace.diskSettings = { ...inMemory, memoryBytes, defaultBytes };
    this.keyspace = keyspace;
    this.#files = files;
    this.#shape = shard;
    const scripts: ScriptEngine = new ScriptEngine({ lua: loadLua, shard, commands: () => all });
    const logged = [...dataCommands, ...scripts.commands];
    const all = new CommandTable([...logged, ...sessionCommands]);
    this.#stateMachine = new KiwiStateMachine({
      keyspace,
      commands: new CommandTable(logged),
      scripts,
      // No batch in the log is of this process.
    });
    const { slots, executor } = this.#stateMachine;
    slots.onTurnedBack(() =>
      this.onTurnedBack.emit(executor.position.index, this.#stateMachine.framesRead),
    );
    this.#store = new CheckpointStore({
      files,
      release,
      keyspace,
      stateMachine: this.#stateMachine,
      now: clock.now,
      wallClock: clock.wallClock,
      nextTurn: () => new Promise((resolve) => clock.atEndOfTurn(resolve)),
      onReplaced: () => undefined,
    });
  }

  /** Returns a list that grows with each entry that changes the slots, or what follows what. */
  recordSteps(): readonly SlotStep[] {
    return (this.#steps ??= []);
  }

  /** The last log entry that it includes. */
  get index(): number {
    return this.#index;
  }

  /** The log's clock, in Unix ms. */
  get timeMs(): number {
    return this.#stateMachine.executor.nowMs;
  }

  /** Why the data differ from those of the Redis that the cluster followed. Null if they do not. */
  get loss(): string | null {
    return this.#stateMachine.followed.state?.loss?.reason ?? null;
  }

  get pinnedDatabases(): PinnedList {
    return this.#stateMachine.pinned.list;
  }

  set pinnedDatabases(list: PinnedList) {
    this.#stateMachine.pinned.replaceWith(list);
  }

  get catalog(): StoredCatalog {
    return this.#stateMachine.catalog.current;
  }

  get slotState(): SlotState {
    const { slots, groups } = this.#stateMachine;
    return slotStateOf({ slots: slots.stored(), groups: groups.stored() }, this.#shape);
  }

  get keys(): number {
    return this.keyspace.databases.reduce((sum, { size }) => sum + size, 0);
  }

  /** Loads the checkpoint and applies the log up to the wanted moment. */
  async replay(
    source: Pick<RestoreSource, 'entries'>,
    { checkpoint, log, cut }: Pick<Route, 'log' | 'cut'> & Partial<Pick<Route, 'checkpoint'>>,
    onProgress: () => void = () => undefined,
  ): Promise<void> {
    await this.#verifyRuns();
    const snapshot = await this.#store.open();
    this.#index = snapshot?.index ?? 0;
    this.#term = snapshot?.term ?? 0;
    if (checkpoint !== undefined && checkpoint.index !== this.#index) {
      const what = `The checkpoint of entry ${checkpoint.index} has the data of entry ${this.#index}.`;
      throw new StorageError('KIWI_BACKUP_DAMAGED', what);
    }
    const { skips, lineage } = this.#stateMachine;
    const newest = lineage.terms.at(-1);
    if (newest !== undefined) this.#compareDigest(newest.lastIndex);
    const onDigest = (digest: RecordedDigest) => this.digests?.expect(digest);
    const stored = source.entries(log, this.#index, { lineage: lineage.list(), onDigest });
    for await (const entries of readAhead(stored, (read) => skips.readAhead(read))) {
      const wanted = cut(entries);
      for (const [i, entry] of wanted.entries()) {
        if (entry.index === this.rehearsedIndex) await this.#refuseCommands();
        this.#apply(entry);
        // The cut may have shortened the last entry.
        if (entry === entries[i]) this.#compareDigest(entry.index);
        if (this.#isSaveDue) await this.#saveChanges();
      }
      onProgress();
      if (wanted.length < entries.length) break;
    }
    await this.#finishScript();
    if (this.#stateMachine.followed.state?.data === 'partial') {
      throw operationError(
        'At this moment, the cluster was receiving all data from the Redis that it followed, and ' +
          'had only some of them. Restore another moment.',
      );
    }
  }

  /** Shows the keys that an open move hides. The caller decides which of them stay. */
  forgetMoves(): void {
    this.#stateMachine.slots.replaceWith(null);
  }

  /** Deletes the keys of all other slots. */
  async keepSlots(slotsIn: SlotsIn): Promise<void> {
    for (const database of this.keyspace.slottedDatabases) {
      const kept = slotsIn(clientDatabaseOf(database.index));
      for (let slot = 0; slot < slotCount; slot++) {
        if (database.countInSlot(slot) === 0 || hasSlot(kept, slot)) continue;
        // A listing from disk continues by position, so it survives the deletions.
        const keys = database.keysOfSlot(slot);
        for (const key of this.keyspace.disk === null ? [...keys] : keys) {
          database.delete(key);
          this.keyspace.settle();
          if (this.#isSaveDue) await this.#saveChanges();
        }
      }
    }
  }

  /** Adds the keys that another state has in these slots. */
  async copySlots(other: RestoredState, slotsIn: SlotsIn): Promise<void> {
    const { keyspace } = this;
    // Data that were on disk may not fit into memory.
    if (other.keyspace.disk !== null && keyspace.diskSettings.memoryBytes === null) {
      keyspace.diskSettings = { ...keyspace.diskSettings, memoryBytes: defaultBytes };
    }
    for (const from of other.keyspace.slottedDatabases) {
      const to = keyspace.databaseAt(from.index);
      const wanted = slotsIn(clientDatabaseOf(from.index));
      for (let slot = 0; slot < slotCount; slot++) {
        if (from.countInSlot(slot) === 0 || !hasSlot(wanted, slot)) continue;
        for (const key of from.keysOfSlot(slot)) {
          // A large value knows its pages in the other checkpoint. A copy does not.
          const value = copyOf(from.peek(key) as ReadonlyValue);
          const deadlineMs = from.deadline(key);
          if (deadlineMs === null) to.put(key, value);
          else to.putUntil(key, value, deadlineMs);
          keyspace.settle();
          if (this.#isSaveDue) await this.#saveChanges();
        }
      }
    }
  }

  /** Returns those elements to their keys that belong into these slots. */
  applyRequeues(strays: SlotState['strays'], slotsIn: SlotsIn): void {
    const { commands, executor } = this.#stateMachine;
    for (const { db, args } of strays) {
      const command = commands.commandOf(args);
      if (!hasSlot(slotsIn(db), slotOfCall(command, args))) continue;
      executor.runFor(command, args, db, null, true);
      this.keyspace.settle();
    }
  }

  /**
   * The mark for the ids of the new cluster's feeds. A mark needs the fifth revision, so an older
   * backup without feeds gets none, and its release can still open the result.
   */
  newFeedMark(drawn: number): number {
    const { feeds, revision: rules } = this.keyspace;
    return rules < revision.fifth && feeds.list.length === 0
      ? 0
      : markAfter(feeds.clock.mark, drawn);
  }

  /**
   * Begins the feeds anew, with another mark and a floor above the present. A reader of the old
   * cluster thereby learns that history was undone, also of a feed that is created again later.
   *
   * @param feeds those of all shards that this one has keys of
   */
  restartFeeds(feeds: readonly KeptFeed[], target: Shard, nowMs: number, mark: number): void {
    const own = this.keyspace.feeds;
    const pinned = this.pinnedDatabases;
    if (feeds.length === 0 && mark === 0) return;
    if (mark > 0) this.#stateMachine.features.enable(['fifthRevision']);
    own.clock.mark = mark;
    for (const feed of own.list) own.drop(feed);
    own.layout = { partOf: (db) => feedPartOf(target, pinned, db), partCount: () => target.count };
    own.clock.raise({ ms: Math.max(Math.ceil(nowMs), own.clock.position.ms) + 1, seq: 0 });
    for (const { definition, groups } of feeds) {
      const isElsewhere = target.index > 0 && pinned.includes(definition.db);
      if (isElsewhere || own.find(definition.name) !== undefined) continue;
      own.create(definition, groups);
    }
  }

  get libraries(): KeptLibraries {
    const { changes, libraries } = (this.#stateMachine.scripts as ScriptEngine).functions;
    return { version: changes.version, sources: libraries.map(({ source }) => source) };
  }

  /** Takes the libraries of shard 0, if this shard's copy is from another moment. */
  alignLibraries({ version, sources }: KeptLibraries): void {
    if (version === this.libraries.version) return;
    this.#stateMachine.scripts?.functions.replaceWith(sources, this.keyspace.revision);
  }

  /** What a restore keeps of each feed. */
  get feeds(): KeptFeed[] {
    return this.keyspace.feeds.list.map(({ definition, stream }) => ({
      definition,
      groups: stream.groups.map(({ name }) => name),
    }));
  }

  #compareDigest(index: number): void {
    if (!this.#stateMachine.isPaused) this.digests?.reached(index, this.#stateMachine);
  }

  /** Opening runs reads no page, and the node may have copied a file that was damaged. */
  async #verifyRuns(): Promise<void> {
    const { current } = this.#files;
    if (current === null || !isRunsHeader(current.header)) return;
    const batches = this.#files.pages({ reusesMemory: true });
    while ((await batches.next()).done !== true);
  }

  /** Lets a script end that had paused at this moment, because half of it must never be seen. */
  async #finishScript(): Promise<void> {
    while (this.#stateMachine.isPaused) {
      const data = encodeScriptEntry('continue', this.timeMs);
      this.#apply({ index: this.#index, term: this.#term, kind: 'command', data });
      if (this.#isSaveDue) await this.#saveChanges();
    }
  }

  async #refuseCommands(): Promise<void> {
    await this.#finishScript();
    this.#stateMachine.checks.freeze();
  }

  #apply(entry: Entry): void {
    const steps = this.#steps;
    const machine = this.#stateMachine;
    if (steps !== null && !machine.isPaused) {
      this.#run = { index: entry.index, timeMs: entryTimeMs(entry.data), before: this.#outline };
    }
    machine.apply([entry]);
    this.#index = entry.index;
    this.#term = entry.term;
    if (steps === null || machine.isPaused || this.#outline === this.#run.before) return;
    steps.push({ index: this.#run.index, timeMs: this.#run.timeMs, state: this.slotState });
  }

  /** It changes with every step that matters to a restore. Some steps keep the epoch. */
  get #outline(): string {
    const { epoch, outgoing, incoming, strays, follows } = this.#stateMachine.slots;
    return [epoch, outgoing?.phase, incoming?.phase, strays.length, ...follows].join();
  }

  get #isSaveDue(): boolean {
    return (this.keyspace.disk?.backlog ?? 0) >= 2;
  }

  async #saveChanges(): Promise<void> {
    await this.#store.save(foundingSnapshot(this.#index, Math.max(1, this.#term), nobody));
    this.keyspace.tidy();
  }

  /**
   * Writes the state as the first checkpoint of a new cluster. It keeps data, scripts, users, feeds
   * and indexes, and the parameters, but nothing about the old clients, nodes and replication.
   *
   * @param shard its index in the new cluster
   */
  async saveFor(
    clusterId: string,
    members: readonly NewMember[],
    shard = 0,
  ): Promise<SnapshotMeta> {
    const state = this.#stateMachine.save();
    const { scripts, users, features, skipped, pinnedDatabases, feeds } = state;
    // An old copy may be from a later moment than shard 0, which would then never replace it.
    const catalog = shard === 0 ? state.catalog : null;
    const kept = { scripts, users, features, skipped, pinnedDatabases, feeds, catalog };
    this.#stateMachine.load(this.#index, {
      ...emptyState,
      ...kept,
      parameters: state.parameters,
      clusterId,
    });
    const snapshot = foundingSnapshot(this.#index, Math.max(1, this.#term), members);
    await this.#store.save(snapshot);
    return snapshot;
  }
}
