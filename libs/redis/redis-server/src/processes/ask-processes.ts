import { sumOf } from '@kiwi/kernel';
import { KnownAbsence } from '@kiwi/rpc';
import type { Processes, ProcessName, Topic } from '@kiwi/rpc';

export interface Answers<Row> {
  /** The rows of all processes that have answered. */
  readonly rows: readonly Row[];
  /** Names the processes that gave no answer, and says why. Null if all have answered. */
  readonly gap: string | null;
  /** Whether a read lacks an answer that it needs. A change needs all of them. */
  readonly isPartial?: boolean;
}

/** Stands for the client when a process asks for itself. */
export const noClient = { id: 0, address: '' };

/** Asks these processes in the name of a client. */
export async function askProcesses<Args, Row>(
  processes: Processes,
  { id, address }: typeof noClient,
  to: readonly ProcessName[],
  topic: Topic<Args, Row>,
  args: NoInfer<Args>,
): Promise<Answers<Row>> {
  const request = { client: { id, address }, args };
  const { answers, missing, gap } = await processes.gather(topic, request, to);
  const isPartial = !missing.every(({ error }) => error instanceof KnownAbsence);
  return { rows: answers.flatMap(({ response }) => response), gap, isPartial };
}

export const totalOf = ({ rows }: Answers<number>): number => sumOf(rows, (count) => count);
