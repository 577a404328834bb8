import { CommandError } from '@kiwi/commands';
import type { CommandInfo, DataCommand } from '@kiwi/commands';
import type { Step } from '@kiwi/coordinator';
import { isUnreadable, unreadableLine } from '@kiwi/keyspace';
import type { LogFeature } from '@kiwi/state-machine';
import type { Client } from './client.ts';
import type { LoggedCall } from './logged-call.ts';
import type { ServiceName } from './server-context.ts';
import type { Session } from './session.ts';

/**
 * A command about the connection or the server. The session runs it in order with the other
 * replies.
 */
export interface SessionCommand<Sender = Session> extends CommandInfo {
  /** Changes how later commands are interpreted, so nothing after it is read before it has run. */
  readonly barrier?: boolean;
  /**
   * Runs as soon as it is read, even while earlier replies are still due. It changes how the next
   * commands are interpreted, but waits for nothing. It writes its reply through a method of the
   * session that keeps the order, not to `session.reply`.
   */
  readonly atOnce?: boolean;
  /** Shows or changes data, so it is admitted like a data command. */
  readonly usesData?: boolean;
  /** Checks the stamp of its client after its own read index, and so needs no `UserCheck`. */
  readonly checksStamp?: boolean;
  /** Allowed on a RESP2 connection with subscriptions. */
  readonly inSubscribedMode?: boolean;
  /** Runs immediately between MULTI and EXEC instead of being queued. */
  readonly runsInTransaction?: boolean;
  /** Says why it cannot be queued for EXEC, as an error line. Null if it can. */
  readonly refusalInMulti?: (sender: Sender) => string | null;
  /** What EXEC submits instead of `run`, such as a frame. It must write exactly one reply. */
  readonly stepInMulti?: (sender: Sender, args: readonly string[], db: number) => Step | undefined;
  /** Only a container has subcommands. Some of them may read keys. */
  readonly subcommands?: readonly (SessionCommand<Sender> | DataCommand)[];
  /**
   * A command that changes replicated state returns the call that is logged instead of `run`. Null
   * for a call that can only fail; then `run` replies with the error.
   */
  readonly logged?: (sender: Sender, args: readonly string[]) => LoggedCall | null;
  /** What every member must support before the call may run. With `logged`, default: `users`. */
  readonly logFeature?: LogFeature;
  /** Writes exactly one reply to `sender.reply`. Name and arity have been checked. */
  readonly run: (sender: Sender, args: readonly string[]) => void;
}

/** A command that neither changes its connection nor looks into it. It names its services. */
export type ServerCommand<Uses extends ServiceName = ServiceName> = SessionCommand<Client<Uses>>;

/** Runs a session command now, or `run` in its place. It writes its reply. */
export function executeSessionCommand(
  session: Session,
  command: SessionCommand,
  args: readonly string[],
  run = command.run,
): void {
  const { reply } = session;
  const mark = reply.mark();
  const { observer } = session.context;
  observer.begin(command, args, reply);
  try {
    run.call(command, session, args);
    if (session.tracking !== null) trackingEnded(session, command);
  } catch (error) {
    reply.rewind(mark);
    reply.error(errorLine(session, command, error));
  }
  observer.end(command, args, reply);
}

function errorLine(session: Session, command: SessionCommand, error: unknown): string {
  if (error instanceof CommandError) return error.message;
  if (isUnreadable(error)) return unreadableLine(error);
  session.context.logger.error('command_failed', { command: command.name, error });
  return `ERR internal error in '${command.name}'`;
}

/**
 * As in Redis, CLIENT CACHING applies to the next command other than CLIENT, or to the whole
 * transaction.
 */
function trackingEnded(session: Session, { name }: SessionCommand): void {
  if (!name.startsWith('client|') && !session.transactions.isRunning) session.tracking?.ended();
}
