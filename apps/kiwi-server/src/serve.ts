import type { ServeRequest } from '@kiwi/cli';
import type { Configuration } from '@kiwi/cluster-config';
import { hasShards, lockData, realDisk, settleData } from '@kiwi/data-directory';
import { ConfigError, realClock } from '@kiwi/kernel';
import { createLogger } from '@kiwi/observability';
import type { RootLogger } from '@kiwi/observability';
import { lacksEngineFlags } from '@kiwi/process-limits/engine-flags';
import { writeAddressFile } from './address-file.ts';
import { checkPlatform } from './platform.ts';
import { Supervisor } from './shards/machine/supervisor.ts';
import { onHangUp, stopSignal } from './signals.ts';

/** Runs a node in this process, or with shards the supervisor of their processes. */
export async function serve(request: ServeRequest, onServing: () => void): Promise<void> {
  const { configuration } = request;
  checkPlatform(process.platform);
  // All data files are for the owner only.
  process.umask(0o077);
  hidePassword(configuration);
  const logger = createLogger(configuration.log);
  await settleData(configuration, { disk: realDisk, clock: realClock }, logger);
  // The lock ends with the process.
  await lockData(configuration, realDisk, logger);
  await writeAddressFile(configuration, logger);
  let supervisor: Supervisor | null = null;
  onHangUp(() => void reloadLogSettings(logger, supervisor, request));
  try {
    if (!(await hasShards(configuration, realDisk))) await run(configuration, logger, onServing);
    // A node that has lost its disk may have learned that it has had shards.
    if (!(await hasShards(configuration, realDisk))) return;
    supervisor = await Supervisor.open(configuration, logger);
    await supervisor.run();
  } finally {
    await logger.close();
  }
}

/** Runs the shard that the supervisor has started this process for. */
export async function serveShard(onServing: () => void): Promise<void> {
  if (process.send === undefined) {
    throw new ConfigError('KIWI_CONFIG_INVALID', 'shard-process is for nodes only. Use --shards.');
  }
  const { serveSupervisor } = await import('./shards/process/serve-supervisor.ts');
  await serveSupervisor(onServing);
}

/** Process lists show the flags of every process, so a password among them has to go. */
function hidePassword({ settings }: Configuration): void {
  const isShown = settings.some(({ secret, origin }) => secret && origin.kind === 'flag');
  if (isShown) process.title = 'kiwi-server';
}

async function run(
  configuration: Configuration,
  logger: RootLogger,
  onServing: () => void,
): Promise<void> {
  const signal = stopSignal();
  if (lacksEngineFlags()) {
    const advice = "use pm2's fork mode, or give node --max-old-space-size with half of the memory";
    logger.warn('engine_flags_missing', { advice });
  }
  // A supervisor starts sooner without the code of a node.
  const { realProcessWorld } = await import('./node-process/process-world.ts');
  const { runNode } = await import('./node-process/run-node.ts');
  await runNode(configuration, logger, realProcessWorld(signal, onServing));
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
