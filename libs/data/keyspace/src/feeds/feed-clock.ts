import { compareStreamIds } from '@kiwi/datatypes';
import type { StreamId } from '@kiwi/datatypes';
import type { KeyspaceClock } from '../keyspace-clock.ts';

/**
 * The id of a record has the feed clock's milliseconds. Its second number is the step within that
 * millisecond, three digits for the shard, and six for the place in the step, which begins at 1. So
 * the records of a step stay together when the parts of all shards are merged by id.
 *
 * A restored cluster adds its _mark_ to that number. The old cluster may still run beside it, so no
 * time can tell their ids apart.
 */
export interface FeedId extends StreamId {
  readonly ms: number;
  readonly seq: number;
}

const shardUnit = 1e6;
const stepUnit = 1e9;
/** More steps would not fit into a safe integer, so they take the next millisecond. */
const stepsPerMs = 9e6;
/** Each mark has its own range of steps. */
const stepsPerMark = 1000;
const markCount = stepsPerMs / stepsPerMark;
/** Marks also raise the digits of the shard above all shards, as no id without a mark does. */
const markedShards = 500 * shardUnit;

/**
 * The mark for a restore of a cluster that has the mark `former`, from which it always differs.
 * @param drawn a random whole number, which tells two restores of one cluster apart
 */
export function markAfter(former: number, drawn: number): number {
  const unit = stepsPerMark * stepUnit;
  const index = Math.floor(former / unit) + 1 + (drawn % (markCount - 1));
  return (index % markCount) * unit + markedShards;
}

/** Whether this id comes from a cluster with another mark. No cluster gives out a bigint. */
export function isForeignId({ seq }: StreamId, mark: number): boolean {
  if (typeof seq !== 'number') return false;
  const own = seq - mark;
  return own < 0 || own >= stepsWith(mark) * stepUnit || own % stepUnit >= markedShards;
}

function stepsWith(mark: number): number {
  return mark === 0 ? stepsPerMs : stepsPerMark;
}

/** Whether a record can have this id. A position of the clock is none. */
export function isRecordId({ seq }: StreamId): boolean {
  return typeof seq === 'number' && seq % shardUnit !== 0;
}

/** The time and the number of the next step. */
export type StoredFeedClock = readonly [ms: number, step: number];

/** Gives records their ids. It follows the log's clock, but never goes back. */
export class FeedClock {
  /** It is the same in all shards, and 0 in a cluster that no restore has made. */
  mark = 0;
  readonly #log: KeyspaceClock;
  #ms = 0;
  #step = 0;
  #place = 0;

  constructor(log: KeyspaceClock) {
    this.#log = log;
  }

  /** Whether there has ever been a feed or a mark. */
  get hasRun(): boolean {
    return this.#ms > 0;
  }

  /** Every record so far has a smaller id, and every later one a larger id. */
  get position(): FeedId {
    const { appliedMs } = this.#log;
    if (appliedMs > this.#ms) return { ms: appliedMs, seq: this.mark };
    return { ms: this.#ms, seq: this.mark + this.#step * stepUnit };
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
    const steps = Math.ceil(Math.max(0, Number(id.seq) - this.mark) / stepUnit);
    this.#step = Math.min(steps, stepsWith(this.mark)) - 1;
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
    const seq = this.mark + this.#step * stepUnit + shard * shardUnit + ++this.#place;
    return { ms: this.#ms, seq };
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
    this.#ms = ms;
    this.#step = step;
    this.#place = 0;
  }

  #nextStep(): void {
    if (++this.#step < stepsWith(this.mark)) return;
    this.#ms++;
    this.#step = 0;
  }
}
