import { commandsMax, requestBytesMax } from './console-data.ts';
import type { CommandError, CommandReply, Ticket } from './console-data.ts';

export type Command = readonly string[];

/** A command that the node refused, in its words. */
class RefusedError extends Error {}

export const isError = (reply: CommandReply | undefined): reply is CommandError =>
  typeof reply === 'object' && reply !== null && 'error' in reply;

export function itemsOf(reply: CommandReply): readonly CommandReply[] {
  return Array.isArray(reply) ? reply : [];
}

export function pairsOf(items: readonly CommandReply[]): [string, CommandReply][] {
  return items.flatMap((item, i) => (i % 2 === 0 ? [[String(item), items[i + 1] ?? null]] : []));
}

/**
 * An error for one key means that the user may not see it, or that its shard does not serve.
 *
 * @throws RefusedError in the second case, because the page must not go on as if nothing lacked
 */
export function assertServed(replies: readonly (CommandReply | undefined)[]): void {
  const failure = replies.filter(isError).find(({ error }) => !error.startsWith('NOPERM'));
  if (failure !== undefined) throw new RefusedError(inWords(failure.error));
}

/**
 * Runs commands as the user of the page, in as many requests as they need. An error is a reply like
 * any other.
 */
export async function runAll(
  database: number,
  commands: readonly Command[],
): Promise<readonly CommandReply[]> {
  const replies: CommandReply[] = [];
  for (let i = 0; i < commands.length; i += commandsMax) {
    replies.push(...(await send(database, commands.slice(i, i + commandsMax))));
  }
  return replies;
}

/** `crypto.randomUUID` exists only on pages with HTTPS. */
export const randomId = (): string => crypto.getRandomValues(new Uint32Array(4)).join('-');

/** @throws RefusedError, after which nothing has been written */
export async function newTicket(): Promise<Ticket> {
  const { process } = await ask<Pick<Ticket, 'process'>>('/console/session');
  return { id: randomId(), process };
}

/** Runs the commands of one request, and only once even if the browser repeats it. */
export const runOnce: typeof runAll = async (database, commands) =>
  send(database, commands, await newTicket());

async function send(
  database: number,
  commands: readonly Command[],
  ticket?: Ticket,
): Promise<readonly CommandReply[]> {
  const request = new Blob([JSON.stringify({ database, commands, ...ticket })]);
  // The node would close the connection in the middle of it.
  if (request.size > requestBytesMax) throw new RefusedError('This is too long to edit it here.');
  const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: request };
  return (await ask<{ replies: readonly CommandReply[] }>('/console/commands', post)).replies;
}

async function ask<Answer>(path: string, options?: RequestInit): Promise<Answer> {
  const response = await fetch(path, options).catch(() => {
    throw new RefusedError('The node does not answer.');
  });
  const body = (await response.json()) as Answer & { readonly error?: { message: string } };
  if (!response.ok) throw new RefusedError(body.error?.message ?? 'The node refused.');
  return body;
}

/** Runs one command. @throws RefusedError if its reply is an error */
export async function run(database: number, ...command: Command): Promise<CommandReply> {
  const [reply = null] = await runAll(database, [command]);
  if (isError(reply)) throw new RefusedError(inWords(reply.error));
  return reply;
}

/** Error lines begin with a code for programs. */
export function inWords(line: string): string {
  const moved = /^MOVED \d+ (\S+)/.exec(line)?.[1];
  if (moved !== undefined) return `The leader serves this: open ${location.protocol}//${moved}/.`;
  return line.replace(/^(ERR|NOPERM|WRONGPASS|LOADING|CLUSTERDOWN|UNAVAILABLE) /, '');
}
