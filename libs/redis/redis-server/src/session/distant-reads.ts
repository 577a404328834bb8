import { askProcesses, noClient } from '../processes/ask-processes.ts';
import { lastAccess } from '../processes/client-topics.ts';
import { later } from './destination.ts';
import type { Session } from './session.ts';

/**
 * Reads are not logged, so OBJECT IDLETIME first asks the other members for theirs. A job that
 * deletes idle keys would otherwise delete those that are read through another node.
 */
export class DistantReads {
  readonly #session: Session;
  /** The outcome for the command that has waited: an error line or null. */
  #fetched: { readonly key: string; readonly refusal: string | null } | null = null;

  constructor(session: Session) {
    this.#session = session;
  }

  /** An error line, `later`, or null if the command may run. */
  check(key: string): string | typeof later | null {
    const session = this.#session;
    const fetched = this.#fetched;
    this.#fetched = null;
    if (fetched?.key === key) return fetched.refusal;
    const { members, keyspace } = session.context;
    const others = members.others;
    if (others.length === 0) return null;
    const { db } = session.transactions;
    session.gate.barrier = 'laterReply';
    void askProcesses(members, noClient, others, lastAccess, { db, key }).then((answers) => {
      for (const atMs of answers.rows) keyspace.databases[db]?.accesses.noteAccess(key, atMs);
      this.#fetched = { key, refusal: answers.isPartial ? `CLUSTERDOWN ${answers.gap}` : null };
      session.resume();
    });
    return later;
  }
}
