import type { NodeStatus } from '@kiwi/admin-api';
import type { CheckpointStatus } from '@kiwi/checkpoint';
import type { CheckpointStorage, CheckpointVerifier } from '@kiwi/checkpoint-storage';
import { onSharedTimer } from '@kiwi/kernel';
import type { Cancel, Clock, Logger } from '@kiwi/kernel';
import type { Keyspace } from '@kiwi/keyspace';
import type { SelfRepair } from '@kiwi/membership';
import type { DiskHealthSample } from '@kiwi/observability';
import type { Coordinator } from '@kiwi/coordinator';
import { diskShortage } from './disk-shortage.ts';

const lookMs = 500;
/** The scan reads 29 GB in an hour, and then idles for an hour. */
const scannedBytesPerSecond = 8_000_000;

export interface DiskWatchOptions {
  readonly keyspace: Keyspace;
  readonly coordinator: Coordinator;
  readonly files: CheckpointStorage;
  readonly checkpoints: Pick<CheckpointStatus, 'lastSaveFailed'>;
  readonly repair: SelfRepair;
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
  #scan: CheckpointVerifier | null = null;
  #cancel: Cancel = () => undefined;

  constructor(options: DiskWatchOptions) {
    this.#options = options;
    this.repair = options.repair;
  }

  /** When the scan last completed a pass, in Unix ms; null before the first. */
  get scannedAtMs(): number | null {
    return this.#scan?.progress.lastPassAtMs ?? null;
  }

  /** What the status of the node says about its disk. */
  get status(): Pick<NodeStatus, 'damage' | 'diskShortage'> {
    const { damage, obstacle } = this.repair;
    return {
      ...(damage !== null && { damage: { error: damage.message, obstacle } }),
      ...(this.shortage !== null && { diskShortage: this.shortage }),
    };
  }

  sample(): DiskHealthSample {
    const { damage, repairs } = this.repair;
    const { scannedAtMs, shortage } = this;
    return { isDamaged: damage !== null, isFull: shortage !== null, repairs, scannedAtMs };
  }

  start(): void {
    this.#look();
    this.#cancel = onSharedTimer(this.#options.clock, lookMs, () => this.#look());
  }

  async stop(): Promise<void> {
    this.#cancel();
    await Promise.all([this.repair.stop(), this.#scan?.stop()]);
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
    const { keyspace, coordinator, files, checkpoints, freeBytes, logger } = this.#options;
    const { disk } = keyspace;
    const shortage =
      disk &&
      diskShortage({
        dirtyBytes: disk.records.statistics.dirtyBytes,
        backlog: disk.backlog,
        checkpointBytes: files.current?.bytes ?? 0,
        failure: checkpoints.lastSaveFailed,
        freeBytes: freeBytes(),
      });
    if (shortage !== null && this.shortage === null)
      logger.error('disk_full', { reason: shortage });
    if (shortage === null && this.shortage !== null) logger.info('disk_available');
    this.shortage = shortage;
    // A member whose log fails too has left consensus, so nothing piles up, and the others go on.
    const isInTheWay = shortage !== null && coordinator.suspension === null;
    coordinator.memory.setFullDisk(isInTheWay ? coordinator.node.toString() : null);
  }
}
