import type { Logger } from '@kiwi/kernel';
import type { StateView } from '@kiwi/state-machine';
import type { OpenBatches } from '../batching/open-batches.ts';
import type { Consensus } from '../cluster/consensus.ts';
import type { ReadLane } from '../lanes/read-lane.ts';
import type { WriteLane } from '../lanes/write-lane.ts';
import type { AnsweredClients } from '../operations/answered-clients.ts';
import type { ReadBatch, WriteBatch } from '../operations/batch.ts';
import { tooSlow } from '../operations/operation.ts';
import type { Operation } from '../operations/operation.ts';
import { isAwaited, unheard } from '../operations/unheard-operation.ts';
import type { CoordinatorLimits } from '../coordinator-options.ts';
import type { LongScripts } from '../scripts/long-scripts.ts';
import type { LargeCommands } from '../submitting/large-commands.ts';
import { TimeoutPolicy } from './timeout-policy.ts';
import type { TimeoutPolicyHost } from './timeout-policy.ts';
import type { WaitingCommands } from './waiting-commands.ts';

const noLeader = 'CLUSTERDOWN No leader was found in time; the command was not executed';
const outcomeUnknown =
  'INDETERMINATE No majority confirmed the command in time; it may or may not take effect';
/** The reply to a command that took effect through a snapshot. */
export const replyLost =
  'INDETERMINATE The command took effect, but this node was brought up to date by a snapshot and has no reply for it';

/** Once slots have moved or its user has lost access, the command may not have run. */
const outcomeLost =
  'INDETERMINATE This node was brought up to date by a snapshot; the command may or may not have taken effect';

/** Minimum time between two log lines about time-outs. */
const reportIntervalMs = 1_000;

export interface TimeOutsHost extends TimeoutPolicyHost {
  readonly logger: Logger;
  readonly stateMachine: StateView;
  readonly consensus: Consensus;
  readonly limits: Pick<CoordinatorLimits, 'requestTimeoutMs'>;
  readonly openBatches: OpenBatches;
  readonly writes: WriteLane;
  readonly reads: ReadLane;
  readonly waitingCommands: WaitingCommands;
  readonly largeCommands: LargeCommands;
  readonly answered: AnsweredClients;
  readonly longScripts: LongScripts;
}

/**
 * Answers operations without their result: those that waited too long, and those whose reply was
 * lost. An operation that was never sent is removed from its batch, so it is not executed. An
 * operation that was sent may still be executed.
 */
export class TimeOuts {
  readonly timeoutPolicy: TimeoutPolicy;
  readonly #host: TimeOutsHost;
  #timedOut = { notExecuted: 0, outcomeUnknown: 0 };
  #reportedMs = -Infinity;

  constructor(host: TimeOutsHost) {
    this.#host = host;
    this.timeoutPolicy = new TimeoutPolicy(host);
  }

  /** See `Coordinator.isStranded`. */
  get isStranded(): boolean {
    const { consensus, limits } = this.#host;
    return !consensus.isAlone && this.timeoutPolicy.isLeaderlessFor(limits.requestTimeoutMs);
  }

  /**
   * Answers operations that waited too long, in order for each client. Call it ten times a second.
   */
  expire(): void {
    const { clock, limits, openBatches, writes, reads, waitingCommands } = this.#host;
    const nowMs = clock.now();
    this.timeoutPolicy.refresh();
    const arrivedMs = this.timeoutPolicy.expiredArrivalMs(limits.requestTimeoutMs);
    if (this.isStranded) waitingCommands.blocked.failAll();
    const overdue = waitingCommands.takeOverdue(this.timeoutPolicy);
    for (const batch of writes.sent) this.#expireIn(batch, arrivedMs, overdue, true);
    for (const batch of writes.unsent) this.#expireIn(batch, arrivedMs, overdue, false);
    if (openBatches.batch !== null) this.#expireIn(openBatches.batch, arrivedMs, overdue, false);
    writes.dropEmpty();
    openBatches.dropEmpty();
    const { busyError } = this.#host.longScripts;
    if (busyError !== null) {
      for (const one of reads.takeIndependent()) this.#host.answered.fail(one, busyError, false);
    }
    this.#failReads(reads.takeExpired(arrivedMs));
    this.#report(nowMs);
    reads.drain();
    this.#host.largeCommands.expire(arrivedMs, this.#notExecuted);
  }

  /** Answers batches that took effect through a snapshot. */
  failSkipped(batches: readonly WriteBatch[]): void {
    for (const batch of batches) {
      this.#failReads(this.#host.reads.takeThrough(batch.readsBefore));
      this.failOperations(batch.operations);
    }
  }

  /** Answers operations that took effect through a snapshot. */
  failOperations(operations: readonly Operation[]): void {
    const { slots, revocations } = this.#host.stateMachine;
    for (const operation of operations) {
      const lost =
        slots.epoch > 0 || revocations.refuses(operation.stamp) ? outcomeLost : replyLost;
      const line = operation.kind === 'write' ? lost : tooSlow;
      this.#host.answered.fail(operation, line, true);
    }
  }

  /** The reply to an operation that has waited too long and has no effect. */
  get #notExecuted(): string {
    const { timeoutPolicy } = this;
    const hadLeader = timeoutPolicy.hadLeaderSince(
      timeoutPolicy.ago(this.#host.limits.requestTimeoutMs),
    );
    return hadLeader ? tooSlow : noLeader;
  }

  /** @param overdue operations whose own time-out has passed, wherever they are */
  #expireIn(
    batch: WriteBatch,
    arrivedMs: number,
    overdue: ReadonlySet<Operation>,
    wasSent: boolean,
  ): void {
    const { reads, clock } = this.#host;
    batch.noteArrivals(clock.now());
    const expired = batch.takeArrived(arrivedMs);
    // Reads that a client sent before a write must be answered before it.
    if (expired > 0) this.#failReads(reads.takeExpired(arrivedMs));
    const end = overdue.size > 0 ? batch.operations.length : expired;
    for (let position = 0; position < end; position++) {
      const operation = batch.operations[position] as Operation;
      if (position >= expired && !overdue.has(operation)) continue;
      if (isAwaited(operation)) this.#failIn(batch, position, operation, wasSent);
    }
  }

  #failIn(batch: WriteBatch, position: number, operation: Operation, wasSent: boolean): void {
    if (wasSent) batch.operations[position] = unheard(operation);
    else batch.withdraw(position);
    const onlyReads =
      operation.submission?.onlyReads ?? operation.command?.flags.includes('readonly');
    const mayTakeEffect = wasSent && operation.kind === 'write' && onlyReads !== true;
    this.#timedOut[mayTakeEffect ? 'outcomeUnknown' : 'notExecuted']++;
    const refusal = this.#host.consensus.suspension?.writeRefusal ?? this.#notExecuted;
    this.#host.answered.fail(operation, mayTakeEffect ? outcomeUnknown : refusal, true);
  }

  #failReads(batches: readonly ReadBatch[]): void {
    for (const batch of batches) {
      for (const operation of batch.operations.slice(batch.position)) {
        this.#timedOut.notExecuted++;
        this.#host.answered.fail(operation, this.#notExecuted, false);
      }
    }
  }

  #report(nowMs: number): void {
    const { notExecuted, outcomeUnknown } = this.#timedOut;
    if (notExecuted + outcomeUnknown === 0 || nowMs - this.#reportedMs < reportIntervalMs) return;
    this.#host.logger.warn('commands_timed_out', { notExecuted, outcomeUnknown });
    this.#timedOut = { notExecuted: 0, outcomeUnknown: 0 };
    this.#reportedMs = nowMs;
  }
}
