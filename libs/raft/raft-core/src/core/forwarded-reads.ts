import type { CoreState } from './core-state.ts';
import type { ReadIndexResponse } from './messages.ts';
import { ReadWindow } from './read-window.ts';
import type { LogIndex, MonotonicMs, NodeId, RequestId, Term } from './types.ts';

interface Read {
  readonly id: RequestId;
  readonly askedAt: MonotonicMs;
}

/** A `readIndex` message in flight, with its reads. */
interface Question {
  readonly leader: NodeId;
  readonly id: number;
  readonly sentAt: MonotonicMs;
  /** The driver's time, which is finer than that of the ticks. */
  readonly clockAtSend: MonotonicMs | null;
  readonly reads: readonly Read[];
}

/** A read with its answer. */
interface AnsweredRead {
  readonly id: RequestId;
  readonly term: Term;
  readonly index: LogIndex;
  readonly stamp: number;
}

/**
 * ReadIndex on a follower or learner: one message to the leader serves all waiting reads. Every
 * message has a new id, even a repeated one, so that a late answer is never used for a later read.
 */
export class ForwardedReads {
  readonly #state: CoreState;
  readonly #window = new ReadWindow(1);
  #lastId: number;
  #waiting: Read[] = [];
  /** In the order in which they were sent. */
  #questions: Question[] = [];
  /**
   * Reads that wait for the commit of their index. With `RaftConfig.followerCommit` it may only be
   * offered, and the log of the next leader may never reach it.
   */
  readonly #held: AnsweredRead[] = [];
  /** The `clockAtSend` of the question that this step has answered. */
  #answeredClock: MonotonicMs | null = null;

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
    } else if (this.#waiting.length + this.#held.length >= config.limits.pendingReadsMax) {
      this.#state.respond(id, { type: 'overloaded' });
    } else {
      this.#waiting.push({ id, askedAt: now });
    }
  }

  /** An answer also serves the reads of earlier questions, which had arrived before its own. */
  handleResponse(from: NodeId, response: ReadIndexResponse): void {
    const last = this.#questions.findLastIndex(
      ({ leader, id }) => leader === from && id === response.id,
    );
    const { term, index, stamp } = response;
    const mayBeOffered = this.#state.config.followerCommit === true;
    for (const { reads, clockAtSend } of this.#questions.splice(0, last + 1)) {
      this.#answeredClock = clockAtSend;
      for (const { id } of reads) {
        if (index === null) this.#state.respond(id, { type: 'notLeader', leader: null });
        else if (mayBeOffered) this.#held.push({ id, term, index, stamp });
        else this.#state.respond(id, { type: 'readReady', index, stamp });
      }
    }
  }

  /**
   * Sends a request for the waiting reads. Fails those that the current leader cannot answer any
   * more. Called after every step of a non-leader, with the start time of the step if it is known.
   */
  advance(now: MonotonicMs | null): void {
    const { leader } = this.#state;
    this.#window.answered(this.#answeredClock, now);
    this.#answeredClock = null;
    if (this.#held.length > 0) this.#answerCommitted();
    if (!this.isIdle && this.#questions[0]?.leader !== leader) this.fail();
    if (this.#waiting.length === 0) return;
    if (leader === null) this.fail();
    else if (this.#window.hasRoom(this.#questions.length, now)) this.#ask(now);
  }

  get isIdle(): boolean {
    return this.#questions.length === 0;
  }

  tick(): void {
    if (this.isIdle) return;
    const { now, config, clockAtTick } = this.#state;
    this.#failOverdue();
    const last = this.#questions.at(-1);
    // The question or its answer may be lost. It stays valid, because the way may only be long.
    if (last !== undefined && now - last.sentAt >= config.heartbeatIntervalMs * 2) {
      this.#ask(clockAtTick);
    }
  }

  fail(): void {
    this.#refuse(this.#held.splice(0));
    this.#refuse([...this.#questions.flatMap(({ reads }) => reads), ...this.#waiting]);
    this.#questions = [];
    this.#waiting = [];
  }

  #answerCommitted(): void {
    const { log, term } = this.#state;
    if (this.#held[0]?.term !== term) return this.#refuse(this.#held.splice(0));
    let count = 0;
    for (const { id, index, stamp } of this.#held) {
      if (index > log.commitIndex) break;
      this.#state.respond(id, { type: 'readReady', index, stamp });
      count++;
    }
    this.#held.splice(0, count);
  }

  /** Drops the oldest questions until one has a read that is younger than an election time-out. */
  #failOverdue(): void {
    const { now, config } = this.#state;
    const isAlive = ({ askedAt }: Read) => now - askedAt < config.electionTimeoutMinMs;
    const first = this.#questions.findIndex(({ reads }) => reads.some(isAlive));
    for (const { reads } of this.#questions.splice(0, first < 0 ? Infinity : first)) {
      this.#refuse(reads);
    }
  }

  #refuse(reads: readonly Pick<Read, 'id'>[]): void {
    const { leader } = this.#state;
    for (const { id } of reads) this.#state.respond(id, { type: 'notLeader', leader });
  }

  #ask(clockAtSend: MonotonicMs | null): void {
    const { leader, term, now, termWrite } = this.#state;
    if (leader === null) return;
    this.#lastId++;
    const id = this.#lastId;
    this.#questions.push({ leader, id, sentAt: now, clockAtSend, reads: this.#waiting });
    this.#waiting = [];
    this.#window.sent(clockAtSend);
    this.#state.send(leader, { type: 'readIndex', term, id }, termWrite);
  }
}
