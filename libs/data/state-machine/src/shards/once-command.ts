import { CommandError, noRoomMidway, obeysSizeLimits, replyTooLarge } from '@kiwi/commands';
import type { CommandContext, DataCommand } from '@kiwi/commands';
import { wholeValueBytesMax } from '@kiwi/keyspace';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import type { ReplyLimit } from '@kiwi/resp-protocol';
import type { LoggedCommands } from '../entry/logged-commands.ts';
import type { Executor } from '../executor.ts';
import { droppedReply, writeReplyBytesMax } from '../memory/write-replies.ts';
import type { Watches } from '../sessions/watches.ts';
import { readOnce } from './once-frame.ts';
import type { Receipts } from './receipts.ts';

/** What the command needs of the state machine. */
interface OnceHost {
  readonly receipts: Receipts;
  readonly watches: Watches;
  readonly commands: LoggedCommands;
  readonly executor: Executor;
  readonly gate: {
    readonly routedAt: number;
    isOpenAt(epoch: number): boolean;
    admits(calls: readonly Step[], isTransaction: boolean): boolean;
  };
}

interface Step {
  readonly command: DataCommand;
  readonly args: readonly string[];
  readonly db: number;
}

const replyLost = new CommandError(
  'INDETERMINATE The command may have taken effect on a machine that was lost, and its reply is gone',
);

const tooLarge = replyTooLarge(wholeValueBytesMax, 'Ask for less in one transaction.');

/** Every member builds these replies, so their limit cannot depend on its own memory. */
class InnerLimit implements ReplyLimit {
  readonly #context: CommandContext;
  readonly #reply: ReplyEncoder;
  readonly #isRead: boolean;
  readonly #mark: number;
  #isDropped = false;

  constructor(context: CommandContext, reply: ReplyEncoder, command: DataCommand) {
    this.#context = context;
    this.#reply = reply;
    this.#isRead = command.flags.includes('readonly') && command.runsScript !== true;
    this.#mark = reply.length;
  }

  check(length: number): void {
    const context = this.#context;
    if (this.#isRead) {
      if (obeysSizeLimits(context) && length > wholeValueBytesMax) throw tooLarge;
      if (length > (context.room?.freeBytes ?? Infinity)) throw noRoomMidway;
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

/** The client's reply gets these errors within a bulk string, so it cannot count them. */
class InnerReply extends ReplyEncoder {
  readonly #executor: Executor;

  constructor(executor: Executor) {
    super();
    this.#executor = executor;
  }

  override error(line: string): void {
    this.#executor.failedWithin(line);
    super.error(line);
  }
}

/**
 * The logged command `ONCE`. Every node keeps the reply of the calls in it, so that any of them can
 * answer a retry. Its own reply is a bulk string that contains theirs. That is empty if they were
 * turned back, which is their outcome for good: their sender takes a new ticket.
 */
export function onceCommand(machine: OnceHost): DataCommand {
  return {
    name: 'once',
    arity: -2,
    group: 'server',
    flags: ['noscript'],
    categories: [],
    keys: [],
    since: '7.2.0',
    summary: 'Runs a write that was forwarded from another machine, unless it has run before.',
    complexity: 'Depends on the write.',
    isLogged: true,
    runsScript: true,
    work: 'constant',
    handler: (context, args, reply) => {
      const { receipts, watches, commands, gate } = machine;
      const request = readOnce(args);
      const { ticket, serialSeen, transaction } = request;
      const isUnchanged =
        transaction === null ||
        transaction.watcher === null ||
        watches.release(transaction, transaction.watcher);
      if (!receipts.isNew(ticket, serialSeen, context.nowMs)) {
        const known = receipts.replyTo(ticket);
        if (known === undefined) throw replyLost;
        return reply.bulk(known);
      }
      const inner = new InnerReply(machine.executor);
      inner.protocol = request.protocol;
      const db = context.db.index;
      const steps = request.calls.map((args) => ({ command: commands.commandOf(args), args, db }));
      if (!isUnchanged) inner.nullArray();
      else if (gate.isOpenAt(gate.routedAt) || gate.admits(steps, transaction !== null)) {
        run(machine.executor, steps, transaction !== null, context, inner);
      }
      const output = inner.take();
      const text = typeof output === 'string' ? output : output.join('');
      receipts.add(ticket, text, context.nowMs);
      reply.bulk(text);
    },
  };
}

function run(
  executor: Executor,
  steps: readonly Step[],
  isTransaction: boolean,
  context: CommandContext,
  reply: ReplyEncoder,
): void {
  if (isTransaction) {
    reply.array(steps.length);
    executor.beginTransaction();
  }
  const isLimited = obeysSizeLimits(context);
  for (const { command, args, db } of steps) {
    if (isLimited && reply.length > wholeValueBytesMax) reply.error(tooLarge.message);
    else {
      const limit = new InnerLimit(context, reply, command);
      executor.runWithin(command, args, db, reply, limit);
      limit.end();
    }
  }
  if (isTransaction) executor.endTransaction();
}
