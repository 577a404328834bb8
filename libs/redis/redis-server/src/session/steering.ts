import { busyErrorOf } from '@kiwi/coordinator';
import type { RegisteredCommand } from './command-registry.ts';
import { ownListing } from './own-listing.ts';
import type { SessionCommand } from './session-command.ts';
import type { Session } from './session.ts';

/**
 * The form in which SCRIPT KILL, FUNCTION KILL and FUNCTION STATS run while a script does. Other
 * data commands wait for the script. Null for these.
 */
export function steeringOf(command: RegisteredCommand): SessionCommand | null {
  const info = { ...command.info, subcommands: [], barrier: true };
  switch (info.name) {
    case 'script|kill':
      return { ...info, run: (session) => kill(session, false) };
    case 'function|kill':
      return { ...info, run: (session) => kill(session, true) };
    case 'function|stats':
      return { ...info, run: (session, args) => report(session, command, args) };
    default:
      return null;
  }
}

/** As in Redis, each command kills only its own kind of script. */
function kill(session: Session, isFunction: boolean): void {
  const { longScripts } = session.context.coordinator;
  const { running } = longScripts;
  if (running !== null && (running.functionName !== null) !== isFunction) {
    session.reply.error(busyErrorOf(running));
    return;
  }
  session.replyLater(
    longScripts.kill().then((error) => (reply) => {
      if (error === null) reply.ok();
      else reply.error(error.message);
    }),
  );
}

function report(session: Session, { data }: RegisteredCommand, args: readonly string[]): void {
  const { longScripts, stateMachine } = session.context.coordinator;
  const { running } = longScripts;
  if (running?.functionName === null) session.reply.error(busyErrorOf(running));
  else if (data !== null) {
    stateMachine.executor.read(ownListing(session, data), args, session.db, session.reply);
  }
}
