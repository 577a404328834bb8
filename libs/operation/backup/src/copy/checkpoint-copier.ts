import type { Clock } from '@kiwi/kernel';
import { damagedError, LostFileError } from '../errors.ts';
import { encodeCheckpointRecord } from '../format/checkpoint-record.ts';
import type { RecordedFile } from '../format/checkpoint-record.ts';
import { checkpointPath, dataFolder, dataPath } from '../format/names.ts';
import type { StoredCheckpoint } from '../format/names.ts';
import { sha256 } from '../format/digest.ts';
import { firstMissing, readableOf } from '../format/listing.ts';
import type { BackupTarget } from '../backup-target.ts';
import type { CheckpointFile, HeldCheckpoint } from './backup-source.ts';

/** Small enough for one request and for a short pause of other writes to the same disk. */
const pieceBytes = 8 * 1024 * 1024;

/**
 * Copies checkpoints. Their files consist of pieces that are named by their content, so whatever
 * the target has already is not copied again.
 */
export class CheckpointCopier {
  readonly #target: BackupTarget;
  readonly #clock: Clock;
  readonly #copied: (bytes: number) => void;
  /** The pieces of the files that were read before. */
  #files = new Map<string, RecordedFile>();
  #key: string | undefined;

  constructor(target: BackupTarget, clock: Clock, copied: (bytes: number) => void) {
    this.#target = target;
    this.#clock = clock;
    this.#copied = copied;
  }

  /**
   * @param earlier the last checkpoints before it
   * @param signal ends the copy between two pieces
   */
  async copy(
    clusterId: string,
    checkpoint: HeldCheckpoint,
    earlier: readonly StoredCheckpoint[],
    signal: AbortSignal,
  ): Promise<void> {
    // After a rotation, no new checkpoint may depend on the former key.
    const key = this.#target.keys?.current.id;
    if (key !== this.#key) this.#files.clear();
    this.#key = key;
    const expected = checkpoint.files.flatMap(({ name }) => this.#files.get(name)?.pieces ?? []);
    const stored = await readableOf(this.#target, dataFolder, expected);
    const files = new Map<string, RecordedFile>();
    for (const file of checkpoint.files) {
      const known = this.#files.get(file.name);
      const isStored = known !== undefined && known.pieces.every((piece) => stored.has(piece));
      files.set(file.name, isStored ? known : await this.#copyFile(file, stored, signal));
    }
    // A rotation ends the session.
    if (key !== this.#target.keys?.current.id) signal.throwIfAborted();
    // The target may have been another one for a part of the copy.
    const pieces = [...files.values()].flatMap((file) => file.pieces);
    const missing = await firstMissing(this.#target, dataFolder, pieces);
    if (missing !== null) throw new LostFileError(this.#target.name, missing, true);
    this.#files = files;
    const record = encodeCheckpointRecord({ clusterId, files: [...files.values()], earlier });
    await this.#target.write(checkpointPath(checkpoint), record);
  }

  async #copyFile(
    { name, path, bytes, open, verify }: CheckpointFile,
    stored: Set<string>,
    signal: AbortSignal,
  ): Promise<RecordedFile> {
    const pieces: string[] = [];
    const file = await open();
    try {
      for (let at = 0; at < bytes; at += pieceBytes) {
        signal.throwIfAborted();
        const wanted = Math.min(pieceBytes, bytes - at);
        const buffer = Buffer.allocUnsafe(wanted);
        const bytesRead = await file.read(buffer, at);
        if (bytesRead < wanted) throw damagedError(path, `ends after ${at + bytesRead} bytes`);
        const piece =
          this.#target.keys?.current.nameOf(buffer) ?? (await sha256(buffer, this.#clock));
        if (
          !stored.has(piece) &&
          (await readableOf(this.#target, dataFolder, [piece])).size === 0
        ) {
          await this.#target.write(dataPath(piece), buffer);
          this.#copied(buffer.length);
        }
        stored.add(piece);
        pieces.push(piece);
      }
    } finally {
      await file.close();
    }
    // A damaged copy would replace a good one, and only a restore would show it.
    await verify?.();
    return { name, bytes, pieces };
  }
}
