import type { CoreState } from '../core-state.ts';
import type { PreVoteRequest } from '../messages.ts';
import type { MonotonicMs, NodeId } from '../types.ts';
import { knowledgeFor } from './history.ts';

/** A peer that has just started gets several greetings before it campaigns. */
const greetingsPerTimeout = 4;

/**
 * A member without a leader tells all others what it knows, also if it never campaigns. So old
 * copies and emptied founders learn of later entries before they can elect a leader. A greeting
 * is an answer in term 0, which changes nobody's term.
 */
export class Greetings {
  readonly #state: CoreState;
  #sentAt: MonotonicMs = -Infinity;

  constructor(state: CoreState) {
    this.#state = state;
  }

  /** Call it while the node has no leader. */
  tick(): void {
    const { now, config, peers } = this.#state;
    const intervalMs = config.electionTimeoutMinMs / greetingsPerTimeout;
    if (now - this.#sentAt < intervalMs || !this.#hasNews) return;
    this.#sentAt = now;
    for (const peer of peers) this.#greet(peer);
  }

  /** Call it while the node has a leader. Greetings would slow down a fast failover. */
  postpone(): void {
    this.#sentAt = this.#state.now;
  }

  /** Old copies may campaign before this node has noticed that its leader is gone. */
  answer(candidate: NodeId, { lastLogIndex }: PreVoteRequest): void {
    const { leader, log } = this.#state;
    if (leader !== null && lastLogIndex < log.commitIndex && this.#hasNews) this.#greet(candidate);
  }

  get #hasNews(): boolean {
    const { config, membership, id, log } = this.#state;
    if (config.ownDirectory === undefined || membership.directories === undefined) return false;
    // An empty peer waits for a log that it has heard of, so a crash must not leave this one empty.
    return log.persistedIndex > 0 && membership.members.some((one) => one.id === id);
  }

  #greet(peer: NodeId): void {
    const greeting = { type: 'heartbeatResponse', term: 0, round: 0 } as const;
    this.#state.send(peer, { ...knowledgeFor(this.#state, peer), ...greeting }, null);
  }
}
