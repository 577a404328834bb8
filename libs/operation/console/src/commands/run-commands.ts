import { ClusterError } from '@kiwi/admin-api';
import type { BasicCredentials } from '@kiwi/admin-api';
import type { Timers } from '@kiwi/kernel';
import type { Reply } from '@kiwi/resp-protocol';
import { commandsMax, consoleClientName, replyTimeoutMs } from '../browser/console-data.ts';
import type { CommandReply } from '../browser/console-data.ts';
import { ConnectionEndedError, LocalConnection } from './local-connection.ts';
import type { Connect, RemoteEnd } from './local-connection.ts';

/** Maximum size of all replies to one request. */
const replyBytesMax = 16 * 1024 * 1024;

export interface CommandRequest {
  readonly database: number;
  /** Byte strings: one character for each byte. */
  readonly commands: readonly (readonly string[])[];
}

export interface CommandCaller {
  readonly remote: RemoteEnd;
  /** Null for the user of connections without a login. */
  readonly credentials: BasicCredentials | null;
}

/**
 * Runs commands on a new connection of the user, one after the other. The reply to each is in its
 * place. If the login fails, its error is the reply to all.
 */
export function runCommands(
  connect: Connect,
  caller: CommandCaller,
  { database, commands }: CommandRequest,
  clock: Timers,
  timeoutMs?: number,
): Promise<readonly CommandReply[]> {
  const run = (send: Send) => send(commands);
  const failed = (error: string): readonly CommandReply[] => commands.map(() => ({ error }));
  return converse(connect, caller, { database, run, failed }, clock, timeoutMs);
}

/** Rejects with a ConnectionEndedError. */
export type Send = (commands: CommandRequest['commands']) => Promise<readonly CommandReply[]>;

interface Conversation<Result> {
  readonly database: number;
  readonly run: (send: Send) => Promise<Result>;
  /** The result if the login fails or the connection ends. */
  readonly failed: (error: string) => Result;
}

/** Lends a new connection of the user, for commands that depend on earlier replies. */
export async function converse<Result>(
  connect: Connect,
  { remote, credentials }: CommandCaller,
  { database, run, failed }: Conversation<Result>,
  clock: Timers,
  timeoutMs = replyTimeoutMs,
): Promise<Result> {
  const connection = new LocalConnection(connect, remote, replyBytesMax);
  const cancelTimeout = clock.schedule(timeoutMs, () => {
    const text = `There is no reply after ${timeoutMs / 1000} s. A change may still happen.`;
    connection.giveUp(text);
  });
  try {
    const login = credentials === null ? [] : ['AUTH', credentials.name, credentials.password];
    const opening = [['HELLO', '2', ...login, 'SETNAME', consoleClientName]];
    if (database !== 0) opening.push(['SELECT', String(database)]);
    const refusal = (await connection.run(opening)).find(({ type }) => type === 'error');
    if (refusal?.type === 'error') return failed(refusal.line);
    return await run(async (commands) => (await connection.run(commands)).map(plain));
  } catch (error) {
    if (!(error instanceof ConnectionEndedError)) throw error;
    return failed(`ERR ${error.message}`);
  } finally {
    cancelTimeout();
    connection.close();
  }
}

/** For JSON. The connection uses RESP2, which has no maps. */
export function plain(reply: Reply): CommandReply {
  switch (reply.type) {
    case 'simple':
    case 'verbatim':
    case 'double':
      return reply.text;
    case 'error':
      return { error: reply.line };
    case 'bulk':
      return reply.value;
    case 'integer':
      return typeof reply.value === 'bigint' ? String(reply.value) : reply.value;
    case 'bigNumber':
      return reply.decimal;
    case 'boolean':
      return reply.value ? 1 : 0;
    case 'null':
      return null;
    case 'map':
      return reply.entries.flat().map(plain);
    default:
      return reply.items.map(plain);
  }
}

const notBytes = /[^\0-\xff]/;

/** @throws ClusterError `invalid_request` with what is wrong */
export function readCommandRequest(body: unknown): CommandRequest {
  const { database = 0, commands } = (body ?? {}) as Record<string, unknown>;
  if (typeof database !== 'number' || !Number.isInteger(database) || database < 0) {
    throw invalid('"database" must be a whole number from 0 on');
  }
  if (!Array.isArray(commands) || commands.length === 0 || commands.length > commandsMax) {
    throw invalid(`"commands" must be an array of 1 to ${commandsMax} commands`);
  }
  for (const [i, args] of commands.entries()) {
    const isCommand =
      Array.isArray(args) && args.length > 0 && args.every((one) => typeof one === 'string');
    if (!isCommand) throw invalid(`command ${i} must be an array of texts, beginning with a name`);
    if ((args as string[]).some((one) => notBytes.test(one))) {
      throw invalid(`command ${i} has a character above U+00FF; each character stands for a byte`);
    }
  }
  return { database, commands: commands as string[][] };
}

export const invalid = (message: string): ClusterError =>
  new ClusterError('invalid_request', `${message}.`);
