import type { BasicCredentials } from '@kiwi/admin-api';
import type { Timers } from '@kiwi/kernel';
import type { Reply } from '@kiwi/resp-protocol';
import type { CommandReply } from '../browser/console-data.ts';
import { ConnectionEndedError, LocalConnection } from './local-connection.ts';
import type { Connect, RemoteEnd } from './local-connection.ts';

/** Maximum size of all replies to one request. */
const replyBytesMax = 16 * 1024 * 1024;
/** Blocking commands end with the connection. */
const defaultTimeoutMs = 10_000;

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
export async function runCommands(
  connect: Connect,
  { remote, credentials }: CommandCaller,
  { database, commands }: CommandRequest,
  clock: Timers,
  timeoutMs = defaultTimeoutMs,
): Promise<readonly CommandReply[]> {
  const connection = new LocalConnection(connect, remote, replyBytesMax);
  const cancelTimeout = clock.schedule(timeoutMs, () => {
    const text = `There is no reply after ${timeoutMs / 1000} s. A change may still happen.`;
    connection.giveUp(text);
  });
  try {
    const login = credentials === null ? [] : ['AUTH', credentials.name, credentials.password];
    const opening = [['HELLO', '2', ...login, 'SETNAME', 'kiwi-console']];
    if (database !== 0) opening.push(['SELECT', String(database)]);
    const refusal = (await connection.run(opening)).find(({ type }) => type === 'error');
    if (refusal !== undefined) return commands.map(() => plain(refusal));
    return (await connection.run(commands)).map(plain);
  } catch (error) {
    if (!(error instanceof ConnectionEndedError)) throw error;
    return commands.map(() => ({ error: `ERR ${error.message}` }));
  } finally {
    cancelTimeout();
    connection.close();
  }
}

/** For JSON. The connection uses RESP2, which has no maps. */
function plain(reply: Reply): CommandReply {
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
