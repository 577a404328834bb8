import { join } from 'node:path';
import { listedLog } from '@kiwi/backup';
import type { StoredCheckpoint, StoredLog, StoredLogPiece } from '@kiwi/backup';
import { decodeCheckpointMeta } from '@kiwi/checkpoint';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { ClusterIdFile, DamageNote, dataFiles } from '@kiwi/data-directory';
import type { Disk } from '@kiwi/data-directory';
import { operationError, release, silentLogger } from '@kiwi/kernel';
import { describeCheckpoint } from '@kiwi/keyspace';
import type { Entry, LogIndex, LogStorage } from '@kiwi/raft-core';
import { entryTimeMs } from '@kiwi/state-machine';
import { copyFile } from './copy-files.ts';
import type { RestoreSource } from './restore-source.ts';
import type { RestoreWorld } from './restore-world.ts';

const pieceBytes = 8 * 1024 * 1024;
export const unknownCluster = '(unknown)';

/**
 * Reads the data of a stopped node like a backup: its newest checkpoint and its log. The last
 * entries may never have been committed. They are included, because without a majority nobody can
 * say.
 */
export class NodeDataReader implements RestoreSource {
  readonly remark =
    'It lacks the writes that had not reached this node. Its last ones may be there although no ' +
    'client got an answer.';
  readonly progress = null;
  readonly clusterId: string;
  readonly checkpoints: readonly StoredCheckpoint[];
  readonly log: StoredLog;
  readonly node: NonNullable<RestoreSource['node']>;
  readonly #checkpoints: CheckpointStorage;
  readonly #log: LogStorage;
  readonly #disk: Disk;

  private constructor(
    disk: Disk,
    checkpoints: CheckpointStorage,
    log: LogStorage,
    clusterId: string,
    stored: Required<Pick<RestoreSource, 'checkpoints' | 'log' | 'node'>>,
  ) {
    this.node = stored.node;
    this.#checkpoints = checkpoints;
    this.#log = log;
    this.#disk = disk;
    this.clusterId = clusterId;
    this.checkpoints = stored.checkpoints;
    this.log = stored.log;
  }

  /** @throws StorageError when the node is running, or its data are damaged */
  static async open(directory: string, { disk, clock }: RestoreWorld): Promise<NodeDataReader> {
    const log = await disk.logStorage({
      directory: join(directory, dataFiles.log),
      engine: 'segments',
      logger: silentLogger,
      wallClock: clock.wallClock,
    });
    const { firstIndex, lastIndex, memberships } = await log.open();
    try {
      const checkpoints = await CheckpointStorage.open({
        directory: join(directory, dataFiles.checkpoint),
        fileSystem: disk,
        clock,
        release,
      });
      const { current } = checkpoints;
      const meta = current === null ? null : decodeCheckpointMeta(current.meta);
      const timeMs = current === null ? 0 : describeCheckpoint(current.header).appliedMs;
      const { index = 0, term = 0 } = meta?.snapshot ?? {};
      if (firstIndex > index + 1) {
        await checkpoints.close();
        throw operationError(
          `${directory} lacks the checkpoint that its log follows. If the node was just getting ` +
            'shards, start and stop it once. Otherwise restore a backup.',
        );
      }
      // A node that stops within a full sync may still have the log that the checkpoint replaces.
      const isOverlap = index >= firstIndex && index <= lastIndex;
      const [seam] = isOverlap ? await log.read(index, index, Infinity) : [];
      const end = (seam?.term ?? term) === term ? lastIndex : index;
      const pieces = await piecesOf(log, Math.max(firstIndex, index + 1), end, timeMs);
      const { lastIndex: last = index, term: lastTerm = term } = pieces.at(-1) ?? {};
      const { rebuild } = (await DamageNote.open(directory, disk)).facts;
      const clusterId = meta?.clusterId || (await ClusterIdFile.open(directory, disk)).id;
      return new NodeDataReader(disk, checkpoints, log, clusterId || unknownCluster, {
        checkpoints: [{ index, term, timeMs }],
        log: listedLog(pieces),
        node: {
          directory,
          last: { term: lastTerm, index: last },
          membership: memberships.at(-1),
          isDiverged: rebuild?.reason === 'differs' && rebuild.stage !== 'begun',
        },
      });
    } catch (error) {
      await log.close();
      throw error;
    }
  }

  async *entries(
    log: readonly StoredLogPiece[],
  ): AsyncGenerator<readonly Entry[], void, undefined> {
    for (const piece of log) yield await this.entriesOf(piece);
  }

  async entriesOf({ firstIndex, lastIndex }: StoredLogPiece): Promise<readonly Entry[]> {
    const entries = await this.#log.read(firstIndex, lastIndex, Infinity);
    return entries.filter(({ kind }) => kind === 'command');
  }

  async fetchCheckpoint(
    _checkpoint: StoredCheckpoint,
    directory: string,
    onBytes: (bytes: number) => void = () => undefined,
  ): Promise<void> {
    await this.#disk.createDirectory(directory);
    const held = this.#checkpoints.hold();
    for (const { name, path, bytes } of held?.files ?? []) {
      await copyFile(this.#disk, path, join(directory, name));
      onBytes(bytes);
    }
    await held?.release();
  }

  async checkpointFile(
    _checkpoint: StoredCheckpoint,
    isWanted: (name: string) => boolean,
  ): Promise<Buffer | null> {
    const held = this.#checkpoints.hold();
    try {
      const wanted = held?.files.find(({ name }) => isWanted(name));
      if (wanted === undefined) return null;
      const file = await wanted.open();
      const bytes = Buffer.alloc(wanted.bytes);
      return bytes.subarray(0, await file.read(bytes, 0).finally(() => file.close()));
    } finally {
      await held?.release();
    }
  }

  async close(): Promise<void> {
    await this.#checkpoints.close();
    await this.#log.close();
  }
}

async function piecesOf(
  log: LogStorage,
  firstIndex: LogIndex,
  lastIndex: LogIndex,
  checkpointMs: number,
): Promise<readonly StoredLogPiece[]> {
  const pieces: StoredLogPiece[] = [];
  let timeMs = checkpointMs;
  for (let next = firstIndex; next <= lastIndex;) {
    const entries = await log.read(next, lastIndex, pieceBytes);
    const last = entries.at(-1);
    if (last === undefined) break;
    const timed = entries.findLast(({ kind }) => kind === 'command');
    if (timed !== undefined) timeMs = entryTimeMs(timed.data);
    pieces.push({ firstIndex: next, lastIndex: last.index, term: last.term, timeMs });
    next = last.index + 1;
  }
  return pieces;
}
