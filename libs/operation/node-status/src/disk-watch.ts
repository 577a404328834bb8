import type { NodeStatus } from '@kiwi/admin-api';
import type { CheckpointStatus } from '@kiwi/checkpoint';
import type { CheckpointStorage, CheckpointVerifier } from '@kiwi/checkpoint-storage';
import type { Coordinator } from '@kiwi/coordinator';
import type { NodeData } from '@kiwi/data-directory';
import { onSharedTimer } from '@kiwi/kernel';
import type { Cancel, Clock, Logger } from '@kiwi/kernel';
import type { Keyspace } from '@kiwi/keyspace';
import type { SelfRepair, SetAsideSpace } from '@kiwi/membership';
import type { DiskHealthSample } from '@kiwi/observability';
import { SpaceKeeper } from './space-keeper.ts';
import type { SpaceKeeperOptions } from './space-keeper.ts';

const lookMs = 500;
/** The scan reads 29 GB in an hour, and then idles for an hour. */
const scannedBytesPerSecond = 8_000_000;

export interface DiskWatchOptions extends Pick<
  SpaceKeeperOptions,
  'save' | 'hurry' | 'isDispensable'
> {
  readonly data: Pick<NodeData, 'storage' | 'reserve'>;
  readonly keyspace: Keyspace;
  readonly coordinator: Coordinator;
  readonly files: CheckpointStorage;
  readonly checkpoints: SpaceKeeperOptions['checkpoints'] &
    Pick<CheckpointStatus, 'lastSaveFailed' | 'failuresInRow'>;
  readonly repair: SelfRepair;
  readonly setAside: SetAsideSpace;
  /** Returns the free space of the disk, or null if it is not known. */
  readonly freeBytes: () => number | null;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Looks after a node's data on disk: it scans them, repairs them, and watches the space. */
export class DiskWatch {
  readonly repair: SelfRepair;
  /** Why the disk can take no more data, or null. */
  shortage: string | null = null;
  readonly #options: DiskWatchOptions;
  readonly #space: SpaceKeeper | null;
  #isStopped = false;
  #scan: CheckpointVerifier | null = null;
  #cancel: Cancel = () => undefined;

  constructor(options: DiskWatchOptions) {
    this.#options = options;
    this.repair = options.repair;
    const {
      data: { reserve },
      clock: { now },
    } = options;
    const onChange = (): void => this.#watchSpace();
    this.#space = reserve && new SpaceKeeper({ ...options, reserve, now, onChange });
  }

  /** Whether the other members must not count on this one to store more data. */
  get lacksSpace(): boolean {
    const isSuspended = this.#options.coordinator.suspension !== null;
    return isSuspended || this.shortage !== null || this.#space?.isShort === true;
  }

  /** The free space of the disk, or null if it is not known. */
  get freeBytes(): number | null {
    return this.#options.freeBytes();
  }

  /** What the disk can take before this node refuses data, or null if that is not known. */
  get spareBytes(): number | null {
    if (this.shortage !== null) return 0;
    const { freeBytes } = this;
    if (freeBytes === null) return null;
    const needs = this.#checkpointNeeds;
    if (needs !== null) return Math.max(0, freeBytes - checkpointSpace(needs));
    return Math.min(freeBytes, this.#space?.spareBytes ?? freeBytes);
  }

  /** When the scan last completed a pass, in Unix ms; null before the first. */
  get scannedAtMs(): number | null {
    return this.#scan?.progress.lastPassAtMs ?? null;
  }

  /** What the status of the node says about its disk. */
  get status(): Pick<NodeStatus, 'damage' | 'diskShortage' | 'checkpointFailures'> {
    const { damage, obstacle } = this.repair;
    const { lastSaveFailed: error, failuresInRow: count } = this.#options.checkpoints;
    return {
      ...(damage !== null && { damage: { error: damage.message, obstacle } }),
      ...(this.shortage !== null && { diskShortage: this.shortage }),
      ...(error !== null && { checkpointFailures: { count, error } }),
    };
  }

  sample(): DiskHealthSample {
    const { damage, repairs } = this.repair;
    const { scannedAtMs, shortage } = this;
    return { isDamaged: damage !== null, isFull: shortage !== null, repairs, scannedAtMs };
  }

  start(): void {
    this.#options.data.storage.onWrite((bytes) => {
      // Raft is in the middle of a step, in which no checkpoint may begin.
      if (this.#space?.written(bytes)) queueMicrotask(() => this.#watchSpace());
    });
    this.#look();
    this.#cancel = onSharedTimer(this.#options.clock, lookMs, () => this.#look());
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancel();
    await Promise.all([this.repair.stop(), this.#scan?.stop(), this.#space?.settled()]);
    await this.#options.setAside.settled();
  }

  /** Null for a node with its data in memory. */
  get #checkpointNeeds(): CheckpointNeeds | null {
    const { keyspace, files, checkpoints } = this.#options;
    const { disk } = keyspace;
    if (disk === null) return null;
    return {
      dirtyBytes: disk.records.statistics.dirtyBytes,
      backlog: disk.backlog,
      checkpointBytes: files.current?.bytes ?? 0,
      failure: checkpoints.lastSaveFailed,
      freeBytes: this.freeBytes,
    };
  }

  #look(): void {
    const { keyspace, files, clock } = this.#options;
    if (this.#scan === null && keyspace.disk?.hasPages === true) {
      // The storage keeps what the scan finds, and the repair learns of it there.
      const onDamage = (): void => undefined;
      this.#scan = files.verify({ bytesPerSecond: scannedBytesPerSecond, clock, onDamage });
    }
    this.repair.refresh();
    this.#watchSpace();
  }

  #watchSpace(): void {
    if (this.#isStopped) return;
    this.#space?.look();
    const { keyspace, coordinator, setAside, logger } = this.#options;
    const { disk } = keyspace;
    const needs = this.#checkpointNeeds;
    const shortage = needs === null ? (this.#space?.shortage ?? null) : diskShortage(needs);
    if (shortage !== null && this.shortage === null)
      logger.error('disk_full', { reason: shortage });
    if (shortage === null && this.shortage !== null) logger.info('disk_available');
    this.shortage = shortage && setAside.explain(shortage);
    if (this.lacksSpace) setAside.reclaim();
    // A member on disk whose log fails too has left consensus, so nothing piles up there.
    const isInTheWay = shortage !== null && (disk === null || coordinator.suspension === null);
    coordinator.memory.setFullDisk(isInTheWay ? coordinator.node.toString() : null);
  }
}

/** What a node on disk knows about its next checkpoint. */
export interface CheckpointNeeds {
  /** The changed records in memory. */
  readonly dirtyBytes: number;
  /** The same, as a multiple of the amount that makes a checkpoint due. */
  readonly backlog: number;
  /** The size of the current checkpoint. */
  readonly checkpointBytes: number;
  /** Why the last checkpoint failed, or null. */
  readonly failure: string | null;
  /** It is null if the free space is not known. */
  readonly freeBytes: number | null;
}

/** One failure need not stop writes, so changes may grow a little beyond their usual amount. */
const backlogMax = 1.5;
/** A checkpoint merges up to this multiple of its changes, and may finish one large merge. */
const mergedPerChanged = 8;
const lastMergeBytes = 128 * 1024 * 1024;

/** Why a node on disk can take no more data, or null if it can. */
export function diskShortage(needs: CheckpointNeeds): string | null {
  const { backlog, failure, freeBytes } = needs;
  if (failure !== null && backlog >= backlogMax) return `checkpoints fail: ${failure}`;
  if (freeBytes === null) return null;
  const neededBytes = checkpointSpace(needs);
  return freeBytes < neededBytes
    ? `${freeBytes} bytes are free, and the next checkpoint may need ${neededBytes}`
    : null;
}

function checkpointSpace({ dirtyBytes, checkpointBytes }: CheckpointNeeds): number {
  const mergedBytes = Math.min(checkpointBytes, lastMergeBytes + mergedPerChanged * dirtyBytes);
  return Math.ceil(2 * dirtyBytes + mergedBytes);
}
