import { errorCode } from '@kiwi/kernel';
import { corruptError, readError, writeError } from '../errors.ts';
import {
  manifestName,
  parseFileName,
  segmentName,
  unfinishedManifestName,
} from '../files/file-names.ts';
import type { ReadableFile } from '../files/file-system.ts';
import { BlockPool, SequentialFileWriter } from '../files/sequential-file-writer.ts';
import { WriteQueue } from '../files/write-queue.ts';
import { ByteFeeder, UnreadableBytes } from '../format/byte-parser.ts';
import { defaultLimits } from '../limits.ts';
import { unreadable } from '../segments/page-scanner.ts';
import type { Segment } from '../segments/segment.ts';
import type { StorageCore } from '../storage-core.ts';
import { encodeManifest, parseManifest } from './manifest-format.ts';
import type { Manifest } from './manifest-format.ts';

/**
 * @throws StorageError `KIWI_CHECKPOINT_CORRUPT`, `KIWI_STORAGE_FORMAT`, `KIWI_STORAGE_READ_FAILED`
 */
export async function readManifest(core: StorageCore, number: number): Promise<Manifest> {
  const path = core.files.path(manifestName(number));
  const file = await core.files.open(manifestName(number)).catch((error: unknown) => {
    throw errorCode(error) === 'ENOENT'
      ? corruptError(path, 'it is missing')
      : readError(path, error);
  });
  try {
    const manifest = await parseFile(core, file, path);
    if (manifest.number === number) return manifest;
    throw corruptError(path, `it is manifest ${manifest.number} under the name of another`);
  } finally {
    await file.close();
  }
}

async function parseFile(core: StorageCore, file: ReadableFile, path: string): Promise<Manifest> {
  const feeder = new ByteFeeder(parseManifest(core.limits));
  const block = Buffer.allocUnsafe(core.limits.readBytes);
  let position = 0;
  for (;;) {
    const filled = await file.read(block, position).catch((error: unknown) => {
      throw readError(path, error);
    });
    try {
      feeder.push(block.subarray(0, filled));
    } catch (error) {
      throw error instanceof UnreadableBytes ? unreadable(path, error) : error;
    }
    position += filled;
    if (filled === block.length) continue;
    if (feeder.result !== null) return feeder.result.value;
    throw corruptError(path, `it ends after ${position} bytes`, { offset: position });
  }
}

/** Whether a file of a checkpoint is its manifest. */
export function isManifestName(name: string): boolean {
  return parseFileName(name)?.kind === 'manifest';
}

/**
 * Reads the meta from the copy of a manifest, without the other files.
 *
 * @throws StorageError `KIWI_CHECKPOINT_CORRUPT`, `KIWI_STORAGE_FORMAT`
 */
export function metaOfManifest(bytes: Uint8Array): Uint8Array {
  const path = 'manifest';
  const feeder = new ByteFeeder(parseManifest(defaultLimits));
  try {
    feeder.push(bytes);
  } catch (error) {
    throw error instanceof UnreadableBytes ? unreadable(path, error) : error;
  }
  if (feeder.result === null) throw corruptError(path, `it ends after ${bytes.length} bytes`);
  return feeder.result.value.meta;
}

/** Bytes to encode before other work gets a turn. */
const bytesPerTurn = 64 * 1024;

/**
 * Makes a checkpoint the newest one, durably and atomically. Its segments are already durable, but
 * their names may not be.
 *
 * The steps are: write and sync the manifest under a temporary name; sync the directory, so that no
 * manifest is ever seen without its segments; rename; sync the directory. The rename decides.
 *
 * On an error the previous checkpoint stays the newest, and `newSegments` are removed. If a
 * manifest cannot be removed whose rename may have taken effect, its segments stay until a later
 * checkpoint is durable, because a restart may find it.
 *
 * @throws StorageError `KIWI_STORAGE_WRITE_FAILED`
 */
export async function publishManifest(
  core: StorageCore,
  manifest: Manifest,
  newSegments: readonly Segment[],
): Promise<void> {
  const { files } = core;
  const name = manifestName(manifest.number);
  const removeSegments = async () => {
    for (const { number } of newSegments) await files.remove(segmentName(number));
  };
  const unfinished = await writeUnfinished(core, manifest).catch(async (error: unknown) => {
    await removeSegments();
    throw error;
  });
  try {
    await files.rename(unfinished, name);
    await files.syncDirectory();
  } catch (error) {
    if (await withdraw(core, unfinished, name)) await removeSegments();
    else newSegments.forEach(({ number }) => files.condemn(segmentName(number)));
    throw writeError(files.path(name), error);
  }
}

async function writeUnfinished(core: StorageCore, manifest: Manifest): Promise<string> {
  const { files, limits, release } = core;
  const name = unfinishedManifestName(manifest.number);
  const queue = new WriteQueue(2 * limits.blockBytes);
  const blocks = new BlockPool(Math.min(limits.blockBytes, bytesPerTurn));
  const file = new SequentialFileWriter({ name, files, queue, blocks, limits });
  try {
    let turnEnd = bytesPerTurn;
    for (const piece of encodeManifest(manifest, release)) {
      file.append(piece);
      if (file.bytes < turnEnd) continue;
      turnEnd = file.bytes + bytesPerTurn;
      await (queue.backpressure() ?? core.nextTurn());
    }
    file.finish();
    await queue.drained();
    await files.syncDirectory().catch((error: unknown) => {
      throw writeError(files.directory, error);
    });
    return name;
  } catch (error) {
    await queue.stop(error);
    await file.discard();
    throw error;
  }
}

/** Undoes a rename with an unknown outcome. Resolves with whether it certainly has no effect. */
async function withdraw(core: StorageCore, unfinished: string, name: string): Promise<boolean> {
  const { files } = core;
  const removed = [await files.remove(unfinished), await files.remove(name)];
  if (removed.includes(false)) return false;
  return files.syncDirectory().then(
    () => true,
    () => false,
  );
}
