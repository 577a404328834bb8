import { compareStreamIds } from '@kiwi/datatypes';
import type { StreamId } from '@kiwi/datatypes';
import type { KeyspaceClock } from '../keyspace-clock.ts';

/**
 * The id of a record has the feed clock's milliseconds. Its second number is the step within that
 * millisecond, three digits for the shard, and six for the place in the step, which begins at 1. So
 * the records of a step stay together when the parts of all shards are merged by id.
 */
export interface FeedId extends StreamId {
  readonly ms: number;
  readonly seq: number;
}

const shardUnit = 1e6;
const stepUnit = 1e9;
/** More steps would not fit into a safe integer, so they take the next millisecond. */
const stepsPerMs = 9e6;

/** Whether a record can have this id. A position of the clock is none. */
export function isRecordId({ seq }: StreamId): boolean {
  return typeof seq === 'number' && seq % shardUnit !== 0;
}

/** The time and the number of the next step. */
export type StoredFeedClock = readonly [ms: number, step: number];

/** Gives records their ids. It follows the log's clock, but never goes back. */
export class FeedClock {
  readonly #log: KeyspaceClock;
  #ms = 0;
  #step = 0;
  #place = 0;

  constructor(log: KeyspaceClock) {
    this.#log = log;
  }

  /** Whether there has ever been a feed. */
  get hasRun(): boolean {
    return this.#ms > 0;
  }

  /** Every record so far has a smaller id, and every later one a larger id. */
  get position(): FeedId {
    const { appliedMs } = this.#log;
    if (appliedMs > this.#ms) return { ms: appliedMs, seq: 0 };
    return { ms: this.#ms, seq: this.#step * stepUnit };
  }

  /** Takes the time of the log. Call it before that is set back. */
  catchUp(): void {
    if (this.#log.appliedMs <= this.#ms) return;
    this.#ms = this.#log.appliedMs;
    this.#step = 0;
  }

  /** Makes sure that no later record gets this id or a smaller one. */
  raise(id: StreamId): void {
    this.catchUp();
    if (compareStreamIds(id, this.position) <= 0) return;
    this.#ms = Number(id.ms);
    this.#step = Math.min(Math.ceil(Number(id.seq) / stepUnit), stepsPerMs) - 1;
    this.#nextStep();
  }

  /** Moves the position on without a record. */
  skipStep(): void {
    this.catchUp();
    this.#nextStep();
  }

  /** The id of the next record in the running step. */
  nextId(shard: number): FeedId {
    if (this.#place === 0) this.catchUp();
    else if (this.#place === shardUnit - 1) this.endStep();
    return { ms: this.#ms, seq: this.#step * stepUnit + shard * shardUnit + ++this.#place };
  }

  endStep(): void {
    if (this.#place === 0) return;
    this.#place = 0;
    this.#nextStep();
  }

  stored(): StoredFeedClock {
    return [this.#ms, this.#step];
  }

  replaceWith([ms, step]: StoredFeedClock): void {
    [this.#ms, this.#step, this.#place] = [ms, step, 0];
  }

  #nextStep(): void {
    if (++this.#step < stepsPerMs) return;
    this.#ms++;
    this.#step = 0;
  }
}
