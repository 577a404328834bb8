import type { StreamPosition } from '@kiwi/state-machine';
import type { ServerSettings } from '../settings.ts';
import type { SourceConnection } from './source-connection.ts';

/** The release of Valkey whose RDB files Kiwi reads. */
const valkeyVersion = '9.0.0';

/** `port`: where this node can be reached, for the INFO of the Redis. */
type HandshakeSettings = Pick<ServerSettings, 'port' | 'masteruser' | 'masterauth'>;

/** How a Redis continues. `isFull`: all its data follow first. */
export interface Continuation {
  readonly isFull: boolean;
  readonly replicationId: string;
  readonly offset: number;
}

/** Signs in as a replica and asks for what comes after a position (null: for everything). */
export async function startReplication(
  connection: SourceConnection,
  { port, masteruser, masterauth }: HandshakeSettings,
  position: StreamPosition | null,
): Promise<Continuation> {
  if (masterauth !== '') {
    const name = masteruser === '' ? [] : [masteruser];
    const reply = await connection.ask('AUTH', ...name, masterauth);
    if (!reply.startsWith('+')) throw new Error(`it refused masterauth: ${reply.slice(1)}`);
  }
  const greeting = await connection.ask('PING');
  if (greeting.startsWith('-NOAUTH')) throw new Error('it needs a password: set masterauth');
  if (!greeting.startsWith('+')) throw new Error(greeting.slice(1));
  // Older releases do not know all of these, and can do without.
  await connection.ask('REPLCONF', 'listening-port', String(port));
  await connection.ask('REPLCONF', 'capa', 'eof', 'capa', 'psync2', 'capa', 'all-shards');
  // Valkey sends deadlines of hash fields only to a replica that knows them.
  await connection.ask('REPLCONF', 'version', valkeyVersion);
  const wanted = position === null ? ['?', '-1'] : [position.replicationId, nextAfter(position)];
  return continuationOf(await connection.ask('PSYNC', ...wanted), position);
}

/** Redis counts bytes from 1. */
const nextAfter = ({ offset }: StreamPosition): string => String(offset + 1);

function continuationOf(reply: string, position: StreamPosition | null): Continuation {
  const [word, replicationId = '', offset = ''] = reply.split(' ');
  if (word === '+FULLRESYNC' && replicationId !== '' && /^\d{1,16}$/.test(offset)) {
    return { isFull: true, replicationId, offset: Number(offset) };
  }
  if (word === '+CONTINUE' && position !== null) {
    const known = replicationId === '' ? position.replicationId : replicationId;
    return { isFull: false, replicationId: known, offset: position.offset };
  }
  throw new Error(`it refused PSYNC: ${reply.replace(/^[-+]/, '')}`);
}
