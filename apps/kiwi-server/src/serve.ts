import type { ServeRequest } from '@kiwi/cli';
import type { Configuration } from '@kiwi/cluster-config';
import { checkShardCount } from '@kiwi/data-directory';
import { ConfigError } from '@kiwi/kernel';
import { createLogger } from '@kiwi/observability';
import type { RootLogger } from '@kiwi/observability';
import { LoadingWatch } from '@kiwi/process-limits';
import { checkPlatform } from './platform.ts';
import { reportReady } from './service-manager.ts';
import { Supervisor } from './shards/machine/supervisor.ts';
import { onHangUp, stopSignal } from './signals.ts';
import { stopServer } from './stop-server.ts';

/** Runs a node in this process, or with shards the supervisor of their processes. */
export async function serve(request: ServeRequest): Promise<void> {
  const { configuration } = request;
  checkPlatform(process.platform);
  // All data files are for the owner only.
  process.umask(0o077);
  hidePassword(configuration);
  const logger = createLogger(configuration.log);
  const supervisor =
    configuration.cluster.shards > 1 ? await Supervisor.open(configuration, logger) : null;
  onHangUp(() => void reloadLogSettings(logger, supervisor, request));
  await (supervisor?.run() ?? run(configuration, logger)).finally(() => logger.close());
}

/** Runs the shard that the supervisor has started this process for. */
export async function serveShard(): Promise<void> {
  if (process.send === undefined) {
    throw new ConfigError('KIWI_CONFIG_INVALID', 'shard-process is for nodes only. Use --shards.');
  }
  const { runShard } = await import('./shards/process/run-shard.ts');
  await runShard();
}

/** Process lists show the flags of every process, so a password among them has to go. */
function hidePassword({ settings }: Configuration): void {
  const isShown = settings.some(({ secret, origin }) => secret && origin.kind === 'flag');
  if (isShown) process.title = 'kiwi-server';
}

/**
 * Serves until a signal arrives or the node fails. A node that has created a cluster is assembled
 * again.
 */
async function run(configuration: Configuration, logger: RootLogger): Promise<void> {
  const signal = stopSignal();
  await checkShardCount(configuration);
  // A supervisor starts sooner without it.
  const { KiwiServer } = await import('./assembly/kiwi-server.ts');
  for (;;) {
    const loading = new LoadingWatch();
    const starting = KiwiServer.start(configuration, logger);
    const server = await Promise.race([signal, loading.exceeded, starting]);
    if (typeof server === 'string') {
      // Stop immediately, because loading may take long and leaves nothing to complete.
      logger.info('start_cancelled', { reason: server });
      return;
    }
    void server.loaded.then(() => loading.stop());
    reportReady(logger);
    const founded = server.founded.then(() => null);
    const reason = await Promise.race([
      signal,
      server.shutdown,
      server.failed,
      founded,
      loading.exceeded,
    ]);
    if (reason !== null) return stopServer(server, reason);
    await server.stop('founded a cluster');
  }
}

/**
 * Applies the log level and format of the current configuration file. All other changes take effect
 * at the next start.
 */
async function reloadLogSettings(
  logger: RootLogger,
  supervisor: Supervisor | null,
  { configFile, reload }: ServeRequest,
): Promise<void> {
  try {
    const { level, format } = (await reload()).log;
    Object.assign(logger, { level, format });
    supervisor?.useLogSettings({ level, format });
    logger.info('log_settings_reloaded', { configFile, level, format });
  } catch (error) {
    logger.warn('log_settings_kept', { error });
  }
}
