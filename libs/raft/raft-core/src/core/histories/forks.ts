import type { CoreState } from '../core-state.ts';
import type { LogIndex, MonotonicMs, NodeId } from '../types.ts';

/** A peer whose committed log differs from this node's. */
export interface Fork {
  readonly peer: NodeId;
  /** The two logs part at this entry or before it. */
  readonly index: LogIndex;
}

/**
 * Remembers the peers with another history, because not every message shows it. Such a peer repeats
 * the evidence, so one that has stopped doing that may have got another directory.
 */
export class Forks {
  readonly #state: CoreState;
  readonly #found = new Map<NodeId, { index: LogIndex; foundAt: MonotonicMs }>();

  constructor(state: CoreState) {
    this.#state = state;
  }

  get all(): Fork[] {
    return [...this.#found].map(([peer, { index }]) => ({ peer, index }));
  }

  has(peer: NodeId): boolean {
    return this.#found.size > 0 && this.#found.has(peer);
  }

  add(peer: NodeId, index: LogIndex): void {
    const known = this.#found.get(peer)?.index ?? index;
    this.#found.set(peer, { index: Math.min(index, known), foundAt: this.#state.now });
  }

  tick(): void {
    const { now, config } = this.#state;
    for (const [peer, { foundAt }] of this.#found) {
      if (now - foundAt > config.electionTimeoutMaxMs) this.#found.delete(peer);
    }
  }
}
