import type { Keyspace } from '@kiwi/keyspace';
import type { Coordinator } from '@kiwi/coordinator';
import type { PubSub } from '../pubsub/pubsub.ts';
import type { TrackingTable } from '../tracking/tracking-table.ts';

const mebibyte = 1024 * 1024;

interface Limit {
  /** The name that the error gives to what is limited. */
  readonly what: string;
  /** The limit, as a share of the heap's capacity. */
  readonly share: number;
  /** Only for replicated state, which a node reads from a checkpoint in one piece. */
  readonly bytesMax?: number;
}

const limits = {
  scripts: { what: 'scripts and functions', share: 1 / 8, bytesMax: 128 * mebibyte },
  users: { what: 'users', share: 1 / 16, bytesMax: 64 * mebibyte },
  watches: { what: 'watched keys and waiting commands', share: 1 / 8, bytesMax: 384 * mebibyte },
  subscriptions: { what: 'subscriptions and tracked prefixes', share: 1 / 4 },
  tracking: { what: 'tracked keys', share: 1 / 8 },
  transactions: { what: 'open transactions and unfinished commands', share: 1 / 2 },
} satisfies Record<string, Limit>;

export type ClientStateKind = keyof typeof limits;

/** Eviction keeps the heap at its capacity, so the state of clients may go this far beyond it. */
const overshoot = 1 + 1 / 16;
/** Each kind may use this share however full the heap is, so that an operator can still work. */
const reservedShare = 1 / 128;
/** Limit for each replicated kind while writes are refused: a smaller member may be full. */
const bytesMaxWhileFull = 16 * mebibyte;

/** What the open connections of this node have reported about themselves, in bytes. */
export interface HeldBytes {
  /** Includes the arguments of commands that have not arrived completely. */
  transactions: number;
  /** Includes keys whose WATCH has not been applied yet. */
  watches: number;
}

export interface ClientStateSources {
  readonly keyspace: Keyspace;
  readonly coordinator: Coordinator;
  readonly pubsub: PubSub;
  readonly tracking: TrackingTable;
  readonly held: HeldBytes;
}

/**
 * The memory of what clients create besides data. It shares the heap with the data, but eviction
 * cannot free it, so each kind has its own limit. The node that receives a command decides before
 * the command is logged, because the limits depend on its heap.
 */
export class ClientStateMemory {
  readonly held: HeldBytes;
  readonly #sources: ClientStateSources;

  constructor(sources: ClientStateSources) {
    this.#sources = sources;
    this.held = sources.held;
    sources.tracking.isTooLarge = () => this.#roomFor('tracking') < 0;
  }

  /** The part on the heap. That is everything but the images of function libraries. */
  get heapBytes(): number {
    const { scripts, receipts, taken } = this.#sources.coordinator.stateMachine;
    return (
      (scripts?.store.memoryBytes ?? 0) +
      (scripts?.functions.infoBytes ?? 0) +
      receipts.heapBytes +
      taken.heapBytes +
      this.#bytesOf('users') +
      this.#bytesOf('watches') +
      this.#bytesOf('subscriptions') +
      this.#bytesOf('tracking') +
      this.#bytesOf('transactions')
    );
  }

  get bytes(): number {
    const { scripts } = this.#sources.coordinator.stateMachine;
    return this.heapBytes + (scripts?.functions.memoryBytes ?? 0);
  }

  /** An error line if a kind may not grow by this much, else null. */
  refusalOf(kind: ClientStateKind, addedBytes: number): string | null {
    if (addedBytes <= 0 || addedBytes <= this.#roomFor(kind)) return null;
    const used = this.#bytesOf(kind);
    return `OOM no memory is left for more ${limits[kind].what}. They use ${used} bytes.`;
  }

  /** Negative if the kind is above its limit. */
  #roomFor(kind: ClientStateKind): number {
    const { keyspace, coordinator } = this.#sources;
    const { share, bytesMax }: Limit = limits[kind];
    const capacity = coordinator.memory.capacity.heapBytes;
    const own = this.#bytesOf(kind);
    let limit = capacity * share;
    if (bytesMax !== undefined) {
      limit = Math.min(limit, coordinator.memory.isFull ? bytesMaxWhileFull : bytesMax);
    }
    const free = capacity * overshoot - keyspace.heapBytes - this.heapBytes;
    return Math.min(limit - own, Math.max(free, capacity * reservedShare - own));
  }

  #bytesOf(kind: ClientStateKind): number {
    const { coordinator, pubsub, tracking, held } = this.#sources;
    const { scripts, users, watches, waiters } = coordinator.stateMachine;
    switch (kind) {
      case 'scripts':
        // The scripts that only EVAL has loaded make room for each other.
        return scripts === null ? 0 : scripts.store.loadedBytes + scripts.functions.memoryBytes;
      case 'users':
        return users.memoryBytes;
      case 'watches':
        return Math.max(held.watches, watches.memoryBytes) + waiters.memoryBytes;
      case 'subscriptions':
        return pubsub.memoryBytes + tracking.prefixBytes;
      case 'tracking':
        return tracking.keyBytes;
      case 'transactions':
        return held.transactions;
    }
  }
}
