import type { Clock } from '@kiwi/raft-core';
import type { BatchBuilder, StateView } from '@kiwi/state-machine';
import type { ReadLane } from '../lanes/read-lane.ts';
import type { WriteLane } from '../lanes/write-lane.ts';
import { WriteBatch } from '../operations/batch.ts';
import type { CoordinatorClient } from '../operations/client.ts';
import type { Operation } from '../operations/operation.ts';
import type { Turn } from '../turn.ts';
import type { BatchWindow } from './batch-window.ts';

export interface OpenBatchesHost {
  readonly clock: Clock;
  readonly window: BatchWindow;
  readonly turn: Turn;
  readonly writes: WriteLane;
  readonly reads: ReadLane;
  readonly stateMachine: Pick<StateView, 'revocations'>;
}

/** Groups arriving operations into batches and passes them to the lanes. */
export class OpenBatches {
  private readonly clock: Clock;
  private readonly window: BatchWindow;
  private readonly turn: Turn;
  private readonly writes: WriteLane;
  private readonly reads: ReadLane;
  private readonly revocations: StateView['revocations'];
  /** Collects writes, and reads that follow them. */
  private writeBatch: WriteBatch | null = null;
  /** The number of its operations from earlier turns. */
  private earlier = 0;
  /** While it has fewer operations, a write needs no turn, because the batch would stay open. */
  private awaited = 0;
  /** Reads of clients that have no write in flight. */
  private readOperations: Operation[] = [];
  /** The end of the turn in which the first of them arrived, if they have stayed beyond it. */
  private readsFormedMs: number | null = null;

  constructor({ clock, window, turn, writes, reads, stateMachine }: OpenBatchesHost) {
    this.clock = clock;
    this.window = window;
    this.turn = turn;
    this.writes = writes;
    this.reads = reads;
    this.revocations = stateMachine.revocations;
  }

  /** The current batch for the log, or null. */
  get batch(): WriteBatch | null {
    return this.writeBatch;
  }

  get isEmpty(): boolean {
    return this.writeBatch === null && this.readOperations.length === 0;
  }

  /** Adds a logged operation. The caller adds its frames to the returned builder. */
  addLogged(operation: Operation): BatchBuilder {
    const { client } = operation;
    const batch = this.open();
    batch.operations.push(operation);
    if (operation.epoch !== null) batch.frames.routeAt(operation.epoch);
    if (batch.hasStamps) batch.frames.stampWith(operation.stamp);
    client.pending++;
    client.pendingInLog++;
    if (!this.turn.isScheduled && batch.operations.length >= this.awaited) this.turn.schedule();
    return batch.frames;
  }

  /**
   * Adds an operation that is not logged. It waits for writes of the same client in flight;
   * otherwise it gets a read index.
   */
  addUnlogged(operation: Operation): void {
    const client = operation.client;
    client.pending++;
    if (client.pendingInLog > 0) {
      this.open().operations.push(operation);
      client.pendingInLog++;
    } else {
      this.readOperations.push(operation);
    }
    if (!this.turn.isScheduled) this.turn.schedule();
  }

  /** Removes and returns the reads of a client that has no write in flight. */
  takeReads(client: CoordinatorClient): Operation[] {
    const taken = this.readOperations.filter((one) => one.client === client);
    if (taken.length > 0) {
      this.readOperations = this.readOperations.filter((one) => one.client !== client);
    }
    return taken;
  }

  /**
   * Requests an entry with the timestamp `timestampMinMs` or later, even if there is no write for
   * it.
   */
  requestTick(timestampMinMs: number): void {
    const batch = this.open();
    batch.tick = true;
    batch.timestampMinMs = Math.max(batch.timestampMinMs, timestampMinMs);
    this.turn.schedule();
  }

  /** Closes the batches at the end of a turn, unless the window keeps them open. */
  endTurn(): void {
    const batch = this.writeBatch;
    const operations = batch?.operations.length ?? 0;
    const isLogged = batch?.logged === true;
    const inFlight = this.writes.operationsInFlight;
    const readsInFlight = this.reads.unconfirmed;
    const first = batch?.operations[0] ?? this.readOperations.at(0);
    const all = operations + this.readOperations.length + inFlight + readsInFlight;
    const decision = this.window.decide({
      logged: isLogged ? operations : 0,
      unlogged: this.readOperations.length + (isLogged ? 0 : operations),
      hasRoom: !isLogged || this.writes.open,
      inFlight,
      batchesInFlight: this.writes.sent.length,
      readsInFlight,
      isOneClient: first !== undefined && first.client.pending >= all,
      isOnlyReading: batch === null && this.writes.idle,
      isBusy: !this.writes.idle || !this.reads.idle,
    });
    this.awaited = decision === 'delayed' ? this.window.awaitedWrites : 0;
    if (decision === 'growing') {
      if (this.readOperations.length > 0) this.readsFormedMs ??= this.clock.now();
      return;
    }
    if (decision === 'closes') {
      this.close();
      return;
    }
    this.closeReads();
    this.earlier = this.writeBatch?.operations.length ?? 0;
  }

  /** Drops the batch when nothing is left in it. */
  dropEmpty(): void {
    const batch = this.writeBatch;
    if (batch?.isEmpty !== true) return;
    batch.done = true;
    this.forgetBatch();
  }

  /**
   * Passes everything collected to the lanes. What follows becomes another entry. Reads collected
   * at the same time are answered before the batch.
   */
  close(): void {
    this.closeReads();
    const batch = this.writeBatch;
    if (batch === null) return;
    if (this.awaited > 0) this.turn.schedule();
    this.forgetBatch();
    if (batch.logged) {
      batch.readsBefore = this.reads.lastId;
      this.writes.add(batch);
    } else {
      // The batch contains only reads of clients with earlier writes in flight. It needs no entry,
      // but must wait for these writes.
      for (const operation of batch.operations) operation.client.pendingInLog--;
      this.reads.add(batch.operations, batch.formedMs, this.writes.last);
    }
  }

  /** The batch for the log that accepts operations now. */
  private open(): WriteBatch {
    if (this.writeBatch !== null && this.window.isFull(this.writeBatch)) this.close();
    return (this.writeBatch ??= new WriteBatch(this.clock.now(), this.revocations.isReplicated));
  }

  private forgetBatch(): void {
    this.writeBatch = null;
    this.earlier = 0;
    this.awaited = 0;
  }

  private closeReads(): void {
    const formedMs = this.readsFormedMs;
    this.readsFormedMs = null;
    if (this.readOperations.length === 0) return;
    const operations = this.withoutThoseOfBatch(this.readOperations);
    this.readOperations = [];
    if (operations.length > 0) this.reads.add(operations, formedMs ?? this.clock.now(), null);
  }

  /**
   * Moves reads whose clients have since sent a write into the batch with that write, before the
   * operations of this turn. Returns the other reads. At their position in the log, the moved reads
   * see a state at least as new as at a read index. Their clients get all replies together instead
   * of a few of them slightly earlier.
   */
  private withoutThoseOfBatch(operations: Operation[]): Operation[] {
    const batch = this.writeBatch;
    if (batch === null || !batch.logged) return operations;
    const ofBatch = operations.filter(({ client }) => client.pendingInLog > 0);
    if (ofBatch.length === 0) return operations;
    const others = operations.filter(({ client }) => client.pendingInLog === 0);
    for (const { client } of ofBatch) client.pendingInLog++;
    const earlier = batch.operations.splice(0, this.earlier);
    const ofTurn = ofBatch.concat(batch.operations);
    batch.operations = earlier.length === 0 ? ofTurn : earlier.concat(ofTurn);
    return others;
  }
}
