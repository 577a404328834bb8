import { spawn } from 'node:child_process';
import { mkdir, open, rm } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { constants, setPriority } from 'node:os';
import { join } from 'node:path';
import { removeCopies } from '@kiwi/data-directory';
import { configuredHeapBytes } from '@kiwi/process-limits';
import type { FullSync } from '@kiwi/redis-server';
import type { WrittenFullSync } from './full-sync-command.ts';

const pieceBytes = 256 * 1024;
const urgencyCheckMs = 100;

export interface FullSyncFilesOptions {
  readonly dataDirectory: string;
  /** Creates a checkpoint of everything applied so far. */
  readonly save: () => Promise<void>;
}

/**
 * Writes RDB files for replicas that begin to follow. Another process converts a checkpoint, so
 * that this one goes on serving. Replicas that ask at the same time get the same file.
 */
export class FullSyncFiles {
  readonly #options: FullSyncFilesOptions;
  readonly #directory: string;
  #writing: Promise<SharedFile> | null = null;

  private constructor(options: FullSyncFilesOptions) {
    this.#options = options;
    this.#directory = join(options.dataDirectory, 'full-sync');
  }

  /** Removes what an earlier run of the node may have left. */
  static async open(options: FullSyncFilesOptions): Promise<FullSyncFiles> {
    const files = new FullSyncFiles(options);
    await files.#clear();
    await removeCopies(options.dataDirectory);
    return files;
  }

  async create(isUrgent: () => boolean): Promise<FullSync> {
    this.#writing ??= this.#write(isUrgent).finally(() => (this.#writing = null));
    return (await this.#writing).use();
  }

  async #write(isUrgent: () => boolean): Promise<SharedFile> {
    const { dataDirectory, save } = this.#options;
    await save();
    await mkdir(this.#directory);
    try {
      const path = join(this.#directory, 'dump.rdb');
      const { position, bytes } = await convert(dataDirectory, path, isUrgent);
      // The open file stays readable without its name.
      return new SharedFile(await open(path, 'r'), bytes, position);
    } finally {
      await this.#clear();
    }
  }

  #clear(): Promise<void> {
    return rm(this.#directory, { recursive: true, force: true });
  }
}

/** A file that is closed when its last reader has released it. */
class SharedFile {
  readonly #file: FileHandle;
  readonly #bytes: number;
  readonly #position: FullSync['position'];
  #readers = 0;

  constructor(file: FileHandle, bytes: number, position: FullSync['position']) {
    this.#file = file;
    this.#bytes = bytes;
    this.#position = position;
  }

  use(): FullSync {
    this.#readers++;
    return {
      position: this.#position,
      bytes: this.#bytes,
      read: () => this.#read(),
      release: () => {
        if (--this.#readers === 0) void this.#file.close();
      },
    };
  }

  async *#read(): AsyncGenerator<Buffer> {
    for (let at = 0; at < this.#bytes;) {
      const piece = Buffer.allocUnsafe(Math.min(pieceBytes, this.#bytes - at));
      const { bytesRead } = await this.#file.read(piece, 0, piece.length, at);
      if (bytesRead === 0) throw new Error('the RDB file ended early');
      at += bytesRead;
      yield piece.subarray(0, bytesRead);
    }
  }
}

/**
 * Runs `fullSyncCommand` in a process of its own, with a lower priority. The pipe to it closes when
 * this process ends, however that happens.
 */
function convert(
  dataDirectory: string,
  path: string,
  isUrgent: () => boolean,
): Promise<WrittenFullSync> {
  const heap = Math.ceil((configuredHeapBytes() ?? 2 ** 32) / 2 ** 20);
  const program = [`--max-old-space-size=${heap}`, process.argv[1] as string];
  const child = spawn(process.execPath, [...program, 'full-sync', dataDirectory, path], {
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  // The process may have ended, which `close` reports.
  child.stdin.on('error', () => undefined);
  const urging = setInterval(() => isUrgent() && child.stdin.write('!'), urgencyCheckMs);
  child.on('close', () => clearInterval(urging));
  return new Promise((resolve, reject) => {
    let output = '';
    let errors = '';
    child.stdout.on('data', (text: Buffer) => (output += text.toString()));
    child.stderr.on('data', (text: Buffer) => (errors = (errors + text.toString()).slice(-2000)));
    child.on('spawn', () =>
      setPriority(child.pid as number, constants.priority.PRIORITY_BELOW_NORMAL),
    );
    child.on('error', reject);
    child.on('close', (code) => {
      if (code === 0) resolve(JSON.parse(output) as WrittenFullSync);
      else reject(new Error(`the RDB file could not be written: ${errors.trim()}`));
    });
  });
}
