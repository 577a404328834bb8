import { request } from './request.ts';
import type { Server } from './server.ts';

/**
 * Kills a server right after a last write, and starts it again. Resolves with the milliseconds
 * from its start until it shows that write. Rejects if the number of keys changed.
 */
export async function timedRestart(server: Server) {
  const written = await request(server.port, ['INCR', 'restarts'], 60_000);
  const keys = await request(server.port, ['DBSIZE'], 60_000);
  if (!written?.startsWith(':')) throw new Error(`INCR was answered with ${written}.`);
  await server.kill();
  const ms = await server.start(['INCRBY', 'restarts', '0'], written);
  const found = await request(server.port, ['DBSIZE'], 60_000);
  if (found !== keys) throw new Error(`DBSIZE was ${keys} before a restart, and is ${found}.`);
  return ms;
}
