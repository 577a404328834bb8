import { KeyspaceCut } from './checkpoint/keyspace-cut.ts';
import { writeHeader } from './checkpoint/keyspace-header.ts';
import { databaseCount } from './database-numbers.ts';
import { writeRunsHead } from './disk/format/runs-header.ts';
import { RunsCut } from './disk/runs-cut.ts';
import type { StoredTable } from './disk/stored-table.ts';
import type { Keyspace } from './keyspace.ts';
import { revision } from './revision.ts';
import type { ChangeTracker } from './table/change-tracker.ts';
import type { Table } from './table/table.ts';

type CutKeyspace = Pick<
  Keyspace,
  'allDatabases' | 'changes' | 'clock' | 'disk' | 'revision' | 'settle'
>;

/** Begins the cuts of a keyspace for its checkpoints, one at a time. */
export class KeyspaceCuts {
  /** The value of `Keyspace.changes` at the last committed cut. */
  committedChanges = 0;
  /** What evictions have left in memory since the last cut began. */
  evictedBytes = 0;
  readonly #keyspace: CutKeyspace;
  #cut: KeyspaceCut | RunsCut | null = null;

  constructor(keyspace: CutKeyspace) {
    this.#keyspace = keyspace;
  }

  /** Whether a cut is neither committed nor abandoned yet. */
  get isOpen(): boolean {
    return this.#cut !== null;
  }

  /** See `Keyspace.beginCut`. */
  beginOfParts(tracker: ChangeTracker): KeyspaceCut {
    this.#prepare();
    const { disk, clock } = this.#keyspace;
    if (disk !== null) throw new Error('the data are on disk, so a cut consists of runs');
    const tables = this.#savedTables;
    const header = writeHeader({
      appliedMs: clock.appliedMs,
      isCompact: tracker.isCompact,
      databases: tables.map(({ pages, counts: { keys, expiring } }) => ({
        tableId: pages.id,
        keys,
        expiring,
      })),
    });
    const slotParts = tables.map((table) => table.takeDirty());
    const droppedTables = tracker.droppedTables;
    tracker.droppedTables = [];
    tracker.beginCut();
    return this.#open((ended) => new KeyspaceCut(header, tracker, slotParts, droppedTables, ended));
  }

  /** See `Keyspace.beginRunsCut`. */
  beginOfRuns(): RunsCut | null {
    this.#prepare();
    const { disk, clock } = this.#keyspace;
    if (disk === null) return null;
    disk.moveKeys(Infinity);
    const summaries = this.#savedTables.map(({ stored }) => (stored as StoredTable).summary);
    const head = writeRunsHead(clock.appliedMs, summaries);
    return this.#open((ended) => new RunsCut(disk, head, ended));
  }

  /** Makes the open cut void, so that its end has no effect. */
  forget(): void {
    this.#cut = null;
  }

  #prepare(): void {
    if (this.#cut !== null) throw new Error('a cut of the keyspace is in progress');
    this.#keyspace.settle();
  }

  /** Earlier releases know no feeds, and must be able to read the checkpoint. */
  get #savedTables(): Table[] {
    const { allDatabases, revision: rules } = this.#keyspace;
    const saved = rules < revision.fourth ? allDatabases.slice(0, databaseCount) : allDatabases;
    return saved.map(({ contents }) => contents);
  }

  #open<Cut extends KeyspaceCut | RunsCut>(
    begin: (ended: (isCommitted: boolean) => void) => Cut,
  ): Cut {
    const { changes } = this.#keyspace;
    const cut = begin((isCommitted) => {
      if (this.#cut !== cut) return;
      this.#cut = null;
      if (isCommitted) this.committedChanges = changes;
    });
    this.#cut = cut;
    this.evictedBytes = 0;
    return cut;
  }
}
