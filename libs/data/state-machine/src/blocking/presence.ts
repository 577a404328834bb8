import type { BatchHeader } from '../entry/batch-header.ts';
import type { Incarnation } from '../sessions/watches.ts';

/** Where a client is connected: to a member itself, or to a process that forwards to it. */
export interface Home extends Incarnation {
  /** The member's number for that process. It is 0 or missing for a client of the member itself. */
  readonly forwarder?: number;
}

/** The name of a home in frames and messages. */
export function homeName({ node, incarnation, forwarder = 0 }: Home): string {
  return `${node}.${incarnation}.${forwarder}`;
}

export function readHomeName(name: string): Required<Home> {
  const [node = 0, incarnation = 0, forwarder = 0] = name.split('.').map(Number);
  return { node, incarnation, forwarder };
}

/** The homes that have answered the node which formed a batch (`KIWI.PRESENT`). */
export interface Answers {
  /** The term in which the node has asked. */
  readonly term: number;
  /** The latest timestamp of an entry for which the answers count. */
  readonly untilMs: number;
  readonly homes: readonly string[];
}

/**
 * The homes that have shown to be alive after the commands of the running entry arrived: the node
 * that formed the batch, and those that have answered it. It ends with the entry, so no checkpoint
 * needs it.
 */
export class Presence {
  #batch: BatchHeader | null = null;
  #term = 0;
  #homes: ReadonlySet<string> | null = null;

  batchBegins(header: BatchHeader, term: number): void {
    this.#batch = header;
    this.#term = term;
  }

  /** The answers in a batch that was held up, or sent again after a failover, prove nothing. */
  answered({ term, untilMs, homes }: Answers): void {
    const isFresh = term === this.#term && (this.#batch?.timestampMs ?? Infinity) <= untilMs;
    if (isFresh) this.#homes = new Set(homes);
  }

  forget(): void {
    this.#batch = this.#homes = null;
  }

  has(home: Home): boolean {
    const origin = this.#batch;
    const isOrigin = home.node === origin?.node && home.incarnation === origin.incarnation;
    if (isOrigin && (home.forwarder ?? 0) === 0) return true;
    return this.#homes?.has(homeName(home)) === true;
  }
}
