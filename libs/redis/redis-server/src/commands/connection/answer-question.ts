import type { Processes } from '@kiwi/rpc';
import { ask, countRows } from '../../processes/question.ts';
import type { Answer } from '../../processes/question.ts';
import type { RelayEvent } from '../../processes/relay.ts';
import type { ServerContext } from '../../session/server-context.ts';
import { pushInvalidation } from '../../session/session-tracking.ts';
import type { Asker } from './client-filters.ts';
import { drainWrites, stillWriting } from './client-flow.ts';
import { clientLines, killByFilters } from './client-list.ts';
import { unblockForDistant } from './client-unblock.ts';

type Rows = Answer['rows'];
export type Answerer = (by: Asker, words: readonly string[]) => Rows | Promise<Rows>;

/** The topics about clients. */
const clientAnswerers: Readonly<Record<string, Answerer>> = {
  /** The words are filters. Each row has the line of a client. */
  clients: (by, filters) => clientLines(by, filters).map((line) => [line]),
  kill(by, filters) {
    let killed = 0;
    killByFilters(by, filters, (count) => (killed = count));
    return countRows(killed);
  },
  async unblock({ context }, [id, reason]) {
    const blocked = context.sessions.get(Number(id));
    const ending = reason === 'error' ? 'error' : 'timeout';
    return countRows(Number(blocked !== undefined && (await unblockForDistant(blocked, ending))));
  },
  async pause({ context }, [mode, durationMs]) {
    context.sessions.pause.pause(mode === 'all' ? 'all' : 'write', Number(durationMs) || 0);
    if (!(await drainWrites(context))) throw new Error(stillWriting);
    return [];
  },
  unpause({ context }) {
    context.sessions.pause.unpause();
    return [];
  },
  /** The row says when a client last used a key here. */
  accessed: ({ context }, [db, key = '']) =>
    countRows(context.keyspace.databases[Number(db)]?.accessedMs(key) ?? 0),
  monitor({ context }, ids) {
    for (const id of ids) context.sessions.monitors.addDistant(Number(id));
    return [];
  },
  /** The words are the name of a `Relay`, and three for each event. The row has lost targets. */
  relay({ context: { sessions } }, [name = '', ...words]) {
    const leased = sessions.redirects.renew(name);
    const gone = new Set<number>();
    for (let at = 0; at + 2 < words.length; at += 3) {
      const [event, idText, text] = words.slice(at, at + 3) as [RelayEvent, string, string];
      const id = Number(idText);
      const target = sessions.get(id);
      if (target === undefined || target.isEnding || target.closed) gone.add(id);
      else if (event === 'open') leased.add(id);
      else if (event === 'close') leased.delete(id);
      else if (event === 'invalidate')
        pushInvalidation(target, JSON.parse(text) as string[] | null, true);
      else if (!sessions.monitors.isClusterWide(target)) gone.add(id);
      else if (text !== '' && target.isMonitor) target.push(text);
    }
    for (const id of gone) leased.delete(id);
    return [[...gone].map(String)];
  },
};

/** Answers the other processes about clients, and about further topics. */
export function serveQuestions(
  processes: Processes,
  context: ServerContext,
  further: typeof clientAnswerers = {},
): void {
  const answerers = new Map(Object.entries({ ...clientAnswerers, ...further }));
  processes.serve(ask, async ({ topic, words, clientId, clientAddress }) => {
    const answerer = answerers.get(topic);
    if (answerer === undefined) throw new Error(`this release has no topic ${topic}`);
    return { rows: await answerer({ id: clientId, address: clientAddress, context }, words) };
  });
}
