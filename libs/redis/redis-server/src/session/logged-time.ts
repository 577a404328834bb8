/**
 * Only the log gives all nodes one sequence of times. So a call that reads the clock goes through
 * the log, although it changes nothing.
 */
import { runsScript } from './command-traits.ts';
import type { CommandTraits } from './command-traits.ts';
import type { Session } from './session.ts';

/** Whether this call of a script that only reads must be logged. */
export function isTimedScript(
  session: Session,
  command: CommandTraits,
  args: readonly string[],
): boolean {
  if (!runsScript(command)) return false;
  const { scripts } = session.context.coordinator.stateMachine;
  return scripts?.mayCallTime(command.info.name, args[1] ?? '') === true && canLog(session);
}

/**
 * Whether a plain TIME must be logged. In a pipeline it waits for the earlier replies, and
 * meanwhile the leader may give the scripts behind it an earlier time.
 */
export function isTimeInPipeline(session: Session): boolean {
  const { pending, destination, transactions } = session;
  const isAllHere = destination.unanswered === pending;
  return pending > 0 && isAllHere && !transactions.isOpen && canLog(session);
}

/** Reads go on while the disk is full, and stale reads even without a quorum. */
function canLog({ attributes, context: { coordinator, settings } }: Session): boolean {
  if (attributes.readOnly && settings.readonlyMaxAgeMs > 0) return false;
  return coordinator.suspension === null && coordinator.stateMachine.features.has('ninthRevision');
}
