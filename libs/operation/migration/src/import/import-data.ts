import { KiwiError, operationError } from '@kiwi/kernel';
import type { ServerAddress } from '@kiwi/redis-client';
import { discoveryAdvice } from './discovery-advice.ts';
import { ImportSummary } from './import-summary.ts';
import { LineConnection } from './line-connection.ts';
import { restoreKeys } from './restore-keys.ts';
import { FollowedRedisSource } from './sources/followed-redis-source.ts';
import type { FileOptions, ImportSource } from './sources/import-source.ts';
import { openSource } from './sources/open-source.ts';
import { resumedSource } from './sources/import-source.ts';

const progressMs = 1000;

export interface ImportOptions extends FileOptions {
  /** A running server, or the path of an RDB file, an append-only file or its directory. */
  readonly source: ServerAddress | string;
  /** Any node of the cluster that receives the data. */
  readonly target: ServerAddress;
  /** Whether to overwrite keys that exist. */
  readonly isReplacing?: boolean;
  /** Whether to go on copying the changes of a running server until the stop. It overwrites. */
  readonly isFollowing?: boolean;
  /** The position at which an earlier import of the same RDB file was interrupted. */
  readonly resumeAt?: number | string | undefined;
  readonly keysPerSecond?: number | undefined;
  /** The import calls it when it begins to load, and stops when it resolves with a reason. */
  readonly stopSignal?: () => Promise<string>;
  /** The import calls it once a second. */
  readonly onProgress?: (progress: ImportProgress) => void;
}

export interface ImportProgress {
  /** How far the source was read, as a text for people. */
  readonly source: string;
  readonly keys: number;
  readonly seconds: number;
  /** The value for `resumeAt`, or null if the import could not be resumed. */
  readonly position: number | null;
}

/** An import has ended after it began to load keys. `cause` is the reason. */
export class IncompleteImportError extends KiwiError {
  readonly summary: ImportSummary;
  /** The value for `resumeAt`, or null if the import cannot be resumed. */
  readonly position: number | null;

  constructor(cause: Error, summary: ImportSummary, position: number | null) {
    super('network', 'KIWI_TRANSFER_FAILED', cause.message, { cause });
    this.summary = summary;
    this.position = position;
  }
}

/**
 * Loads the data of a Redis or Valkey into a running Kiwi. A key that cannot be loaded does not end
 * the import, so check `skipped` in the result.
 *
 * @throws IncompleteImportError, or another error if nothing was loaded
 */
export async function importData(options: ImportOptions): Promise<ImportSummary> {
  const { resumeAt, target } = options;
  using opened = new DisposableStack();
  const whole = opened.adopt(await open(options), (one) => one.close?.());
  const source = resumeAt === undefined ? whole : resumedSource(whole, String(resumeAt));
  const connection = opened.adopt(await LineConnection.connect(target), (one) => one.close());
  // Shards in mode `redirect` need it. Every other server may refuse it.
  await connection.ask('CLUSTER', 'FORWARD');
  const summary = await load(source, connection, options);
  const advice = await discoveryAdvice(options.source, target);
  if (advice !== null) summary.notes.add(advice);
  return summary;
}

function open(options: ImportOptions): Promise<ImportSource> {
  const { source, isFollowing } = options;
  if (isFollowing !== true) return openSource(source, options);
  if (typeof source !== 'string') return FollowedRedisSource.open(source);
  throw operationError('--follow needs a running server: redis://host:6379');
}

async function load(
  source: ImportSource,
  connection: LineConnection,
  options: ImportOptions,
): Promise<ImportSummary> {
  const { isReplacing = false, isFollowing = false, keysPerSecond = Infinity } = options;
  const summary = new ImportSummary();
  const startMs = performance.now();
  const seconds = () => (performance.now() - startMs) / 1000;
  const position = () => (source.canResume === true ? summary.position : null);
  let stoppedBy: string | null = null;
  void options.stopSignal?.().then((reason) => {
    if (source.finish?.() !== true) stoppedBy = reason;
  });
  const progress = setInterval(() => {
    options.onProgress?.({
      source: source.progress(),
      keys: summary.imported,
      seconds: seconds(),
      position: position(),
    });
  }, progressMs);
  try {
    await restoreKeys(source.batches, connection, {
      isReplacing: isReplacing || isFollowing,
      isFollowing,
      skipsUnsupported: options.skipsUnsupported === true,
      rate: keysPerSecond,
      summary,
      stoppedBy: () => stoppedBy,
    });
    return summary;
  } catch (error) {
    throw new IncompleteImportError(error as Error, summary, position());
  } finally {
    clearInterval(progress);
    summary.seconds = seconds();
  }
}
