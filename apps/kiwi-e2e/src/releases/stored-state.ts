import { readFileSync, writeFileSync } from 'node:fs';
import { ErrorReply, plainReply } from '@kiwi/resp-protocol/testing';
import { withClient } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';

export type Command = readonly string[];

/** A read or a retry with ONCE, whose reply depends only on the stored data. */
export interface Question {
  readonly ask: Command;
  /** What the connection sends first, such as AUTH or SELECT. */
  readonly after?: Command;
  /** The shard at whose port it is asked. The default is the first. */
  readonly shard?: number;
}

export interface Answer extends Question {
  /** Of an error, only the code counts. */
  readonly reply: unknown;
}

export async function answersOf(
  node: KiwiProcess,
  questions: readonly Question[],
): Promise<Answer[]> {
  const answers: Answer[] = [];
  for (const question of questions) {
    const { ask, after, shard = 0 } = question;
    const reply = await withClient({ port: node.port + shard }, async (client) => {
      const opening = after === undefined ? 'OK' : plainReply(await client.command(...after));
      return opening === 'OK' ? plainReply(await client.command(...ask)) : opening;
    });
    const isError = reply instanceof ErrorReply;
    answers.push({ ...question, reply: isError ? { error: reply.line.split(' ')[0] } : reply });
  }
  return answers;
}

/** The file has one answer in each line, as JSON. */
export function readState(file: string): readonly Answer[] {
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
  return lines.map((line) => JSON.parse(line) as Answer);
}

export function writeState(file: string, answers: readonly Answer[]): void {
  writeFileSync(file, answers.map((answer) => `${JSON.stringify(answer)}\n`).join(''));
}
