import { RaftError } from '../../errors.ts';
import type { SnapshotStore } from '../../ports/snapshot-store.ts';

const mebibyte = 1024 * 1024;

/** When and how a node creates snapshots, which keep its log short. */
export interface SnapshotOptions {
  readonly store: SnapshotStore;
  /**
   * A snapshot is created after this many bytes of applied entries. A lower value shortens the log
   * and its replay after a restart; a higher one writes the state less often. A function is called
   * each time, so that the value can depend on the size of the state. Default 64 MiB.
   */
  readonly logBytes?: number | (() => number);
  /**
   * Approximate size of the entries kept before the newest snapshot, for peers that lag slightly.
   * Peers that lag more receive the snapshot. Default 16 MiB; 0 keeps none.
   */
  readonly trailingBytes?: number;
  /**
   * A snapshot is created after this time if anything was applied since the last one. Default null:
   * only by size.
   */
  readonly intervalMs?: number | null;
  /**
   * A snapshot is created once the entries since the last one have spent this long in `apply`,
   * because a restart would repeat that work. It receives their size, and must return more than 0.
   * Waits for a promise of `apply` do not count. Default: Infinity.
   */
  readonly replayMs?: (logBytes: number) => number;
  /**
   * Whether the store needs a snapshot for a reason of its own, even if nothing was applied since
   * the last one. It is asked after each apply and tick. Default: never.
   */
  readonly isDue?: () => boolean;
  /**
   * Whether a snapshot that has been due for this time may begin, so that members can take turns.
   * It begins anyway when `logBytes`, `intervalMs` or `replayMs` is exceeded by a quarter. Requests
   * and `isDue` never wait. Default: always.
   */
  readonly mayBegin?: (dueForMs: number) => boolean;
  /**
   * The first entry that another reader of the log still needs, such as a backup. It is asked after
   * each snapshot. The caller must bound what it holds back. Default: Infinity.
   */
  readonly firstNeededIndex?: () => number;
  /** Approximate size of a chunk sent to a peer. Default 512 KiB. */
  readonly chunkBytesMax?: number;
  /** Maximum rate at which a snapshot is sent to a peer. Default 64 MiB per second. */
  readonly sendBytesPerSecondMax?: number;
}

export interface CompleteSnapshotOptions extends Required<SnapshotOptions> {
  readonly logBytes: () => number;
}

/** @throws RaftError `RAFT_INVALID_CONFIG` */
export function completeSnapshotOptions(
  options: SnapshotOptions,
  messageBytesMax = Infinity,
): CompleteSnapshotOptions {
  if (typeof options.store?.open !== 'function') refuse('snapshots.store must be a snapshot store');
  const { logBytes = 64 * mebibyte } = options;
  const complete: CompleteSnapshotOptions = {
    store: options.store,
    logBytes: typeof logBytes === 'number' ? () => logBytes : logBytes,
    trailingBytes: options.trailingBytes ?? 16 * mebibyte,
    intervalMs: options.intervalMs ?? null,
    replayMs: options.replayMs ?? (() => Infinity),
    isDue: options.isDue ?? (() => false),
    mayBegin: options.mayBegin ?? (() => true),
    firstNeededIndex: options.firstNeededIndex ?? (() => Infinity),
    chunkBytesMax: Math.min(options.chunkBytesMax ?? mebibyte / 2, messageBytesMax),
    sendBytesPerSecondMax: options.sendBytesPerSecondMax ?? 64 * mebibyte,
  };
  const { trailingBytes, intervalMs, chunkBytesMax, sendBytesPerSecondMax } = complete;
  const above = {
    logBytes: complete.logBytes(),
    replayMs: complete.replayMs(0),
    chunkBytesMax,
    sendBytesPerSecondMax,
  };
  for (const [name, value] of Object.entries(above)) {
    if (!(value > 0)) refuse(`snapshots.${name} must be above 0`);
  }
  if (!(trailingBytes >= 0)) refuse('snapshots.trailingBytes must not be below 0');
  if (intervalMs !== null && !(intervalMs > 0)) refuse('snapshots.intervalMs must be above 0');
  return complete;
}

function refuse(text: string): never {
  throw new RaftError('RAFT_INVALID_CONFIG', text);
}
