import { accessRevoked, noStamp } from '@kiwi/state-machine';
import type { EncodedFrame, Frame, FrameSource, RewindableReply } from '@kiwi/state-machine';
import type { Host } from '../cluster/host.ts';
import type { AnsweredClients } from './answered-clients.ts';
import type { WriteBatch } from './batch.ts';
import type { CoordinatorClient, ReadTracker } from './client.ts';
import { warmKeys } from './operation-runner.ts';
import type { OperationRunner } from './operation-runner.ts';
import { isLogged } from './operation.ts';
import type { Operation, Step } from './operation.ts';
import { isAwaited, operationOf } from './unheard-operation.ts';

interface OwnFramesHost extends Host<'stateMachine'> {
  readonly runner: OperationRunner;
  readonly answered: AnsweredClients;
}

/**
 * Hands the state machine the frames of a batch of this node, which need no second parse. It runs
 * the reads between them, and answers each operation after its last frame.
 */
export class OwnFrames implements FrameSource {
  reply: RewindableReply | null = null;
  epoch = 0;
  stamp = noStamp;
  private readonly host: OwnFramesHost;
  private readonly operations: readonly Operation[];
  private readonly hasStamps: boolean;
  private readonly ended: () => void;
  private position = 0;
  /** The position within an operation that has steps. */
  private step = 0;
  /** CLIENT TRACKING within a transaction takes effect after it. */
  private tracking: ReadTracker | null = null;
  private isTurnedBack = false;
  private isRefused = false;

  constructor(
    host: OwnFramesHost,
    { operations, answers, hasStamps }: WriteBatch,
    ended: () => void,
  ) {
    this.hasStamps = hasStamps;
    this.host = host;
    this.operations = answers === null ? operations : [operationOf(answers), ...operations];
    this.ended = ended;
  }

  /** The client whose turn it is. */
  get client(): CoordinatorClient | undefined {
    return this.operations[this.position]?.client;
  }

  unanswered(): Operation[] {
    return this.operations.slice(this.position);
  }

  current(): Frame | null {
    const { runner, stateMachine } = this.host;
    const operations = this.operations;
    for (; this.position < operations.length; this.position++) {
      if (this.step === 0) warmKeys(operations, this.position, stateMachine.executor);
      const operation = operations[this.position] as Operation;
      if (operation.kind !== 'write') {
        runner.run(operation, true);
        continue;
      }
      const { client, submission } = operation;
      runner.running = client;
      this.epoch = operation.epoch ?? this.epoch;
      if (this.hasStamps) this.stamp = operation.stamp;
      this.reply = submission === null || isAwaited(operation) ? client.reply : null;
      return submission === null ? operation : (submission.steps[this.step] as EncodedFrame);
    }
    this.ended();
    return null;
  }

  advance(): void {
    const operation = this.operations[this.position] as Operation;
    const { client, command, args, submission } = operation;
    const { tracking = null } = client;
    if (this.isTurnedBack) {
      this.isTurnedBack = false;
      this.step = 0;
      operation.turnBack();
    } else if (this.isRefused) {
      this.isRefused = false;
      this.step = 0;
      client.reply.error(accessRevoked);
      client.tracking?.ended();
    } else if (submission !== null) {
      if (this.step === 0) this.tracking = tracking;
      if (this.advanceIn(submission.steps)) return;
      this.step = 0;
      submission.applied?.();
      client.tracking?.ended();
    } else if (tracking !== null && command !== null) {
      tracking.remember(command, args);
      tracking.ended();
    }
    this.position++;
    this.host.runner.running = null;
    if (submission?.isWaiting?.() === true) client.pendingInLog--;
    else this.host.answered.add(client, true);
  }

  /** A transaction or an upload is always the end of its operation. */
  skip(): void {
    this.step = this.operations[this.position]?.submission?.steps.length ?? 0;
  }

  peek(): readonly Frame[] {
    const steps = this.operations[this.position]?.submission?.steps ?? [];
    return steps.slice(this.step + 1).filter(isLogged);
  }

  /** A command that can be turned back is always the end of its operation, too. */
  turnBack(): void {
    this.isTurnedBack = true;
  }

  refuse(): void {
    this.isRefused = true;
  }

  insert(upload: Buffer | null): void {
    if (upload === null) this.skip();
  }

  pause(): void {
    this.host.runner.running = null;
  }

  /** Runs the steps up to the next logged one. Returns whether there is one. */
  private advanceIn(steps: readonly Step[]): boolean {
    const applied = steps[this.step] as EncodedFrame | undefined;
    if (applied?.command) this.tracking?.remember(applied.command, applied.args);
    while (++this.step < steps.length) {
      const step = steps[this.step] as Step;
      if (isLogged(step)) return true;
      if (this.reply !== null) this.host.runner.runStep(step, this.reply, this.tracking);
    }
    return false;
  }
}
