import { existsSync } from 'node:fs';
import { chmod, mkdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { decodeCheckpointMeta } from '@kiwi/checkpoint';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import type { Configuration } from '@kiwi/cluster-config';
import { release } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { LevelLogStorage, SegmentLogStorage, storedLogEngine } from '@kiwi/log-storage';
import type { LogStorage, StoredLog } from '@kiwi/raft-core';
import { assertLogMatchesCheckpoint } from './damage.ts';
import { OpenedStorage } from './opened-storage.ts';
import { RebuiltMark } from './rebuilding/rebuilt-mark.ts';
import { RebuiltStorage } from './rebuilding/rebuilt-storage.ts';

export interface NodeData {
  readonly storage: LogStorage;
  readonly checkpoints: CheckpointStorage;
  readonly logDirectory: string;
  /** The number of this run of the node's process. */
  readonly incarnation: number;
  /** The directory was empty, or has not seen an election yet. */
  readonly isNew: boolean;
  /**
   * This node is being rebuilt and does not know the members of its cluster until the leader sends
   * them; see `RebuiltMark`.
   */
  readonly isBeginningAnew: boolean;
}

/**
 * Opens or creates the data directory for this node only.
 * @param assertNoDataLost throws if an unused directory belongs to a member that had data
 * @throws StorageError when another process uses it, when it belongs to another node, or when its
 *   content cannot be read
 */
export async function openData(
  configuration: Configuration,
  logger: Logger,
  assertNoDataLost: () => Promise<void>,
): Promise<NodeData> {
  const { dataDirectory } = configuration;
  await keepPrivate(dataDirectory, logger);
  const logDirectory = join(dataDirectory, 'log');
  const storage = await logStorage(logDirectory, configuration, logger);
  // LevelDB's lock prevents a second process from using the whole directory.
  const stored = await storage.open();
  try {
    const claim = { nodeId: String(configuration.cluster.nodeId) };
    storage.identity.check(claim);
    const mark = new RebuiltMark(dataDirectory);
    const isMarked = await mark.isThere();
    const isBeginningAnew = isMarked && stored.memberships.length === 0;
    const wasNeverUsed = stored.lastIndex === 0 && stored.hardState.term === 0;
    if (wasNeverUsed && !isBeginningAnew) await assertNoDataLost();
    if (wasNeverUsed) warnOfRedisFiles(configuration.cluster.dataDir, logger);
    const checkpoints = await openCheckpoints(dataDirectory, stored, logger);
    try {
      // Nothing is written before all checks have passed, so a failed start leaves the data
      // unchanged.
      if (isMarked && !isBeginningAnew) await mark.remove();
      await storage.identity.claim(claim);
      const incarnation = await storage.identity.bumpIncarnation();
      const opened = isBeginningAnew
        ? new RebuiltStorage(storage, stored, mark)
        : new OpenedStorage(storage, stored);
      return {
        storage: opened,
        checkpoints,
        logDirectory,
        incarnation,
        isNew: wasNeverUsed,
        isBeginningAnew,
      };
    } catch (error) {
      await checkpoints.close();
      throw error;
    }
  } catch (error) {
    await storage.close();
    throw error;
  }
}

/** Whoever starts Kiwi in the directory of a Redis may expect it to load the data. */
function warnOfRedisFiles(directory: string, logger: Logger): void {
  for (const name of ['dump.rdb', 'appendonlydir', 'appendonly.aof']) {
    const file = join(directory, name);
    if (!existsSync(file)) continue;
    const advice = `Kiwi starts without these data. Load them with: kiwi import ${file}`;
    logger.warn('redis_file_not_loaded', { file, advice });
  }
}

/** Creates the directory if necessary. Only its owner may read it. */
async function keepPrivate(directory: string, logger: Logger): Promise<void> {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const { mode } = await stat(directory);
  if ((mode & 0o077) === 0) return;
  // A directory that was mounted may belong to another user.
  await chmod(directory, 0o700).catch((error: unknown) =>
    logger.warn('data_directory_not_private', { directory, error }),
  );
}

/** Uses the engine of an existing directory, or the configured one for a new directory. */
async function logStorage(
  directory: string,
  { cluster }: Configuration,
  logger: Logger,
): Promise<LevelLogStorage | SegmentLogStorage> {
  const stored = await storedLogEngine(directory);
  const engine = stored ?? cluster.logEngine;
  if (engine !== cluster.logEngine) {
    logger.warn('log_engine_kept', { directory, engine, configured: cluster.logEngine });
  }
  const options = { directory, logger: logger.child({ component: 'storage' }) };
  return engine === 'leveldb' ? new LevelLogStorage(options) : new SegmentLogStorage(options);
}

async function openCheckpoints(
  dataDirectory: string,
  stored: StoredLog,
  logger: Logger,
): Promise<CheckpointStorage> {
  const checkpoints = await CheckpointStorage.open({
    directory: join(dataDirectory, 'checkpoint'),
    release,
    logger: logger.child({ component: 'checkpoint' }),
  });
  try {
    const { current } = checkpoints;
    const index = current === null ? null : decodeCheckpointMeta(current.meta).snapshot.index;
    assertLogMatchesCheckpoint(stored, index);
    return checkpoints;
  } catch (error) {
    await checkpoints.close();
    throw error;
  }
}
