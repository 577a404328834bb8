import { CommandError } from '@kiwi/commands';
import type { ProcessName } from '@kiwi/rpc';
import { ownersOf } from '../processes/client-ids.ts';
import { askProcesses } from '../processes/question.ts';
import type { Answers } from '../processes/question.ts';
import { replyLate } from './late-replies.ts';
import type { Session } from './session.ts';

/** A cluster client asks each node itself. */
export function scopeOf({ attributes, destination }: Session): 'node' | 'cluster' {
  return attributes.scope ?? (destination.redirects() ? 'node' : 'cluster');
}

/**
 * The other processes whose clients this one sees.
 * @param ids the only clients that matter. A silent process that has none of them does no harm.
 */
export function othersInScope(session: Session, ids?: readonly number[]): readonly ProcessName[] {
  if (scopeOf(session) === 'node') return [];
  const others = session.context.sessions.processes.others;
  return ids === undefined ? others : ownersOf(ids, others);
}

/** A transaction sends all of its questions at once, and holds their answers. */
const questionsPerTransactionMax = 100;

/** Throws if the running transaction may ask no more. */
export function checkRoomToAsk({ output }: Session, errorStart = 'ERR'): void {
  if ((output.placeholders?.size ?? 0) < questionsPerTransactionMax) return;
  throw new CommandError(
    `${errorStart} A transaction may ask other nodes up to ${questionsPerTransactionMax} times`,
  );
}

/** Replies with the answers of these processes, and at once if there are none. */
export function askOthers(
  session: Session,
  others: readonly ProcessName[],
  [topic, ...words]: readonly [topic: string, ...words: string[]],
  reply: (answers: Answers) => void,
): void {
  if (others.length === 0) return reply({ rows: [], gap: null });
  checkRoomToAsk(session);
  const asked = askProcesses(session.context.sessions.processes, session, others, topic, words);
  replyLate(
    session,
    asked.then((answers) => () => reply(answers)),
  );
}
