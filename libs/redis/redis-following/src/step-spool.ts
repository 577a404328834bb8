// oxlint-disable-next-line no-restricted-imports -- serializing is a pure function
import { deserialize, serialize } from 'node:v8';
import { messageOf } from '@kiwi/kernel';
import type { ScratchFile } from '@kiwi/kernel';
import { encodeCommand } from '@kiwi/resp-protocol';
import type { EncodedFrame } from '@kiwi/state-machine';
import { PermanentError } from './permanent-error.ts';

const lengthBytes = 4;
/** The log needs room too, so a tenth of the volume stays free, or this much of a large one. */
const sparedBytesMax = 1024 ** 3;

/** The volume on which a full sync waits until it is complete. */
export interface SpoolDisk {
  openScratch(): ScratchFile;
  /** Null if it is not known. */
  space(): { readonly bytes: number; readonly usedBytes: number } | null;
}

type StoredStep = readonly [command: number, db: number, args: readonly string[]];

/** Keeps the steps of a full sync outside the log, and gives them back in the same pieces. */
export class StepSpool {
  readonly #disk: SpoolDisk | null;
  readonly #commands: EncodedFrame['command'][] = [];
  readonly #inMemory: (readonly EncodedFrame[])[] = [];
  #file: ScratchFile | null = null;
  #end = 0;

  /** @param disk null for a node whose files are all in memory */
  constructor(disk: SpoolDisk | null) {
    this.#disk = disk;
  }

  /** @throws PermanentError when the disk has no room, because each retry costs the Redis a fork */
  add(steps: readonly EncodedFrame[]): void {
    if (this.#disk === null) return void this.#inMemory.push(steps);
    const stored = steps.map(({ command, db, args }): StoredStep => {
      if (!this.#commands.includes(command)) this.#commands.push(command);
      return [this.#commands.indexOf(command), db, args];
    });
    try {
      this.#append(this.#disk, serialize(stored));
    } catch (error) {
      throw new PermanentError(
        `the leader cannot store its full sync beside the last copy (${messageOf(error)})`,
      );
    }
  }

  *pieces(): Generator<readonly EncodedFrame[], void, undefined> {
    yield* this.#inMemory;
    for (let at = 0; at < this.#end;) {
      const length = this.#read(at, lengthBytes).readUInt32LE();
      const stored = deserialize(this.#read(at + lengthBytes, length)) as StoredStep[];
      at += lengthBytes + length;
      yield stored.map(([number, db, args]) => {
        const command = this.#commands[number] as EncodedFrame['command'];
        return { command, db, args, frame: encodeCommand(args) };
      });
    }
  }

  /** Frees the space. */
  close(): void {
    this.#file?.close();
  }

  #append(disk: SpoolDisk, piece: Buffer): void {
    const { bytes = Infinity, usedBytes = 0 } = disk.space() ?? {};
    if (bytes - usedBytes - piece.length < Math.min(bytes / 10, sparedBytesMax)) {
      throw new Error('its disk is nearly full');
    }
    const length = Buffer.alloc(lengthBytes);
    length.writeUInt32LE(piece.length);
    this.#file ??= disk.openScratch();
    this.#file.write(length, this.#end);
    this.#file.write(piece, this.#end + lengthBytes);
    this.#end += lengthBytes + piece.length;
  }

  #read(position: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    this.#file?.read(bytes, position);
    return bytes;
  }
}
