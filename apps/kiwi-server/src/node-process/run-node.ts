import type { Configuration } from '@kiwi/cluster-config';
import { openWithoutShards } from '@kiwi/data-directory';
import type { Logger } from '@kiwi/kernel';
import { rejoinWithShards } from '@kiwi/membership';
import { KiwiServer } from '../assembly/kiwi-server.ts';
import type { ProcessWorld } from './process-world.ts';

/** Time for a worker to finish its job. By default, Docker kills a process after ten seconds. */
const jobMs = 8_000;
/** Maximum time for a graceful stop before the process ends anyway. */
export const stopTimeoutMs = 15_000 + jobMs;

/** Stops a node at the end of its process. @throws the reason, if it is an error */
export async function stopServer(
  server: KiwiServer,
  reason: string | Error,
  world: ProcessWorld,
  areOthersDone?: () => boolean,
): Promise<void> {
  world.clock.schedule(stopTimeoutMs, () => world.exit(1));
  if (typeof reason === 'string') await server.components.redis.finishJobs(jobMs, areOthersDone);
  await server.stop(typeof reason === 'string' ? reason : reason.message);
  if (typeof reason !== 'string') throw reason;
}

/**
 * The process of a machine with one shard. It serves until a signal arrives or the node fails. A
 * node that has created a cluster, or has repaired its data, is assembled again. One that
 * belongs to a cluster with shards returns, and leaves a directory for a supervisor.
 */
export async function runNode(
  configuration: Configuration,
  logger: Logger,
  world: ProcessWorld,
): Promise<void> {
  await openWithoutShards(configuration, world.disk);
  for (;;) {
    const loading = world.watchLoading();
    const starting = KiwiServer.start(configuration, logger, world);
    const server = await Promise.race([world.stopSignal, loading.exceeded, starting]);
    if (typeof server === 'string') {
      // Stop immediately, because loading may take long and leaves nothing to complete.
      logger.info('start_cancelled', { reason: server });
      return;
    }
    void server.loaded.then(() => loading.stop());
    world.onServing(server);
    const restart = Promise.race([
      server.founded.then(() => ({ restart: 'founded a cluster' })),
      server.repaired.then(() => ({ restart: 'repair' })),
    ]);
    const ended = Promise.race([
      world.stopSignal,
      server.shutdown,
      server.failed,
      restart,
      loading.exceeded,
    ]);
    // `loaded` also resolves for a node that has stopped or failed in its replay.
    if ((await Promise.race([ended, server.loaded])) === undefined) world.reportReady(logger);
    const reason = await ended;
    if (typeof reason === 'string' || !('restart' in reason))
      return stopServer(server, reason, world);
    await server.stop(reason.restart);
    if (!server.components.rebuild.needsShards) continue;
    logger.warn('rejoining_with_shards');
    return rejoinWithShards(configuration, world);
  }
}
