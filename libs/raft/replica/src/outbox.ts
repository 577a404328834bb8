import { messageOf } from '@kiwi/kernel';
import type { Cancel, Clock } from '@kiwi/kernel';
import { abortedError, onAbort } from './abort.ts';
import { demand, ReplicaError } from './errors.ts';
import { encodeBatch } from './state/batch.ts';
import type { Batch, RequestName } from './state/batch.ts';
import { lostResult } from './state/replicated-state.ts';
import type { Answer } from './state/replicated-state.ts';

const mebibyte = 1024 * 1024;
const commandBytesMax = 16 * mebibyte;
const batchBytes = mebibyte / 4;
const waitingBytesMax = 128 * mebibyte;
/** About what a waiting call takes beside its command. */
const callBytes = 256;
const tickMs = 50;
const firstResendMs = 250;

interface OutboxOptions {
  readonly session: string;
  readonly serialsFrom?: number | undefined;
  readonly timeoutMs: number;
  readonly clock: Omit<Clock, 'wallClock'>;
  readonly appliedIndex: () => number;
  readonly isLeader: () => boolean;
  /** Passes a batch to the leader. False means that it has certainly gone nowhere. */
  readonly send: (data: Buffer) => boolean;
  readonly decodeResult: (bytes: Uint8Array) => unknown;
}

interface Call {
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: Error) => void;
  forgetSignal?: Cancel;
}

interface WaitingBatch extends Batch {
  readonly commands: Uint8Array[];
  readonly names: (RequestName | null)[];
  readonly calls: Call[];
  readonly deadlineMs: number;
  bytes: number;
  wasSent: boolean;
}

/**
 * Gathers this member's commands into numbered batches, and sends each until this member applies
 * it. The state drops repeated batches, so no leader has to answer, and no result travels.
 */
export class Outbox {
  readonly #options: OutboxOptions;
  readonly #waiting: WaitingBatch[] = [];
  /** The batch that still takes commands. */
  #open: WaitingBatch | null = null;
  /** So many of the waiting batches are on their way to the present leader. */
  #sent = 0;
  #lastNumber: number;
  #bytes = 0;
  #quietMs = 0;
  #resendMs = firstResendMs;
  #cancelTick: (() => void) | null = null;

  constructor(options: OutboxOptions) {
    this.#options = options;
    this.#lastNumber = options.serialsFrom ?? 0;
  }

  add(command: Uint8Array, name: RequestName | null, call: Call, signal?: AbortSignal): void {
    demand(command.length <= commandBytesMax, 'a command may have up to 16 MiB');
    const bytes = command.length + callBytes;
    if (this.#bytes + bytes > waitingBytesMax) {
      throw new ReplicaError('REPLICA_OVERLOADED', 'too many commands wait on this member');
    }
    const batch = (this.#open ??= this.#newBatch());
    batch.commands.push(command);
    batch.names.push(name);
    batch.calls.push(call);
    batch.bytes += bytes;
    this.#bytes += bytes;
    if (batch.bytes >= batchBytes) this.#open = null;
    if (signal) call.forgetSignal = onAbort(signal, () => this.#abort(batch, call, signal));
  }

  leaderChanged(): void {
    this.#sent = 0;
    this.#notePace(firstResendMs);
    this.#options.clock.atEndOfTurn(this.#flush);
  }

  answered(number: number, answers: readonly Answer[]): void {
    const batch = this.#waiting[0];
    if (batch?.number !== number) return;
    this.#remove(batch);
    this.#notePace(firstResendMs);
    batch.calls.forEach((call, i) => this.#settle(call, answers[i] as Answer));
  }

  overtaken(number: number): void {
    const reason = 'this member has caught up by a snapshot, which holds no result';
    this.#giveUp((batch) => batch.number <= number, 'REPLICA_UNAVAILABLE', reason);
  }

  close(reason: string): void {
    this.#cancelTick?.();
    this.#giveUp(() => true, 'REPLICA_CLOSED', reason);
  }

  /** A batch that was sent must not change, because either version of it might be applied. */
  #abort(batch: WaitingBatch, call: Call, signal: AbortSignal): void {
    if (batch.wasSent) {
      const text = 'the command may be applied: the call was aborted after it was sent';
      return call.reject(
        new ReplicaError('REPLICA_UNKNOWN_OUTCOME', text, { cause: signal.reason }),
      );
    }
    call.forgetSignal?.();
    const position = batch.calls.indexOf(call);
    const { length } = batch.commands[position] as Uint8Array;
    for (const list of [batch.commands, batch.names, batch.calls]) list.splice(position, 1);
    // Even an empty batch keeps its number and its place, so the rest of the call still counts.
    batch.bytes -= length;
    this.#bytes -= length;
    call.reject(abortedError(signal));
  }

  #newBatch(): WaitingBatch {
    const { session, clock, timeoutMs, appliedIndex } = this.#options;
    const batch: WaitingBatch = {
      session,
      number: ++this.#lastNumber,
      madeAt: appliedIndex(),
      commands: [],
      names: [],
      calls: [],
      deadlineMs: clock.now() + timeoutMs,
      bytes: 0,
      wasSent: false,
    };
    // An idle member sends at once. A busy one first hears all sockets that are ready.
    // oxlint-disable-next-line no-restricted-globals -- A tick takes no time, also in a simulation.
    if (this.#waiting.push(batch) === 1) process.nextTick(this.#flush);
    else clock.atEndOfTurn(this.#flush);
    this.#cancelTick ??= clock.schedule(tickMs, this.#tick);
    return batch;
  }

  readonly #flush = (): void => {
    this.#open = null;
    for (let batch; (batch = this.#waiting[this.#sent]) !== undefined;) {
      const { wasSent } = batch;
      const position = this.#sent++;
      // The replica may fail within `send`, and must then report an unknown outcome.
      batch.wasSent = true;
      if (this.#options.send(encodeBatch(batch, (this.#waiting[0] ?? batch).number))) continue;
      batch.wasSent = wasSent;
      this.#sent = Math.min(this.#sent, position);
      return;
    }
  };

  readonly #tick = (): void => {
    const { clock, timeoutMs, isLeader } = this.#options;
    const reason = `no majority has answered within ${timeoutMs} ms`;
    this.#giveUp(({ deadlineMs }) => deadlineMs <= clock.now(), 'REPLICA_UNAVAILABLE', reason);
    this.#cancelTick = this.#waiting.length === 0 ? null : clock.schedule(tickMs, this.#tick);
    this.#quietMs += tickMs;
    // A leader loses nothing that it has accepted, as long as it leads.
    if (this.#quietMs >= this.#resendMs && !isLeader()) {
      this.#sent = 0;
      this.#notePace(2 * this.#resendMs);
    }
    this.#flush();
  };

  #notePace(resendMs: number): void {
    this.#quietMs = 0;
    this.#resendMs = resendMs;
  }

  #giveUp(
    isOver: (batch: WaitingBatch) => boolean,
    code: 'REPLICA_UNAVAILABLE' | 'REPLICA_CLOSED',
    reason: string,
  ): void {
    for (let batch; (batch = this.#waiting[0]) !== undefined && isOver(batch);) {
      this.#remove(batch);
      // The later batches must tell the state that it need not wait for this one.
      this.#resendMs = Math.min(this.#resendMs, firstResendMs);
      const error = batch.wasSent
        ? new ReplicaError('REPLICA_UNKNOWN_OUTCOME', `the command may be applied: ${reason}`)
        : new ReplicaError(code, `the command was not sent: ${reason}`);
      for (const call of batch.calls) call.reject(error);
    }
  }

  #remove(first: WaitingBatch): void {
    this.#waiting.shift();
    for (const call of first.calls) call.forgetSignal?.();
    this.#sent = Math.max(0, this.#sent - 1);
    this.#bytes -= first.bytes;
    if (first === this.#open) this.#open = null;
  }

  #settle(call: Call, answer: Answer): void {
    if ('code' in answer) return call.reject(new ReplicaError(answer.code, answer.message));
    try {
      call.resolve(this.#options.decodeResult(answer));
    } catch (error) {
      this.#settle(call, lostResult(messageOf(error)));
    }
  }
}
