/**
 * The session's side of ONCE. The command in it is admitted and routed like any other, while
 * `Session.once` holds the token. Only its logged form differs. In a transaction, ONCE is queued by
 * itself, and the whole queue becomes one logged command, because every member keeps its reply.
 */
import { feedKeysOf, firstKeyOf, fitsCall } from '@kiwi/commands';
import { keySlot } from '@kiwi/keyspace';
import { encodeCommand } from '@kiwi/resp-protocol';
import { readOnlyReplica, tokenArguments, tokenCallsAt } from '@kiwi/state-machine';
import type { TokenDetails } from '@kiwi/state-machine';
import { callDigest } from '../once/call-digest.ts';
import type { Once } from '../once/once-arguments.ts';
import type { RegisteredCommand } from './command-registry.ts';
import { loggedCallOf } from './logged-call.ts';
import type { LoggedCall, UnencodedCall } from './logged-call.ts';
import type { Session } from './session.ts';
import type { TransactionQueue } from './transaction-queue.ts';

/** Only in a script does PUBLISH have the same reply on every member. */
const asScript = ['EVAL', 'return redis.call(unpack(ARGV))', '0'];

/** An error line if a token cannot cover this call, alone or in the open transaction. */
export function refusalUnderOnce(
  session: Session,
  command: RegisteredCommand,
  args: readonly string[],
): string | null {
  // Admission has the error for these.
  if (!fitsCall(command.info, args)) return null;
  if (session.portKind === 'replica') return readOnlyReplica;
  const reason = obstacleOf(session, command, args);
  return reason === null ? null : `ERR ONCE cannot cover '${command.name}', because ${reason}`;
}

function obstacleOf(
  { transactions, tracking, context }: Session,
  command: RegisteredCommand,
  args: readonly string[],
): string | null {
  const { data, info } = command;
  if (command.mayBlock(args)) return 'it blocks';
  if (command.publishes && transactions.isOpen) return null;
  if (data === null || firstKeyOf(info, args) === undefined) return 'it writes no named key';
  if (feedKeysOf(info, args).length > 0) return 'a feed belongs to no slot';
  if (command.write) return null;
  if (!transactions.isOpen) return 'it only reads';
  if (tracking !== null) return 'CLIENT TRACKING would miss the keys that it reads';
  const isLoggable = context.coordinator.stateMachine.commands.clientCommandOf(args) !== undefined;
  return isLoggable && data.isNodeSpecific !== true ? null : 'its reply differs between nodes';
}

/** An error line if EXEC must not run a transaction that has a token. */
export function refusalOfOnceExec(session: Session, queue: TransactionQueue): string | null {
  const { access, db } = session;
  if (firstKeyIn(queue) === undefined) return 'ERR ONCE needs a command with a key';
  for (const { command, args } of access.isFree ? [] : queue.commands.slice(1)) {
    const denial = access.refusalInTransaction(command, args, db);
    if (denial !== null) return denial;
  }
  return null;
}

/** The logged form of a command with a token. */
export function onceCall(
  session: Session,
  once: Once,
  command: RegisteredCommand,
  args: readonly string[],
): UnencodedCall {
  const { refusal } = once;
  return tokenCall(session, once, {
    key: firstKeyOf(command.info, args) as string,
    digest: callDigest(command.name, args),
    details: refusal === undefined ? null : { refusal },
    called: loggedCallOf(session, command, args)?.args ?? args,
  });
}

/** The logged form of a transaction with a token. It checks and ends the watch itself. */
export function onceTransaction(
  session: Session,
  queue: TransactionQueue,
  watcher: number | null,
): LoggedCall {
  const { node, incarnation } = session.context.coordinator;
  const once = queue.once as Once;
  const queued = queue.commands.slice(1);
  const calls = queued.map(({ command, args }) =>
    command.publishes
      ? [...asScript, ...args]
      : (loggedCallOf(session, command, args)?.args ?? args),
  );
  const watch = watcher === null ? undefined : { node, incarnation, watcher };
  const call = tokenCall(session, once, {
    key: firstKeyIn(queue) as string,
    digest: queued.reduce((all, { command, args }) => callDigest(command.name, args, all), 'multi'),
    details: { refusal: once.refusal, lengths: calls.map(({ length }) => length), watch },
    called: calls.flat(),
  });
  return { ...call, frame: call.frame ?? encodeCommand(call.args) };
}

function firstKeyIn({ commands }: TransactionQueue): string | undefined {
  const first = commands.find(({ command }) => command.data !== null);
  return first && firstKeyOf(first.command.info, first.args);
}

interface Covered {
  readonly key: string;
  readonly digest: string;
  readonly details: TokenDetails | null;
  readonly called: readonly string[];
}

function tokenCall(
  { access, reply: { protocol }, context }: Session,
  { token, ttlSeconds, refusal }: Once,
  { key, digest, details, called }: Covered,
): UnencodedCall {
  const user = access.user.name;
  const slot = keySlot(key);
  const args = tokenArguments({ token, ttlSeconds, user, slot, digest, protocol, details }, called);
  const frame = refusal === undefined ? null : encodeCommand(args.slice(0, tokenCallsAt));
  return { command: context.coordinator.stateMachine.token, args, frame };
}
