import type { CoreState } from '../core-state.ts';
import type { MonotonicMs } from '../types.ts';
import { knowledgeFor } from './history.ts';

/** A peer that has just started gets several greetings before it campaigns. */
const greetingsPerTimeout = 4;

/**
 * A member without a leader tells all others what it knows, also if it never campaigns. So old
 * copies and emptied founders learn of later entries before they can elect a leader. A greeting
 * is an answer in term 0, which changes nobody's term, and which release 1.3 ignores.
 */
export class Greetings {
  readonly #state: CoreState;
  #sentAt: MonotonicMs = -Infinity;

  constructor(state: CoreState) {
    this.#state = state;
  }

  /** Call it while the node has no leader. */
  tick(): void {
    const state = this.#state;
    const { now, config, membership, id } = state;
    const intervalMs = config.electionTimeoutMinMs / greetingsPerTimeout;
    if (now - this.#sentAt < intervalMs || membership.directories === undefined) return;
    if (config.ownDirectory === undefined || !membership.members.some((one) => one.id === id))
      return;
    // An empty peer waits for a log that it has heard of, so a crash must not leave this one empty.
    if (state.log.persistedIndex === 0) return;
    this.#sentAt = now;
    for (const peer of state.peers) {
      const greeting = { type: 'heartbeatResponse', term: 0, round: 0 } as const;
      state.send(peer, { ...knowledgeFor(state, peer), ...greeting }, null);
    }
  }
}
