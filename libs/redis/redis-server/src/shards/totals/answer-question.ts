import type { Asker } from '../../commands/connection/client-filters.ts';
import { killByFilters } from '../../commands/connection/client-kill.ts';
import { clientLines } from '../../commands/connection/client-list.ts';
import { unblockForDistant } from '../../commands/connection/client-unblock.ts';
import { resetStatistics } from '../../commands/server/config.ts';
import type { ServerContext } from '../../session/server-context.ts';
import { figuresOf } from './info-totals.ts';
import type { Answer, Question, Topic } from './question.ts';
import { slowRowsOf } from './slow-rows.ts';

type Rows = Answer['rows'];
type Answerer = (by: Asker, words: readonly string[]) => Rows | Promise<Rows>;

const one = (count: number): Rows => [[String(count)]];

const answerers: Readonly<Record<Topic, Answerer>> = {
  /** The words are filters. Each row has the line of a client. */
  clients: (by, filters) => clientLines(by, filters).map((line) => [line]),
  kill(by, filters) {
    let killed = 0;
    killByFilters(by, filters, (count) => (killed = count));
    return one(killed);
  },
  async unblock({ context }, [id, reason]) {
    const blocked = context.sessions.get(Number(id));
    if (blocked === undefined) return one(0);
    return one(Number(await unblockForDistant(blocked, reason === 'error' ? 'error' : 'timeout')));
  },
  slowCalls: ({ context }, [count]) => slowRowsOf(context, Number(count)),
  slowCount: ({ context }) => one(context.slowLog.length),
  resetSlowCalls({ context }) {
    context.slowLog.clear();
    return [];
  },
  resetStatistics({ context }) {
    resetStatistics(context);
    return [];
  },
  /** Each row has the name and the value of a field. */
  figures: ({ context }) => [...figuresOf(context)],
};

/** Answers another process. It rejects with the reason if this one cannot. */
export async function answerQuestion(
  context: ServerContext,
  { topic, words, clientId, clientAddress }: Question,
): Promise<Answer> {
  if (!Object.hasOwn(answerers, topic)) throw new Error(`this release has no topic ${topic}`);
  const by = { id: clientId, address: clientAddress, context };
  return { rows: await answerers[topic as Topic](by, words) };
}
