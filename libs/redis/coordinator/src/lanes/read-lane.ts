import type { Keyspace } from '@kiwi/keyspace';
import type { Reader } from '@kiwi/state-machine';
import type { Host } from '../cluster/host.ts';
import type { AnsweredClients } from '../operations/answered-clients.ts';
import { ReadBatch } from '../operations/batch.ts';
import type { WriteBatch } from '../operations/batch.ts';
import type { CoordinatorClient } from '../operations/client.ts';
import { warmKeys } from '../operations/operation-runner.ts';
import type { OperationRunner } from '../operations/operation-runner.ts';
import type { Operation } from '../operations/operation.ts';
import type { CoordinatorObserver } from '../coordinator-options.ts';
import { retryMs } from './leader-link.ts';
import { PostponedReads } from './postponed-reads.ts';

/**
 * A client with this much output gets it before the rest of the batch runs. It then parses its
 * replies meanwhile, and the next client reuses a buffer that is still in the CPU cache.
 */
const earlyBytesMin = 4096;

export interface ReadLaneHost extends Host<'clock' | 'stateMachine' | 'consensus' | 'turn'> {
  /** Returns a uniform number in [0, 1). */
  readonly random: () => number;
  readonly keyspace: Keyspace;
  readonly runner: OperationRunner;
  readonly answered: AnsweredClients;
  readonly observer?: CoordinatorObserver;
  /**
   * It is called when a read has found a key whose expiry is not in the log yet. Requests an entry
   * with this timestamp or a later one.
   */
  readonly onTickWanted: (timestampMinMs: number) => void;
  /** It is called when a script that only reads takes long. */
  readonly onLongRead: (operation: Operation) => void;
}

/**
 * Reads that need no log entry. Each batch requests one read index (ReadIndex, Raft thesis section
 * 6.4), and batches are answered in the order in which they were formed. A write batch of this node
 * answers all read batches formed before it first. It was proposed after those reads had arrived,
 * so its position in the log is a valid read index for them.
 */
export class ReadLane {
  readonly postponed: PostponedReads;
  readonly #host: ReadLaneHost;
  readonly #executor: Reader;
  #waiting: ReadBatch[] = [];
  #lastId = 0;
  /** Batches up to this id have a read index… */
  #readyThrough = 0;
  /** …with this clock. */
  #readyStamp: number | null = null;
  #retrying = false;
  /** The batch whose operations are running. */
  #running: ReadBatch | null = null;
  /**
   * This node's state contains everything that was acknowledged before this time in ms.
   * `#freshStamp` is the clock of that read index.
   */
  #freshAsOfMs = -Infinity;
  #freshStamp: number | null = null;

  constructor(host: ReadLaneHost) {
    this.#host = host;
    this.postponed = new PostponedReads(host.keyspace, host.turn);
    this.#executor = host.stateMachine.executor;
  }

  /** Id of the last batch, or 0 before the first. */
  get lastId(): number {
    return this.#lastId;
  }

  get idle(): boolean {
    return this.#waiting.length === 0;
  }

  /** The number of operations in the last batch, while it has no read index. */
  get unconfirmed(): number {
    return this.#lastId > this.#readyThrough ? (this.#waiting.at(-1)?.operations.length ?? 0) : 0;
  }

  /**
   * Adds a batch and requests its read index. `after` is a write batch of this node that must be
   * applied first.
   */
  add(operations: Operation[], formedMs: number, after: WriteBatch | null): void {
    const batch = new ReadBatch(++this.#lastId, operations, formedMs, after);
    this.#waiting.push(batch);
    this.#ask(batch.id);
  }

  /**
   * Answers a read from this node's state, if the state is known to contain everything acknowledged
   * up to `maxAgeMs` ago. That is the case when a read index requested since then has been applied.
   * Do not call it inside `apply`.
   */
  answerNow(operation: Operation, maxAgeMs: number): boolean {
    if (this.#host.clock.now() - this.#freshAsOfMs > maxAgeMs) return false;
    const { isPaused, slots } = this.#host.stateMachine;
    // A member that lags behind its client's table would turn back what its shard takes.
    if (isPaused || (operation.epoch ?? 0) > slots.epoch) return false;
    const executor = this.#executor;
    operation.client.pending++;
    if (this.postponed.postponeIfCold(operation)) return true;
    executor.beginReads(this.#freshStamp, this.#seed());
    this.#runOne(operation);
    if (!executor.tickWanted) return true;
    executor.takeBack(operation.client.reply);
    return false;
  }

  /**
   * Answers all reads that were formed before a write batch of this node, at its position in the
   * log. The executor has begun the entry.
   */
  runBefore(id: number): void {
    while (this.#waiting[0] !== undefined && this.#waiting[0].id <= id) {
      const batch = this.#waiting.shift() as ReadBatch;
      this.#running = batch;
      // This entry may be older than deferred reads, and its clock would show them expired keys.
      const isEarly = batch.id === 0 && this.#executor.nowMs < (this.#readyStamp ?? 0);
      for (; batch.position < batch.operations.length; batch.position++) {
        warmKeys(batch.operations, batch.position, this.#executor);
        const operation = batch.operations[batch.position] as Operation;
        if (isEarly && this.postponed.putBack(operation)) continue;
        if (!this.postponed.postpone(operation)) this.#runOne(operation);
      }
      this.#observe(batch);
    }
  }

  /** Answers the batches that have a read index and wait for nothing else. */
  drain(): void {
    if (this.postponed.hasResumed) {
      // They have had their read index, and their clients may have later reads in any batch.
      const operations = this.postponed.takeResumed();
      this.#waiting.unshift(new ReadBatch(0, operations, this.#host.clock.now(), null));
    }
    if (this.#waiting.length === 0 || (this.#waiting[0] as ReadBatch).id > this.#readyThrough) {
      return;
    }
    if (this.#host.stateMachine.isPaused) return;
    this.#executor.beginReads(this.#readyStamp, this.#seed());
    let batch = this.#waiting[0];
    while (batch !== undefined && batch.id <= this.#readyThrough) {
      if (batch.needsTick || (batch.after !== null && !batch.after.done)) return;
      if (!this.#run(batch)) return;
      this.#waiting.shift();
      this.#observe(batch);
      batch = this.#waiting[0];
    }
  }

  /**
   * Removes and returns the batches formed up to `formedMs`, except those whose clients still wait
   * for an earlier write.
   */
  takeExpired(formedMs: number): ReadBatch[] {
    const kept = this.#waiting.findIndex(
      (batch) =>
        batch.formedMs > formedMs || (batch.after?.done === false && batch.after.isAwaited),
    );
    return this.#waiting.splice(0, kept < 0 ? this.#waiting.length : kept);
  }

  /** Removes and returns the operations of clients that have no write in flight. */
  takeIndependent(): Operation[] {
    const taken: Operation[] = [];
    for (const batch of this.#waiting) {
      const rest = batch.operations.splice(batch.position);
      for (const one of rest) (one.client.pendingInLog === 0 ? taken : batch.operations).push(one);
    }
    return taken;
  }

  /** Removes and returns the operations of a client behind the one that is running. */
  takeLater(client: CoordinatorClient): Operation[] {
    const running = this.#running;
    const later: Operation[] = [];
    for (const batch of new Set(running === null ? this.#waiting : [running, ...this.#waiting])) {
      const start = batch === running ? batch.position + 1 : batch.position;
      const rest = batch.operations.splice(start);
      for (const one of rest) (one.client === client ? later : batch.operations).push(one);
    }
    return later;
  }

  /** Removes and returns the batches up to this one. */
  takeThrough(id: number): ReadBatch[] {
    const kept = this.#waiting.findIndex((batch) => batch.id > id);
    return this.#waiting.splice(0, kept < 0 ? this.#waiting.length : kept);
  }

  /** Runs a batch to its end, or until a read must wait for the log's clock. */
  #run(batch: ReadBatch): boolean {
    const executor = this.#executor;
    this.#running = batch;
    for (; batch.position < batch.operations.length; batch.position++) {
      warmKeys(batch.operations, batch.position, executor);
      const operation = batch.operations[batch.position] as Operation;
      if (this.postponed.postpone(operation)) continue;
      this.#runOne(operation);
      if (executor.tickWanted) {
        executor.takeBack(operation.client.reply);
        operation.client.pending++;
        batch.needsTick = true;
        this.#host.onTickWanted(executor.nowMs);
        return false;
      }
      const { client } = operation;
      if (client.pending === 0 && (client.reply.length ?? 0) >= earlyBytesMin) client.flush?.();
    }
    return true;
  }

  #runOne(operation: Operation): void {
    if (this.#host.runner.run(operation, false)) return;
    this.#executor.forgetRead();
    this.#host.onLongRead(operation);
  }

  #ask(id: number, again = false): void {
    const askedMs = this.#host.clock.now();
    this.#host.consensus.raft.readIndex().then(
      (point) => {
        if (askedMs > this.#freshAsOfMs) {
          this.#freshAsOfMs = askedMs;
          this.#freshStamp = point.stamp;
        }
        if (id > this.#readyThrough) {
          this.#readyThrough = id;
          this.#readyStamp = point.stamp;
        }
        this.drain();
      },
      () => {
        const reason = again ? (this.#host.consensus.suspension?.readRefusal ?? null) : null;
        if (reason === null) this.#retryLater();
        else this.#fail(reason);
      },
    );
  }

  /**
   * Answers batches without a read index with an error, except those that must wait for a write.
   */
  #fail(reason: string): void {
    let batch = this.#waiting[0];
    while (batch !== undefined && (batch.after === null || batch.after.done)) {
      this.#waiting.shift();
      for (const operation of batch.operations.slice(batch.position)) {
        this.#host.answered.fail(operation, reason, false);
      }
      batch = this.#waiting[0];
    }
    if (batch !== undefined) this.#retryLater();
  }

  /**
   * One request serves all waiting batches, because a later read index is also valid for earlier
   * reads.
   */
  #retryLater(): void {
    if (this.#retrying) return;
    this.#retrying = true;
    const { clock, consensus } = this.#host;
    if (consensus.isStopped) return;
    clock.schedule(retryMs, () => {
      this.#retrying = false;
      if (this.#waiting.length > 0) this.#ask(this.#lastId, true);
    });
  }

  /** The seed for the randomness of reads. */
  #seed(): number {
    return this.#host.random() * 0x100000000;
  }

  #observe({ id, operations, formedMs }: ReadBatch): void {
    if (id === 0) return;
    const { observer, clock } = this.#host;
    observer?.readBatch(operations.length, clock.now() - formedMs);
  }
}
