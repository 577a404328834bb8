import type { Entry, LogIndex, RaftResponse, RequestId, Term } from '@kiwi/raft-core';
import type { PendingRequest, RequestOutcome } from '../application/request.ts';
import type { InvariantChecker } from '../check/invariant-checker.ts';
import type { ObservedNode } from '../check/observed-node.ts';

/**
 * Tracks the requests of one run of a node until their outcome, as `RaftNode` does. Applied entries
 * decide a proposal. A read waits until its read index is applied.
 */
export class RequestTracker {
  readonly #node: ObservedNode;
  readonly #checker: InvariantChecker;
  readonly #open = new Map<RequestId, PendingRequest>();
  /** Accepted proposals by the index of each of their entries. */
  readonly #proposalsAt = new Map<LogIndex, PendingRequest[]>();
  #accepted: PendingRequest[] = [];
  #reads: { readonly request: PendingRequest; readonly index: LogIndex }[] = [];
  #appliedIndex: LogIndex = 0;
  #appliedTerm: Term = 0;

  constructor(node: ObservedNode, checker: InvariantChecker) {
    this.#node = node;
    this.#checker = checker;
  }

  /** All requests without an outcome. */
  get openRequests(): readonly PendingRequest[] {
    return [...this.#open.values()];
  }

  add(request: PendingRequest): void {
    this.#open.set(request.id, request);
  }

  /** Handles an answer of the core. */
  answer(id: RequestId, response: RaftResponse): void {
    const request = this.#open.get(id);
    this.#checker.requests.answering(this.#node, request);
    if (request === undefined) return;
    request.answered = true;
    switch (response.type) {
      case 'accepted':
        this.#place(request, response);
        return;
      case 'readReady':
        this.#checker.requests.readReady(this.#node, request, response.index);
        this.#reads.push({ request, index: response.index });
        return;
      case 'done':
      case 'overloaded':
      case 'notLeader':
      case 'rejected':
        if (response.type !== 'done') this.#checker.requests.refused(this.#node, request);
        this.#close(request, response);
        return;
      case 'indeterminate':
        this.#close(request, response);
        return;
    }
  }

  /**
   * The answer to a read came too late to be used. The driver repeats the read as a new request.
   */
  askAgain(id: RequestId, newId: RequestId): void {
    const request = this.#open.get(id);
    this.#checker.requests.answering(this.#node, request);
    if (request === undefined) return;
    this.#open.delete(id);
    request.id = newId;
    this.#open.set(newId, request);
  }

  /** The step that accepted proposals has ended. They must now be in the log. */
  settleStep(): void {
    if (this.#accepted.length === 0) return;
    for (const request of this.#accepted) this.#checker.requests.accepted(this.#node, request);
    this.#accepted = [];
  }

  /** An entry was applied; `result` is what the state machine returned for it. */
  applied(entry: Entry, result: unknown): void {
    this.#appliedIndex = entry.index;
    if (entry.term > this.#appliedTerm) this.#laterTerm(entry.term);
    const proposals = this.#proposalsAt.get(entry.index);
    if (proposals === undefined) return;
    this.#proposalsAt.delete(entry.index);
    for (const request of proposals) {
      if (entry.term !== request.place?.term || request.outcome !== null) continue;
      request.results.push(result);
      if (entry.index === request.place.lastIndex) this.#acknowledge(request);
    }
  }

  /**
   * A snapshot brought the state after `index`. Earlier entries were committed or overwritten, and
   * this node cannot know which. Later entries of an earlier term are lost for certain.
   */
  skipped(index: LogIndex, term: Term): void {
    this.#appliedIndex = index;
    for (const request of this.#open.values()) {
      if (request.place === null || request.place.firstIndex > index) continue;
      this.#close(request, { type: 'indeterminate' });
    }
    for (const at of [...this.#proposalsAt.keys()]) {
      if (at <= index) this.#proposalsAt.delete(at);
    }
    if (term > this.#appliedTerm) this.#laterTerm(term);
    this.serveReads();
  }

  /** Answers the reads whose read index is applied. */
  serveReads(): void {
    if (this.#reads.length === 0) return;
    const waiting = this.#reads;
    this.#reads = [];
    for (const read of waiting) {
      if (read.index > this.#appliedIndex) {
        this.#reads.push(read);
        continue;
      }
      const result = read.request.query === null ? undefined : read.request.query();
      this.#close(read.request, { type: 'read', index: read.index, result });
    }
  }

  /** The process died, so the outcome of these requests stays unknown. */
  abandon(): void {
    for (const request of this.#open.values()) request.outcome = { type: 'indeterminate' };
    this.#open.clear();
  }

  #place(request: PendingRequest, accepted: Extract<RaftResponse, { type: 'accepted' }>): void {
    const { term, firstIndex, lastIndex } = accepted;
    request.place = { term, firstIndex, lastIndex };
    this.#accepted.push(request);
    for (let index = firstIndex; index <= lastIndex; index += 1) {
      this.#proposalsAt.getOrInsert(index, []).push(request);
    }
  }

  /**
   * An entry of a later term is committed. Terms never decrease along a log, so no log with that
   * entry can have an entry of an earlier term after it. Proposals accepted in earlier terms and
   * not applied by now are lost for certain.
   */
  #laterTerm(term: Term): void {
    this.#appliedTerm = term;
    for (const request of this.#open.values()) {
      if (request.place === null || request.place.term >= term) continue;
      if (request.results.length === 0) {
        this.#checker.requests.refused(this.#node, request);
        this.#close(request, { type: 'rejected', reason: 'overwritten by a later leader' });
      } else {
        this.#close(request, { type: 'indeterminate' });
      }
    }
  }

  #acknowledge(request: PendingRequest): void {
    if (request.place === null) return;
    this.#checker.requests.acknowledged(this.#node, request);
    const { term, firstIndex } = request.place;
    this.#close(request, { type: 'committed', term, firstIndex, results: request.results });
  }

  #close(request: PendingRequest, outcome: RequestOutcome): void {
    request.outcome = outcome;
    this.#open.delete(request.id);
  }
}
