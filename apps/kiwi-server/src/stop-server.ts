import type { KiwiServer } from './assembly/kiwi-server.ts';

/** Maximum time for a graceful stop before the process ends anyway. */
const stopTimeoutMs = 15_000;

/** Stops a node at the end of its process. @throws the reason, if it is an error */
export async function stopServer(server: KiwiServer, reason: string | Error): Promise<void> {
  const overdue = setTimeout(() => process.exit(1), stopTimeoutMs);
  overdue.unref();
  await server.stop(typeof reason === 'string' ? reason : reason.message);
  if (typeof reason !== 'string') throw reason;
}
