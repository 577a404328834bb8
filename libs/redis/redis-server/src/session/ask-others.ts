import { CommandError } from '@kiwi/commands';
import type { ProcessName, Topic } from '@kiwi/rpc';
import { askProcesses } from '../processes/ask-processes.ts';
import type { Answers } from '../processes/ask-processes.ts';
import { ownersOf } from '../processes/client-ids.ts';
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
export function askOthers<Args, Row>(
  session: Session,
  others: readonly ProcessName[],
  topic: Topic<Args, Row>,
  args: NoInfer<Args>,
  reply: (answers: Answers<Row>) => void,
): void {
  if (others.length === 0) return reply({ rows: [], gap: null });
  checkRoomToAsk(session);
  const asked = askProcesses(session.context.sessions.processes, session, others, topic, args);
  replyLate(
    session,
    asked.then((answers) => () => reply(answers)),
  );
}
