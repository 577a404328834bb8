import { seesAllKeys } from '@kiwi/access-control';
import type { DataCommand } from '@kiwi/commands';
import { encodeCommand } from '@kiwi/resp-protocol';
import type { RequestParser } from '@kiwi/resp-protocol';
import { describedUser } from '@kiwi/state-machine';
import type { RegisteredCommand } from './command-registry.ts';
import { runsScript } from './command-traits.ts';
import type { Session } from './session.ts';

/** A call that is passed to the replica in a different form than the client sent it. */
export interface LoggedCall {
  readonly command: DataCommand;
  /** The arguments of the command on this node. */
  readonly args: readonly string[];
  /** The logged form, which has the same effect on all other nodes. */
  readonly frame: Buffer;
}

/** Without a frame, the arguments are logged as they are. */
export type UnencodedCall = Omit<LoggedCall, 'frame'> & { readonly frame: Buffer | null };

/** The form in which a call is logged. Null if it is the client's own. */
export function loggedCallOf(
  session: Session,
  command: RegisteredCommand,
  args: readonly string[],
): LoggedCall | null {
  if (command.session !== null) return command.session.logged?.(session, args) ?? null;
  if (session.access.isFree || !runsScript(command)) return null;
  // Every node must know the user whose permissions apply to the script.
  const { runAs } = session.context.coordinator.stateMachine.userCommands;
  const call = ['ACL', 'RUNAS', callerOf(session), ...args];
  return { command: runAs, args: call, frame: encodeCommand(call) };
}

/**
 * The arguments of a call in a transaction whose reply every member keeps. There, even a listing of
 * keys is logged, and so needs its user. Earlier releases do not know that form.
 */
export function keptCallOf(
  session: Session,
  command: RegisteredCommand,
  args: readonly string[],
): readonly string[] {
  const { features } = session.context.coordinator.stateMachine;
  if (command.listsKeys && !seesAllKeys(session.access.user) && features.has('ninthRevision')) {
    return ['ACL', 'RUNAS', callerOf(session), ...args];
  }
  return loggedCallOf(session, command, args)?.args ?? args;
}

/** The name of the user is enough if the log has this user with the same permissions. */
function callerOf({ access: { user }, context: { access, shards } }: Session): string {
  if (access.renamed !== null) return describedUser(access.renamed.forScripts(user));
  return shards === null && !access.configured.arePending ? user.name : describedUser(user);
}

/** Commands that write no keys but count as writes for CLIENT PAUSE, as in Redis. */
const sending = new Set(['publish', 'spublish', 'pfcount']);
/** Commands that Kiwi logs, although they change no data. */
const harmless = new Set(['script|load', 'script|flush']);

/** Whether a command waits during CLIENT PAUSE WRITE. */
export function changesSomething(
  { context }: Session,
  { info, write, data }: RegisteredCommand,
  args: readonly string[],
): boolean {
  if (!write) return sending.has(info.name);
  if (data?.runsScript !== true) return !harmless.has(info.name);
  return (
    context.coordinator.stateMachine.scripts?.declaresNoWrites(info.name, args[1] ?? '') !== true
  );
}

/** A copy of the current command's frame, because the socket's memory must not be kept for long. */
export function ownFrame(args: readonly string[], parser: RequestParser): Buffer {
  const { inline, frame, frameStart, frameEnd } = parser;
  if (inline) return encodeCommand(args);
  const own = Buffer.allocUnsafe(frameEnd - frameStart);
  frame.copy(own, 0, frameStart, frameEnd);
  return own;
}
