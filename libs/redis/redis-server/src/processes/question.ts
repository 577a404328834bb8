import { sumOf } from '@kiwi/kernel';
import { integer, KnownAbsence, message, repeated, rpc, text } from '@kiwi/rpc';
import type { Processes, ProcessName, ValueOf } from '@kiwi/rpc';

/**
 * The receiver reports on its clients or statistics, or changes them. The `Answerer` of each topic
 * says what the words and rows hold. The caller has checked the permissions of its client.
 */
export const ask = rpc(
  'ask',
  message({ topic: text, words: repeated(text), clientId: integer, clientAddress: text }),
  message({ rows: repeated(repeated(text)) }),
);
export type Answer = ValueOf<typeof ask.response>;

export interface Answers extends Answer {
  /** Names the processes that gave no answer, and says why. Null if all have answered. */
  readonly gap: string | null;
  /** Whether a read lacks an answer that it needs. A change needs all of them. */
  readonly isPartial?: boolean;
}

/** Stands for the client when a process asks for itself. */
export const noClient = { id: 0, address: '' };

/** Asks these processes in the name of a client. */
export async function askProcesses(
  processes: Processes,
  { id, address }: typeof noClient,
  to: readonly ProcessName[],
  topic: string,
  words: readonly string[] = [],
): Promise<Answers> {
  const question = { topic, words, clientId: id, clientAddress: address };
  const { answers, missing, gap } = await processes.gather(ask, question, to);
  const isPartial = !missing.every(({ error }) => error instanceof KnownAbsence);
  return { rows: answers.flatMap(({ response }) => response.rows), gap, isPartial };
}

/** The rows of an answer that is a number. */
export const countRows = (count: number): Answer['rows'] => [[String(count)]];

export const totalOf = ({ rows }: Answer): number => sumOf(rows, ([count]) => Number(count));
