import { counted, StorageError } from '@kiwi/kernel';
import { importData, IncompleteImportError } from '@kiwi/migration';
import type { ImportProgress } from '@kiwi/migration';
import { isServerUrl, parseServerAddress } from '@kiwi/redis-client';
import type { CliEnvironment } from '../cli-environment.ts';
import { CliError } from '../cli-error.ts';
import type { NodeOptions } from '../node/named-node.ts';
import { kiwiPassword, sourcePassword, withPassword } from '../node/password.ts';
import { redisAddress } from '../node/redis-address.ts';

const redisPort = 6379;

export interface ImportFlags extends NodeOptions {
  readonly replace?: boolean;
  readonly resume?: string;
  readonly follow?: boolean;
  readonly skipUnsupported?: boolean;
  readonly ignoreOtherFiles?: boolean;
  readonly rate?: string;
}

/** Executes `kiwi import`. */
export async function runImport(
  from: string,
  flags: ImportFlags,
  environment: CliEnvironment,
): Promise<void> {
  const { stdout, stderr } = environment;
  const keysPerSecond = Number(flags.rate ?? Infinity);
  if (!(keysPerSecond > 0)) throw new CliError(`--rate ${flags.rate}: must be a number above 0`);
  const isFollowing = flags.follow === true;
  const source = isServerUrl(from)
    ? await withPassword(parseServerAddress(from, redisPort), sourcePassword, environment)
    : from;
  const node = await redisAddress(flags, environment);
  const summary = await importData({
    source,
    target: await withPassword(node, kiwiPassword, environment),
    isReplacing: flags.replace === true,
    isFollowing,
    skipsUnsupported: flags.skipUnsupported === true,
    ignoresOtherFiles: flags.ignoreOtherFiles === true,
    resumeAt: flags.resume,
    keysPerSecond,
    stopSignal: () => environment.stopSignal(),
    onProgress: (progress) => stderr.write(progressText(progress)),
  }).catch((error: unknown) => {
    if (!(error instanceof IncompleteImportError)) throw error;
    stdout.write(error.summary.text());
    // A resumed import that has loaded nothing leaves the earlier advice valid.
    if (flags.resume === undefined || error.position !== null) {
      stderr.write(`The import is incomplete. ${adviceFor(isFollowing, error)}\n`);
    }
    throw error.cause;
  });
  stdout.write(summary.text());
  const { skipped } = summary;
  if (skipped === 0) return;
  throw new CliError(`${counted(skipped, 'item')} ${skipped === 1 ? 'was' : 'were'} not imported.`);
}

function progressText({ source, keys, seconds, position }: ImportProgress): string {
  const place = position === null ? '' : `, position ${position}`;
  return `${source}, ${counted(keys, 'key')}, ${Math.round(keys / seconds)}/s${place}\n`;
}

function adviceFor(isFollowing: boolean, { position, cause }: IncompleteImportError): string {
  // A new import would not learn which keys were deleted in between.
  if (isFollowing) return 'Delete the imported keys, and repeat it.';
  if (cause instanceof StorageError && cause.details['unknownType'] !== undefined) {
    return 'It cannot get further in this file. Import a new one with --replace, or the running server.';
  }
  return position === null ? 'Repeat it with --replace.' : `Continue it with --resume ${position}.`;
}
