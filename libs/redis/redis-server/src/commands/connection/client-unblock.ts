import type { RewindableReply } from '@kiwi/state-machine';
import { OwnRequest } from '../../access/catch-up.ts';
import { totalOf } from '../../processes/ask-processes.ts';
import { unblockClient } from '../../processes/client-topics.ts';
import { askOthers, othersInScope } from '../../session/ask-others.ts';
import type { UnblockReason } from '../../session/later-reply.ts';
import type { SessionCommand } from '../../session/session-command.ts';
import { shuttingDown } from '../../session/session-wait.ts';
import type { Session } from '../../session/session.ts';
import { forAdmins } from './client-command.ts';

/** What a client can ask for. */
type Reason = Exclude<UnblockReason, 'shutdown'>;

/** The reply of a command whose wait another client ended with an error. */
export const unblockedError = 'UNBLOCKED client unblocked via CLIENT UNBLOCK';

/** How to end a wait that is in the log. */
const endings = {
  timeout: (reply: RewindableReply) => reply.nullArray(),
  error: (reply: RewindableReply) => reply.error(unblockedError),
  shutdown: (reply: RewindableReply) => reply.error(shuttingDown),
};

/** Returns the session and the requested ending, or an error line. */
function targetOf(
  session: Session,
  args: readonly string[],
): [Session | undefined, Reason] | string {
  const [, , idText = '', reason = 'TIMEOUT'] = args;
  if (args.length > 4) {
    return `ERR unknown subcommand or wrong number of arguments for '${args[1]}'. Try CLIENT HELP.`;
  }
  const ending = reason.toLowerCase();
  if (ending !== 'timeout' && ending !== 'error') {
    return 'ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR';
  }
  if (!/^-?\d{1,19}$/.test(idText)) return 'ERR value is not an integer or out of range';
  return [session.context.sessions.get(Number(idText)), ending];
}

/**
 * Ends a wait for a client of another process. Resolves with whether that came before any other
 * end, and rejects if the log does not tell.
 */
export async function unblockForDistant(blocked: Session, reason: UnblockReason): Promise<boolean> {
  const elsewhere = blocked.destination.unblock?.(endings[reason]) ?? null;
  if (elsewhere !== null) return elsewhere;
  if (!blocked.isBlocked) return blocked.laterReply.unblock(reason);
  let isEnded = false;
  const failure = await new Promise<string | null>((resolve) => {
    blocked.context.coordinator.unblockFor(new OwnRequest(resolve), blocked, (reply) => {
      isEnded = true;
      endings[reason](reply);
    });
  });
  if (failure !== null) throw new Error(failure);
  return isEnded;
}

/** Runs the command and replies, if the id is of another process. Returns whether it is. */
function unblockDistant(session: Session, id: string, reason: Reason): boolean {
  const { reply } = session;
  const owners = othersInScope(session, [Number(id)]);
  if (owners.length === 0) return false;
  const ask = () =>
    askOthers(session, owners, unblockClient, { id: Number(id), reason }, (answers) => {
      if (answers.gap === null) reply.integer(totalOf(answers));
      else reply.error(`INDETERMINATE ${answers.gap}. The wait may or may not end`);
    });
  if (!session.transactions.isRunning) {
    session.gate.barrier = 'order';
    session.answer(ask);
  } else if (session.context.shards === null) ask();
  else reply.error('ERR That client is connected to another process. Unblock it outside MULTI');
  return true;
}

/**
 * The start of a wait is in the log, so its end goes through the log too. The reply says whether it
 * came before any other end of the wait. WAIT and WAITAOF are not in the log, so their waits end
 * locally.
 */
export const clientUnblock: SessionCommand = {
  ...forAdmins,
  name: 'client|unblock',
  syntax: 'client-id:integer [unblock-type(TIMEOUT | ERROR)]',
  arity: -3,
  since: '5.0.0',
  summary: 'Ends the blocking command of a client with a time-out or an error.',
  complexity: 'O(log N) for N connections.',
  atOnce: true,
  barrier: true,
  run(session, args) {
    const target = targetOf(session, args);
    if (typeof target === 'string') {
      if (session.transactions.isRunning) session.reply.error(target);
      else session.refuse(target);
      return;
    }
    const [blocked, reason] = target;
    const { coordinator } = session.context;
    if (blocked === undefined && unblockDistant(session, args[2] as string, reason)) return;
    if (session.transactions.isRunning) {
      const isEnding =
        blocked?.laterReply.unblock(reason) === true ||
        blocked?.wait.endWith(endings[reason]) === true;
      session.reply.integer(isEnding ? 1 : 0);
      return;
    }
    const elsewhere = blocked?.destination.unblock?.(endings[reason]) ?? null;
    if (elsewhere !== null) {
      // With shards, this command runs only when all earlier ones of its client are answered.
      session.replyLater(elsewhere.then((isEnded) => (reply) => reply.integer(isEnded ? 1 : 0)));
    } else if (blocked?.isBlocked === true)
      coordinator.unblockFor(session, blocked, endings[reason]);
    else
      session.answer(() =>
        session.reply.integer(blocked?.laterReply.unblock(reason) === true ? 1 : 0),
      );
  },
};
