import type { CoreState } from './core-state.ts';
import type { ReadIndexResponse } from './messages.ts';
import type { MonotonicMs, NodeId, RequestId } from './types.ts';

interface Read {
  readonly id: RequestId;
  readonly askedAt: MonotonicMs;
}

/** The `readIndex` message in flight, with its reads. */
interface Question {
  readonly leader: NodeId;
  readonly id: number;
  readonly sentAt: MonotonicMs;
  readonly reads: readonly Read[];
}

/**
 * ReadIndex on a follower or learner: one message to the leader serves all waiting reads. Every
 * message has a new id, even a repeated one, so that a late answer is never used for a later read.
 */
export class ForwardedReads {
  readonly #state: CoreState;
  #lastId: number;
  #waiting: Read[] = [];
  #question: Question | null = null;

  constructor(state: CoreState) {
    this.#state = state;
    // Starts at a random number, so that an answer to an earlier incarnation of this node never
    // matches.
    this.#lastId = Math.floor(state.random.next() * 2 ** 48);
  }

  add(id: RequestId): void {
    const { leader, now, config } = this.#state;
    if (leader === null) {
      this.#state.respond(id, { type: 'notLeader', leader: null });
    } else if (this.#waiting.length >= config.limits.pendingReadsMax) {
      this.#state.respond(id, { type: 'overloaded' });
    } else {
      this.#waiting.push({ id, askedAt: now });
    }
  }

  handleResponse(from: NodeId, response: ReadIndexResponse): void {
    const question = this.#question;
    if (question === null || question.leader !== from || question.id !== response.id) return;
    this.#question = null;
    const { index, stamp } = response;
    for (const { id } of question.reads) {
      if (index === null) this.#state.respond(id, { type: 'notLeader', leader: null });
      else this.#state.respond(id, { type: 'readReady', index, stamp });
    }
  }

  /**
   * Sends a request for the waiting reads. Fails those that the current leader cannot answer any
   * more. Called after every step of a non-leader.
   */
  advance(): void {
    const { leader } = this.#state;
    if (this.#question !== null && this.#question.leader !== leader) this.fail();
    if (leader === null && this.#waiting.length > 0) this.fail();
    if (this.#question === null && this.#waiting.length > 0) this.#ask([]);
  }

  get isIdle(): boolean {
    return this.#question === null;
  }

  tick(): void {
    const { now, config } = this.#state;
    const question = this.#question;
    if (question === null || now - question.sentAt < config.heartbeatIntervalMs * 2) return;
    const since = now - config.electionTimeoutMinMs;
    const alive = question.reads.filter((read) => read.askedAt > since);
    for (const read of question.reads) {
      if (read.askedAt <= since) {
        this.#state.respond(read.id, { type: 'notLeader', leader: this.#state.leader });
      }
    }
    this.#question = null;
    // The request or its answer may be lost. Ask again for the reads that have not timed out.
    if (alive.length > 0 || this.#waiting.length > 0) this.#ask(alive);
  }

  fail(): void {
    const { leader } = this.#state;
    for (const { id } of [...(this.#question?.reads ?? []), ...this.#waiting]) {
      this.#state.respond(id, { type: 'notLeader', leader });
    }
    this.#question = null;
    this.#waiting = [];
  }

  #ask(again: readonly Read[]): void {
    const { leader, term, now, termWrite } = this.#state;
    if (leader === null) return;
    this.#lastId++;
    const reads = again.length === 0 ? this.#waiting : [...again, ...this.#waiting];
    this.#waiting = [];
    this.#question = { leader, id: this.#lastId, sentAt: now, reads };
    this.#state.send(leader, { type: 'readIndex', term, id: this.#lastId }, termWrite);
  }
}
