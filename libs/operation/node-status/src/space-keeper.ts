import type { CheckpointStorage } from '@kiwi/checkpoint-storage';
import type { SpaceReserve } from '@kiwi/data-directory';
import type { Keyspace } from '@kiwi/keyspace';
import type { PersistenceReport } from './persistence-report.ts';

/** With so much room, a checkpoint fits once the operator has deleted the rest of the data. */
const dataShare = 1 / 2;
/** This share of the reserve is for writes in flight, and separates the two verdicts. */
const marginShare = 1 / 4;
/** An early checkpoint must free at least this much log, relative to the data. */
const logShareMin = 1 / 8;
/** On a full disk, checkpoints pause for this time and four times their duration. */
const pauseMs = 1_000;
const pauseFactor = 4;

export interface SpaceKeeperOptions {
  readonly reserve: Pick<
    SpaceReserve,
    'wholeBytes' | 'startBytes' | 'bytes' | 'roomBytes' | 'hold'
  >;
  readonly keyspace: Pick<Keyspace, 'disk' | 'memoryBytes' | 'changesSinceCut'>;
  readonly files: Pick<CheckpointStorage, 'pagesToRewrite'>;
  readonly checkpoints: Pick<
    PersistenceReport,
    'loading' | 'savingSinceMs' | 'saves' | 'checkpointBytes' | 'logBytes'
  >;
  /** Makes a checkpoint, even if nothing has changed. */
  readonly save: () => Promise<unknown>;
  /** Lets the checkpoint in progress go on at full speed. */
  readonly hurry: () => void;
  /** Whether the cluster can go on without this member. It never rejects. */
  readonly isDispensable: () => Promise<boolean>;
  /** Called when `shortage` has changed between two looks. */
  readonly onChange: () => void;
  /** Returns monotonic milliseconds. */
  readonly now: () => number;
}

/**
 * Keeps a way out of a full disk for a node with its data in memory. Only a checkpoint frees space,
 * and it needs space first. So growth must end while there is room for deletions and a checkpoint.
 */
export class SpaceKeeper {
  readonly #options: SpaceKeeperOptions;
  #lack: string | null = null;
  #isNeeded = false;
  #isAsking = false;
  #resizing: Promise<unknown> | null = null;
  #saves = 0;
  #nextSaveMs = -Infinity;
  /** The log since the last checkpoint. It is null until this process has made one. */
  #unsavedBytes: number | null = null;
  #writtenBytes = 0;
  #nextLookBytes = 0;

  constructor(options: SpaceKeeperOptions) {
    this.#options = options;
  }

  /** Whether this node lacks space, even if the others go on without it. */
  get isShort(): boolean {
    return this.#lack !== null;
  }

  /** Why the cluster must refuse more data, or null. */
  get shortage(): string | null {
    return this.#isNeeded ? this.#lack : null;
  }

  /** What the disk can still take before this node lacks space. */
  get spareBytes(): number {
    const { reserve } = this.#options;
    return Math.max(0, reserve.roomBytes() - this.#keptBytes - this.#dataBytes * dataShare);
  }

  /** Counts a write to the log. Returns whether a look is due, because a timer may be too late. */
  written(bytes: number): boolean {
    this.#writtenBytes += bytes;
    if (this.#unsavedBytes !== null) this.#unsavedBytes += bytes;
    return this.#writtenBytes > this.#nextLookBytes;
  }

  look(): void {
    // The free space and the size of the reserve do not add up meanwhile.
    if (this.#resizing !== null) return;
    const { reserve, keyspace } = this.#options;
    const roomBytes = reserve.roomBytes();
    this.#nextLookBytes = this.#writtenBytes + roomBytes / 32;
    if (keyspace.disk === null) this.#judge(roomBytes);
    else this.#lack = null;
    if (this.isShort) void this.#ask();
    else this.#isNeeded = false;
    this.#resizing = reserve.hold(this.#wantedBytes, roomBytes).then(() => (this.#resizing = null));
  }

  /** Resolves when the reserve is not being written. */
  async settled(): Promise<void> {
    await this.#resizing;
  }

  /** The half for deletions is given up only when no other write can take it. */
  get #wantedBytes(): number {
    const { reserve, keyspace } = this.#options;
    if (keyspace.disk !== null || this.shortage !== null) return reserve.startBytes;
    return this.isShort ? Math.max(reserve.bytes, reserve.startBytes) : reserve.wholeBytes;
  }

  get #logBytes(): number {
    return this.#unsavedBytes ?? Math.max(this.#options.checkpoints.logBytes, this.#writtenBytes);
  }

  get #dataBytes(): number {
    const { keyspace, checkpoints } = this.#options;
    return Math.min(keyspace.memoryBytes, checkpoints.checkpointBytes + this.#logBytes);
  }

  /** The room for deletions and a start. */
  get #keptBytes(): number {
    return this.#options.reserve.wholeBytes * (1 + marginShare * (this.isShort ? 2 : 1));
  }

  #judge(roomBytes: number): void {
    const { reserve, keyspace, checkpoints, files, now } = this.#options;
    if (checkpoints.saves !== this.#saves) {
      this.#saves = checkpoints.saves;
      this.#unsavedBytes = 0;
    }
    const unsavedBytes = this.#logBytes;
    const dataBytes = this.#dataBytes;
    const keptBytes = this.#keptBytes;
    const marginBytes = reserve.wholeBytes * marginShare;
    const isSaving = checkpoints.savingSinceMs !== null;
    // A checkpoint in progress uses the room that was kept for it.
    const neededBytes = keptBytes + (isSaving && !this.isShort ? 0 : dataBytes * dataShare);
    this.#lack =
      roomBytes < neededBytes
        ? `${roomBytes} bytes are left, and deletions and a checkpoint need ${Math.ceil(neededBytes)}`
        : null;
    const isTight = roomBytes < keptBytes + dataBytes + unsavedBytes / 2;
    if (isSaving && isTight) this.#options.hurry();
    if (isSaving || checkpoints.loading !== null || now() < this.#nextSaveMs) return;
    const isLogLong = unsavedBytes > Math.max(marginBytes, dataBytes * logShareMin);
    const isDue = this.isShort
      ? isLogLong || keyspace.changesSinceCut > 0 || files.pagesToRewrite(Infinity).length > 0
      : isLogLong && isTight;
    if (isDue) void this.#save();
  }

  async #save(): Promise<void> {
    const { save, now } = this.#options;
    const startedMs = now();
    this.#nextSaveMs = Infinity;
    // Raft reports the error.
    const hasFailed = await save().then(
      () => false,
      () => true,
    );
    const waitMs = hasFailed || this.isShort ? pauseMs + pauseFactor * (now() - startedMs) : 0;
    this.#nextSaveMs = now() + waitMs;
  }

  async #ask(): Promise<void> {
    if (this.#isAsking) return;
    this.#isAsking = true;
    const isNeeded = !(await this.#options.isDispensable());
    this.#isAsking = false;
    if (isNeeded === this.#isNeeded) return;
    this.#isNeeded = isNeeded;
    this.#options.onChange();
  }
}
