import { messageOf } from '@kiwi/kernel';
import type { Session } from '@kiwi/redis-server';
import { describeProcesses, isSame, ownerOf } from '../process-name.ts';
import type { ProcessName } from '../process-name.ts';
import type { ShardNetwork } from '../shard-network.ts';

export type Topic =
  | 'clients'
  | 'kill'
  | 'unblock'
  | 'slowCalls'
  | 'slowCount'
  | 'resetSlowCalls'
  | 'resetStatistics'
  | 'figures';

export interface Answers {
  readonly rows: readonly (readonly string[])[];
  /** Names the processes that gave no answer, and says why. Null if all have answered. */
  readonly gap: string | null;
}

/** Asks these processes in the name of a client. */
export async function askProcesses(
  network: ShardNetwork,
  { id, address }: Session,
  processes: readonly ProcessName[],
  topic: Topic,
  words: readonly string[] = [],
): Promise<Answers> {
  const question = { topic, words, clientId: id, clientAddress: address };
  const results = await Promise.allSettled(
    processes.map(async (process) => network.ask(process, question)),
  );
  const rows = results.flatMap((one) => (one.status === 'fulfilled' && one.value.rows) || []);
  const failure = results.find((one) => one.status === 'rejected');
  if (failure === undefined) return { rows, gap: null };
  const missing = describeProcesses(processes.filter((_, i) => results[i]?.status === 'rejected'));
  return { rows, gap: `No answer came from ${missing} (${messageOf(failure.reason)})` };
}

/** See `Destination.unblockDistant`. */
export function unblockDistant(
  network: ShardNetwork,
  session: Session,
  id: string,
  reason: string,
): boolean {
  const named = ownerOf(Number(id));
  const owner = named && network.otherProcesses.find((one) => isSame(one, named));
  if (!owner) return false;
  if (session.transactions.isRunning) {
    session.reply.error(
      'ERR That client is connected to another process. Unblock it outside MULTI',
    );
    return true;
  }
  session.replyLater(
    askProcesses(network, session, [owner], 'unblock', [id, reason]).then(
      ({ rows, gap }) =>
        (reply) => {
          if (gap === null) reply.integer(Number(rows[0]?.[0]));
          else reply.error(`INDETERMINATE ${gap}. The wait may or may not end`);
        },
    ),
  );
  return true;
}
