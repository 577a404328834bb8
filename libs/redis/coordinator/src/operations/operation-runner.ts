import { expectedKeysMax } from '@kiwi/keyspace';
import { accessRevoked } from '@kiwi/state-machine';
import type { Reader, RewindableReply, StateView } from '@kiwi/state-machine';
import type { AnsweredClients } from './answered-clients.ts';
import type { ReadTracker, CoordinatorClient } from './client.ts';
import type { Operation, Step } from './operation.ts';

/** Runs the operations that are not logged, and writes their replies. */
export class OperationRunner {
  /** The client whose operation is currently running, be it logged or not. */
  running: CoordinatorClient | null = null;
  readonly #answered: AnsweredClients;
  readonly #executor: Reader;
  readonly #gate: StateView['gate'];
  readonly #revocations: StateView['revocations'];

  constructor(
    answered: AnsweredClients,
    { executor, gate, revocations }: Pick<StateView, 'executor' | 'gate' | 'revocations'>,
  ) {
    this.#answered = answered;
    this.#executor = executor;
    this.#gate = gate;
    this.#revocations = revocations;
  }

  /**
   * Returns false if the command has paused, so that it must run again in the log.
   * @param inLog whether it waited for the log. Then it cannot pause.
   */
  run(operation: Operation, inLog: boolean): boolean {
    const { client, command, args, db, submission, action, epoch } = operation;
    const executor = this.#executor;
    this.running = client;
    if (epoch !== null && !this.#mayRun(operation, epoch)) {
      if (action === null) operation.turnBack();
      else client.turnBacks?.action(action);
    } else if (this.#revocations.refuses(operation.stamp) && this.#isRefusable(operation)) {
      client.reply.error(accessRevoked);
      client.tracking?.ended();
    } else if (command !== null) {
      executor.read(command, args, db, client.reply);
      if (executor.isPaused) {
        this.running = null;
        return false;
      }
      // A read that wants a tick loses its reply, and runs again.
      if (client.tracking && (inLog || !executor.tickWanted)) {
        client.tracking.remember(command, args);
        client.tracking.ended();
      }
    } else if (submission !== null) this.#runTogether(submission.steps, client);
    else action?.();
    this.running = null;
    this.#answered.add(client, inLog);
    return true;
  }

  /** Runs a step that is not logged. */
  runStep(step: Step, reply: RewindableReply, tracking: ReadTracker | null): void {
    if ('action' in step) step.action();
    else if (step.command !== null) {
      this.#executor.read(step.command, step.args, step.db, reply);
      tracking?.remember(step.command, step.args);
    }
  }

  /** With shards, a stamp has the version that its process got from shard 0. */
  #isRefusable({ action, epoch }: Operation): boolean {
    return action === null && (epoch === null || this.#revocations.isReplicated);
  }

  /** A read asks the gate when it runs, because its slot may have left since it arrived. */
  #mayRun(operation: Operation, epoch: number): boolean {
    const { client, submission, action } = operation;
    if (action !== null) return client.turnBacks?.hasAny !== true;
    if (this.#gate.isOpenAt(epoch)) return true;
    const calls = submission?.steps.filter((step) => 'args' in step) ?? [operation];
    return this.#gate.admitsReads(calls, epoch);
  }

  #runTogether(steps: readonly Step[], { reply, tracking = null }: CoordinatorClient): void {
    this.#executor.readTogether(reply, () => {
      for (const step of steps) this.runStep(step, reply, tracking);
    });
    tracking?.ended();
  }
}

/**
 * Prefetches the keys of the next group of operations from memory. Call it before each operation of
 * a batch.
 */
export function warmKeys(
  operations: readonly Operation[],
  position: number,
  executor: Reader,
): void {
  if (position % expectedKeysMax !== 0) return;
  const end = Math.min(position + expectedKeysMax, operations.length);
  for (let i = position; i < end; i++) {
    const { db, args } = operations[i] as Operation;
    executor.expect(db, args);
  }
  executor.warm();
}
