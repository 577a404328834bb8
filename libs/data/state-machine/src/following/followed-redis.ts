import { LeftOutKeys } from '@kiwi/commands';
import type { LeftOutKey } from '@kiwi/commands';

/**
 * How much of the followed Redis's data the cluster has.
 *
 * - `none`: nothing yet. The cluster still has its own data.
 * - `partial`: a full resynchronization is in progress or was interrupted. Reads are refused.
 * - `complete`: everything up to `offset` of the Redis's replication stream.
 */
type DataState = 'none' | 'partial' | 'complete';

/** A position in a replication stream of Redis. */
export interface StreamPosition {
  readonly replicationId: string;
  readonly offset: number;
  /** The database that the stream has selected. */
  readonly database: number;
}

/**
 * The Redis that the cluster follows, and the position in its data: with partial data, the number
 * of records that were loaded. Part of a checkpoint.
 */
export interface StoredFollowing extends StreamPosition {
  readonly host: string;
  readonly port: number;
  /** The current link of a leader to the Redis. What earlier links submitted no longer counts. */
  readonly link: string;
  readonly isLinked: boolean;
  /** Why there is no link, for people. Empty when that is unknown. */
  readonly fault: string;
  readonly data: DataState;
  /** The log's clock when the cluster last received something, in Unix ms. */
  readonly heardMs: number;
  /** Present from a lasting fault until a full sync is complete. */
  readonly loss?: Loss | undefined;
  /** Only a checkpoint has them here; see `FollowedRedis.leftOut`. */
  readonly leftOut?: readonly LeftOutKey[] | undefined;
}

/** The Redis has data that the cluster could not take over. Only a full sync can mend that. */
interface Loss {
  /** The reason as operators read it. */
  readonly reason: string;
  /** Whether no leader connects, until REPLICAOF asks for it. */
  readonly isHalted: boolean;
}

/** A piece of what the Redis sent: from one offset to another. */
export interface FollowedPiece {
  readonly link: string;
  readonly from: number;
  readonly to: number;
  /** The selected database after it. */
  readonly database: number;
}

/**
 * The Redis that the cluster follows (REPLICAOF). The position in its replication stream changes in
 * the same log entry as the data. So any leader can continue exactly there, and nothing is applied
 * twice: a piece counts only if it begins where the last one ended.
 */
export class FollowedRedis {
  /** The keys of the Redis that the operator has chosen to do without. */
  readonly leftOut = new LeftOutKeys();
  #state: StoredFollowing | null = null;
  readonly #onChanged: () => void;

  /** @param onChanged is called after each change except that of the position */
  constructor(onChanged: () => void) {
    this.#onChanged = onChanged;
  }

  /** Null while the cluster follows no Redis. */
  get state(): StoredFollowing | null {
    return this.#state;
  }

  /**
   * Follows the Redis at this address. The data and position remain, because the new Redis may be a
   * replica of the last one that continues its stream.
   */
  begin(host: string, port: number): void {
    const loss = this.#state?.loss;
    this.#change({
      ...(this.#state ?? nothingYet),
      host,
      port,
      link: '',
      isLinked: false,
      ...(loss !== undefined && { loss: { ...loss, isHalted: false } }),
    });
  }

  end(): void {
    this.leftOut.replaceWith([]);
    this.#change(null);
  }

  /** A leader opens a new link, or reports why it has none. */
  link(link: string, fault: string): void {
    if (this.#state === null || this.#state.loss?.isHalted === true) return;
    this.#change({ ...this.#state, link, fault, isLinked: false });
  }

  /**
   * Ends a link for good, unless there is a newer one.
   * @param offset up to where the cluster has all writes
   */
  halt(link: string, reason: string, offset = this.#state?.offset ?? 0): void {
    if (this.#state?.link !== link) return;
    const loss = { reason, isHalted: true };
    this.#change({ ...this.#state, link: '', isLinked: false, fault: reason, offset, loss });
  }

  /** The link receives all data again. Returns false if there is a newer link. */
  beginResync(link: string): boolean {
    if (this.#state?.link !== link) return false;
    this.leftOut.replaceWith([]);
    this.#change({ ...this.#state, data: 'partial', replicationId: '', offset: 0, database: 0 });
    return true;
  }

  /** The data are complete up to this offset of a stream, and the link continues there. */
  synchronized(link: string, position: StreamPosition, nowMs: number): void {
    if (this.#state?.link !== link) return;
    const current = { isLinked: true, fault: '', data: 'complete', heardMs: nowMs } as const;
    const { host, port } = this.#state;
    this.#change({ host, port, link, ...position, ...current });
  }

  /** Moves the position. Returns false if the piece must not be applied. */
  admit({ link, from, to, database }: FollowedPiece, nowMs: number): boolean {
    const state = this.#state;
    if (state === null || state.link !== link || state.offset !== from) return false;
    this.#state = { ...state, offset: to, database, heardMs: nowMs };
    return true;
  }

  /** The state for a checkpoint. */
  stored(): StoredFollowing | null {
    const state = this.#state;
    return state === null || this.leftOut.size === 0
      ? state
      : { ...state, leftOut: [...this.leftOut] };
  }

  /** Restores the state of a checkpoint. */
  replaceWith(stored: StoredFollowing | null): void {
    if (stored === null) return this.end();
    const { leftOut = [], ...state } = stored;
    this.leftOut.replaceWith(leftOut);
    this.#change(state);
  }

  #change(state: StoredFollowing | null): void {
    this.#state = state;
    this.#onChanged();
  }
}

const nothingYet = {
  fault: '',
  data: 'none',
  replicationId: '',
  offset: 0,
  database: 0,
  heardMs: 0,
} as const;
