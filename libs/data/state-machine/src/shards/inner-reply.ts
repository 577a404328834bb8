import {
  conditionsHold,
  execGuard,
  outOfMemoryMidway,
  obeysSizeLimits,
  replyTooLarge,
} from '@kiwi/commands';
import type { CommandContext, DataCommand } from '@kiwi/commands';
import { wholeValueBytesMax } from '@kiwi/keyspace';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import type { ReplyLimit } from '@kiwi/resp-protocol';
import type { Executor } from '../executor.ts';
import { droppedReply, writeReplyBytesMax } from '../memory/write-replies.ts';

export interface Step {
  readonly command: DataCommand;
  readonly args: readonly string[];
  readonly db: number;
}

const tooLarge = replyTooLarge(wholeValueBytesMax, 'Ask for less in one transaction.');

/** Every member builds these replies, so their limit cannot depend on its own memory. */
class InnerLimit implements ReplyLimit {
  readonly #context: CommandContext;
  readonly #reply: ReplyEncoder;
  readonly #command: DataCommand;
  readonly #mark: number;
  #isDropped = false;

  constructor(context: CommandContext, reply: ReplyEncoder, command: DataCommand) {
    this.#context = context;
    this.#reply = reply;
    this.#command = command;
    this.#mark = reply.length;
  }

  check(length: number): void {
    const context = this.#context;
    if (this.#command.flags.includes('readonly') && this.#command.runsScript !== true) {
      if (obeysSizeLimits(context) && length > wholeValueBytesMax) throw tooLarge;
      if (length > (context.capacity?.freeBytes ?? Infinity)) throw outOfMemoryMidway;
      return;
    }
    // A write must run to its end.
    this.#isDropped ||= length > writeReplyBytesMax(context);
    if (this.#isDropped) this.#reply.rewind(this.#mark);
  }

  /** Call it after the command. */
  end(): void {
    if (!this.#isDropped) return;
    this.#reply.rewind(this.#mark);
    this.#reply.error(droppedReply);
  }
}

/** The client's reply gets these errors already encoded, so it cannot count them. */
export class InnerReply extends ReplyEncoder {
  lastError: string | null = null;
  readonly #executor: Executor;

  constructor(executor: Executor) {
    super();
    this.#executor = executor;
  }

  override error(line: string): void {
    this.lastError = line;
    this.#executor.failedWithin(line);
    super.error(line);
  }
}

/** Runs a call from the handler of a logged command, which keeps its reply on every member. */
export function runInner(
  executor: Executor,
  context: CommandContext,
  { command, args, db }: Step,
  reply: InnerReply,
): void {
  if (reply.length > wholeValueBytesMax && obeysSizeLimits(context)) {
    return reply.error(tooLarge.message);
  }
  const limit = new InnerLimit(context, reply, command);
  executor.runWithin(command, args, db, reply, limit);
  limit.end();
}

/** The steps of a transaction after its conditions. If those fail, it replies and returns null. */
export function unlessGuarded<Call>(
  { db }: CommandContext,
  calls: readonly Call[],
  argsOf: (call: Call) => readonly string[],
  reply: InnerReply,
): readonly Call[] | null {
  const guard = calls[0] === undefined ? [] : argsOf(calls[0]);
  if (guard[0] !== execGuard.name) return calls;
  const outcome = conditionsHold(db, guard);
  if (outcome === true) return calls.slice(1);
  if (outcome === false) reply.nullArray();
  else reply.error(outcome);
  return null;
}
