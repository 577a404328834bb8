import type { KiwiServer } from '../assembly/kiwi-server.ts';
import type { ProcessWorld } from './process-world.ts';

/** Maximum time for a graceful stop before the process ends anyway. */
export const stopTimeoutMs = 15_000;

/** Stops a node at the end of its process. @throws the reason, if it is an error */
export async function stopServer(
  server: KiwiServer,
  reason: string | Error,
  world: ProcessWorld,
): Promise<void> {
  world.clock.schedule(stopTimeoutMs, () => world.exit(1));
  await server.stop(typeof reason === 'string' ? reason : reason.message);
  if (typeof reason !== 'string') throw reason;
}
