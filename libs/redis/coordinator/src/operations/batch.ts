import { encodeCommand } from '@kiwi/resp-protocol';
import { BatchBuilder, mayRunScript } from '@kiwi/state-machine';
import type { BatchOrigin, EncodedFrame } from '@kiwi/state-machine';
import type { Operation } from './operation.ts';
import { isAwaited, noOperation } from './unheard-operation.ts';

/** `count` operations of a batch had arrived by this time. */
interface Arrival {
  readonly operations: number;
  readonly ms: number;
}

/**
 * Operations that become one log entry. The writes are logged. Reads between them run at their
 * position when the entry is applied.
 */
export class WriteBatch {
  operations: Operation[] = [];
  frames = new BatchBuilder();
  /** The time of the first operation, in monotonic ms. */
  readonly formedMs: number;
  /** Whether its entry has the stamps of its operations, which needs the ninth revision. */
  readonly hasStamps: boolean;
  /** Position in this node's sequence; 0 until first sent. */
  sequence = 0;
  /** The entry's bytes, kept for sending again until the entry is applied. */
  entry: Buffer | null = null;
  /** The id of the last read batch formed before this one. Reads up to it are answered first. */
  readsBefore = 0;
  /** Lowest timestamp that the leader may assign to the entry. */
  timestampMinMs = 0;
  /** Whether an entry is needed even without writes, to advance the log's clock. */
  tick = false;
  /** Whether it must not be sent yet, because its `RollCall` lacks answers. */
  isHeld = false;
  /** The result of its roll call. Null if nobody was asked or has answered. */
  answers: EncodedFrame | null = null;
  /** Applied, or dropped before it was sent. */
  done = false;
  /**
   * The arrivals are in ascending order. The list is empty for nearly all batches, because they are
   * applied before `noteArrivals` is called.
   */
  readonly #arrivals: Arrival[] = [];
  /** The number of operations counted in `#arrivals` so far. */
  #noted = 0;
  /** Whether `frames` contains commands that were removed from `operations`. */
  #isThinned = false;

  constructor(formedMs: number, hasStamps = false) {
    this.formedMs = formedMs;
    this.hasStamps = hasStamps;
  }

  /** Whether the batch must go through the log. */
  get logged(): boolean {
    return this.tick || this.frames.commandCount > 0;
  }

  /** Whether a client waits for any of its operations. */
  get isAwaited(): boolean {
    return this.operations.some(isAwaited);
  }

  get mayRunScript(): boolean {
    return this.operations.some(hasScript);
  }

  /** Whether there is nothing left to do. */
  get isEmpty(): boolean {
    return !this.tick && this.operations.every((operation) => operation === noOperation);
  }

  /** Records that the operations added since the last call have arrived by now. */
  noteArrivals(nowMs: number): void {
    const operations = this.operations.length;
    if (operations === this.#noted) return;
    this.#noted = operations;
    this.#arrivals.push({ operations, ms: nowMs });
  }

  /**
   * The number of operations, counted from the first one, that had arrived by this time. Returns 0
   * when it has not grown since the last call.
   */
  takeArrived(ms: number): number {
    let count = 0;
    for (
      let [first] = this.#arrivals;
      first !== undefined && first.ms <= ms;
      [first] = this.#arrivals
    ) {
      count = first.operations;
      this.#arrivals.shift();
    }
    return count;
  }

  /** Removes an operation from a batch that was never sent. */
  withdraw(position: number, replacement = noOperation): void {
    this.operations[position] = replacement;
    this.#isThinned = true;
  }

  /** Makes it a batch that was never sent, because the log will skip its entry. */
  recall(): void {
    this.sequence = 0;
    this.entry = null;
    this.#isThinned = true;
  }

  /** Encodes the entry of a batch that was never sent. */
  buildEntry(origin: BatchOrigin): Buffer {
    if (this.#isThinned) {
      this.#isThinned = false;
      this.entry = null;
      this.frames = framesOf(this);
    }
    if (this.entry !== null) return this.entry;
    const { frames, answers } = this;
    if (answers !== null) frames.prepend(answers.frame);
    return (this.entry = frames.build(origin, this.timestampMinMs));
  }
}

function hasScript({ command, args, submission }: Operation): boolean {
  if (submission === null) return mayRunScript(command, args);
  return submission.steps.some(
    (step) => 'command' in step && mayRunScript(step.command, step.args),
  );
}

function framesOf({ operations, hasStamps }: WriteBatch): BatchBuilder {
  const frames = new BatchBuilder();
  for (const { kind, command, args, db, frame, submission, epoch, stamp } of operations) {
    if (kind !== 'write') continue;
    if (epoch !== null) frames.routeAt(epoch);
    if (hasStamps) frames.stampWith(stamp);
    const own = command === null ? [] : [{ db, frame: frame ?? encodeCommand(args) }];
    for (const { db, frame } of submission?.frames ?? own) frames.add(db, frame, 0, frame.length);
  }
  return frames;
}

/** Operations that need a read index but no entry. */
export class ReadBatch {
  readonly operations: Operation[];
  readonly formedMs: number;
  /** Starts at 1 and increases by one per read batch. Deferred reads that go on have 0. */
  readonly id: number;
  /**
   * This node's write batch that must be applied first, because it contains earlier writes of the
   * same clients.
   */
  readonly after: WriteBatch | null;
  /** The next operation to run. Above 0 when a read had to wait for the log's clock. */
  position = 0;
  /** Whether it waits for an entry with a later timestamp; see `Executor.tickWanted`. */
  needsTick = false;

  constructor(id: number, operations: Operation[], formedMs: number, after: WriteBatch | null) {
    this.id = id;
    this.operations = operations;
    this.formedMs = formedMs;
    this.after = after;
  }
}
