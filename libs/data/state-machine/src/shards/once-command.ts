import { CommandError } from '@kiwi/commands';
import type { CommandContext, DataCommand } from '@kiwi/commands';
import type { LoggedCommands } from '../entry/logged-commands.ts';
import type { Executor } from '../executor.ts';
import type { Watches } from '../sessions/watches.ts';
import { InnerReply, runInner, unlessGuarded } from './inner-reply.ts';
import type { Step } from './inner-reply.ts';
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

const replyLost = new CommandError(
  'INDETERMINATE The command may have taken effect on a machine that was lost, and its reply is gone',
);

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
        const allowed = unlessGuarded(context, steps, (step) => step.args, inner);
        if (allowed !== null) run(machine.executor, allowed, transaction !== null, context, inner);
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
  reply: InnerReply,
): void {
  if (isTransaction) {
    reply.array(steps.length);
    executor.beginTransaction();
  }
  for (const step of steps) runInner(executor, context, step, reply);
  if (isTransaction) executor.endTransaction();
}
