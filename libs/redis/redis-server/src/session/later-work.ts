import { executeSessionCommand } from './session-command.ts';
import type { SessionCommand } from './session-command.ts';
import type { Session } from './session.ts';

/** The end of a command that has worked in slices. */
export interface FinishedWork {
  /** Writes exactly one reply, or throws as a command does. */
  readonly write: (session: Session) => void;
  /** The time of its slices, without the waits between them. */
  readonly ms: number;
}

/**
 * Works like `Session.replyLater` for the running command. The statistics and the slow log count
 * the call once, with the time of its slices. `work` must not reject.
 */
export function replyAfterWork(
  session: Session,
  command: SessionCommand,
  args: readonly string[],
  work: Promise<FinishedWork>,
): void {
  const { reply } = session;
  session.replyLater(
    work.then(({ write, ms }) => () => {
      const { suspendedCall: call } = reply;
      if (call !== null) reply.suspendedCall = { ...call, ms: call.ms + ms };
      executeSessionCommand(session, command, args, write);
    }),
  );
  session.context.observer.suspend(args, reply);
}
