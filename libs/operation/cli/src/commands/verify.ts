import { counted } from '@kiwi/kernel';
import { verifyBackup } from '@kiwi/restore';
import type { CliEnvironment } from '../cli-environment.ts';
import { CliError } from '../cli-error.ts';
import { loadClientConfiguration } from '../load-configuration.ts';
import { restoreOptionsOf, withProgress } from './restore.ts';
import type { RestoreFlags } from './restore.ts';

/** Executes `kiwi verify`. */
export async function runVerify(
  sources: readonly string[],
  flags: RestoreFlags,
  environment: CliEnvironment,
): Promise<void> {
  const options = await optionsOf(sources, flags, environment);
  const interruption = new AbortController();
  void environment.stopSignal().then((name) => {
    interruption.abort(new CliError(`${name} has interrupted the check.`));
  });
  const { restored, summary } = await withProgress(
    'Verified',
    (listeners) => verifyBackup({ ...options, ...listeners, signal: interruption.signal }),
    environment,
  );
  const { matchingDigests, defects } = restored;
  const digests =
    matchingDigests === 0
      ? 'The backup has no digests of this part of the log.'
      : `The data match ${counted(matchingDigests, 'digest')} that the cluster has recorded.`;
  const lines = defects.length === 0 ? [...summary, digests] : summary;
  environment.stdout.write(`${lines.join('\n')}\n`);
  if (defects.length > 0) throw new CliError(defects.join('\n'));
}

/** Without a source, a scheduled check takes everything from the configuration of a node. */
async function optionsOf(
  sources: readonly string[],
  flags: RestoreFlags,
  environment: CliEnvironment,
) {
  const directory = flags.dataDir;
  const file = flags.config ?? (sources.length === 0 ? environment.env['KIWI_CONFIG'] : undefined);
  if (sources.length > 0 && file === undefined)
    return { ...restoreOptionsOf(sources, flags, environment), directory };
  const { backup } = await loadClientConfiguration(file ?? null, environment);
  if (sources.length === 0 && backup.target === '')
    throw new CliError('verify needs a backup, or --config with a backup.target.');
  const options = restoreOptionsOf(
    sources.length > 0 ? sources : [backup.target],
    flags,
    environment,
  );
  const store = {
    endpoint: flags.endpoint ?? backup.endpoint,
    region: flags.region ?? backup.region,
    addressing: flags.addressing ?? backup.addressing,
    keyFile: flags.keyFile ?? backup.keyFile,
    accessKey: backup.accessKey,
    secretKey: backup.secretKey,
  };
  return { ...options, store, directory };
}
