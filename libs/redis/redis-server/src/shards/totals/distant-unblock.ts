import type { Session } from '../../session/session.ts';
import { isSame, ownerOf } from './process-name.ts';
import type { ProcessName } from './process-name.ts';
import { askProcesses } from './question.ts';

/** The other process to which the client with this id is connected, if the asker may see that. */
export function distantOwnerOf({ router }: Session, id: number): ProcessName | null {
  const owner = ownerOf(id);
  if (router === null || router.redirects || owner === null) return null;
  return router.network.otherProcesses.find((one) => isSame(one, owner)) ?? null;
}

/** Runs CLIENT UNBLOCK in another process, and writes the reply. */
export function unblockIn(owner: ProcessName, session: Session, words: readonly string[]): void {
  if (session.transactions.isRunning) {
    session.reply.error(
      'ERR That client is connected to another process. Unblock it outside MULTI',
    );
    return;
  }
  session.replyLater(
    askProcesses(session, [owner], 'unblock', words).then(({ rows, gap }) => (reply) => {
      if (gap === null) reply.integer(Number(rows[0]?.[0]));
      else reply.error(`INDETERMINATE ${gap}. The wait may or may not end`);
    }),
  );
}
