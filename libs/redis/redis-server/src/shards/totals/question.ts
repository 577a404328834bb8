import { ReplyEncoder, textOf } from '@kiwi/resp-protocol';
import type { Session } from '../../session/session.ts';
import { describeProcesses } from './process-name.ts';
import type { ProcessName } from './process-name.ts';

export type Topic =
  | 'clients'
  | 'kill'
  | 'unblock'
  | 'slowCalls'
  | 'slowCount'
  | 'resetSlowCalls'
  | 'resetStatistics'
  | 'figures';

/**
 * What one process asks another one about its clients and statistics. A guest cannot do that,
 * because it runs at any voter, and a process without data has none. The asking process has checked
 * the permissions of its client.
 */
export interface Question {
  /** A `Topic` of the sender's release. */
  readonly topic: string;
  readonly words: readonly string[];
  /** The client that asks. The id is 0 if the process asks for itself. */
  readonly clientId: number;
  readonly clientAddress: string;
}

/** `answer-question.ts` says what the rows of each topic hold. */
export interface Answer {
  readonly rows: readonly (readonly string[])[];
}

export interface Answers {
  readonly rows: readonly (readonly string[])[];
  /** Names the processes that gave no answer, and says why. Null if all have answered. */
  readonly gap: string | null;
}

/** Asks these processes in the name of a client. */
export async function askProcesses(
  { id, address, context }: Session,
  processes: readonly ProcessName[],
  topic: Topic,
  words: readonly string[] = [],
): Promise<Answers> {
  const question = { topic, words, clientId: id, clientAddress: address };
  const results = await Promise.allSettled(
    processes.map(async (process) => context.shards?.ask(process, question)),
  );
  const rows = results.flatMap((one) => (one.status === 'fulfilled' && one.value?.rows) || []);
  const failure = results.find((one) => one.status === 'rejected');
  if (failure === undefined) return { rows, gap: null };
  const missing = describeProcesses(processes.filter((_, i) => results[i]?.status === 'rejected'));
  return { rows, gap: `No answer came from ${missing} (${(failure.reason as Error).message})` };
}

/** A reply in the client's protocol. */
export function encoded(session: Session, write: (reply: ReplyEncoder) => void): string {
  const reply = new ReplyEncoder();
  reply.protocol = session.reply.protocol;
  write(reply);
  return textOf(reply.take());
}
