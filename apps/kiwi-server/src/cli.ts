import {
  CliError,
  commandSummaries,
  refuseUnknownCommand,
  serverCommandSummaries,
} from '@kiwi/cli';
import {
  helpText,
  parseCommandLine,
  printConfiguration,
  sampleConfiguration,
} from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import { checkShardCount } from '@kiwi/data-directory';
import { KiwiError, release } from '@kiwi/kernel';
import { createLogger } from '@kiwi/observability';
import type { RootLogger } from '@kiwi/observability';
import { LoadingWatch } from '@kiwi/process-limits';
import { endProcess } from './end-process.ts';
import { loadConfiguration } from './load-configuration.ts';
import { checkPlatform } from './platform.ts';
import { reportReady } from './service-manager.ts';
import { Supervisor } from './shards/machine/supervisor.ts';
import { onHangUp, stopSignal } from './signals.ts';
import { stopServer } from './stop-server.ts';

/** Executes `kiwi serve` and ends the process. */
export async function runCli(argv: readonly string[]): Promise<void> {
  // Without a listener, a closed pipe would end the process: `kiwi --help | head -1`.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  try {
    // `kiwi serve …` and `kiwi …` mean the same.
    await perform(argv[0] === 'serve' ? argv.slice(1) : argv);
    await endProcess(0);
  } catch (error) {
    // Errors that users can correct are printed as text. Bugs are printed with their stack trace.
    const known = error instanceof KiwiError || error instanceof CliError;
    const text = error instanceof Error ? (known ? error.message : error.stack) : String(error);
    process.stderr.write(`kiwi: ${text}\n`);
    await endProcess(1);
  }
}

async function perform(argv: readonly string[]): Promise<void> {
  // Loaded only when needed, because a server should start quickly.
  if (argv[0] === 'import') {
    const { importCommand } = await import('./transfer/import-command.ts');
    return importCommand(argv.slice(1));
  }
  if (argv[0] === 'export') {
    const { exportCommand } = await import('./transfer/export-command.ts');
    return exportCommand(argv.slice(1));
  }
  if (argv[0] === 'bench') {
    const { benchCommand } = await import('./bench/bench-command.ts');
    return benchCommand(argv.slice(1));
  }
  if (argv[0] === 'restore') {
    const { restoreCommand } = await import('./restore/restore-command.ts');
    return restoreCommand(argv.slice(1));
  }
  if (argv[0] === 'shard-process' && process.send !== undefined) {
    const { runShard } = await import('./shards/process/run-shard.ts');
    return runShard();
  }
  refuseUnknownCommand(argv[0]);
  const { action, configFile } = parseCommandLine(argv, process.env);
  switch (action) {
    case 'help':
      process.stdout.write(`${commandsText()}\n${helpText()}`);
      return;
    case 'version':
      process.stdout.write(`kiwi ${release}\n`);
      return;
    case 'sample-config':
      process.stdout.write(sampleConfiguration());
      return;
    case 'check-config': {
      const { notices } = await loadConfiguration(configFile, argv);
      const lines = [...notices, `${configFile ?? 'the configuration'} is valid`];
      process.stdout.write(`${lines.join('\n')}\n`);
      return;
    }
    case 'print-config':
      process.stdout.write(printConfiguration(await loadConfiguration(configFile, argv)));
      return;
    case 'run': {
      checkPlatform(process.platform);
      // All data files are for the owner only.
      process.umask(0o077);
      const configuration = await loadConfiguration(configFile, argv);
      hidePassword(configuration);
      const logger = createLogger(configuration.log);
      const supervisor =
        configuration.cluster.shards > 1 ? await Supervisor.open(configuration, logger) : null;
      onHangUp(() => void reloadLogSettings(logger, supervisor, configFile, argv));
      await (supervisor?.run() ?? run(configuration, logger)).finally(() => logger.close());
    }
  }
}

function commandsText(): string {
  const { serve, ...others } = serverCommandSummaries;
  const rows = Object.entries({ serve, ...commandSummaries, ...others });
  const lines = rows.map(([name, summary]) => `  ${name.padEnd(12)}${summary}`);
  return `Commands; "kiwi <command> --help" explains each:\n${lines.join('\n')}\n`;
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
  // A supervisor and the other commands start sooner without it.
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
  configFile: string | null,
  argv: readonly string[],
): Promise<void> {
  try {
    const { level, format } = (await loadConfiguration(configFile, argv)).log;
    Object.assign(logger, { level, format });
    supervisor?.useLogSettings({ level, format });
    logger.info('log_settings_reloaded', { configFile, level, format });
  } catch (error) {
    logger.warn('log_settings_kept', { error });
  }
}
