import { join } from 'node:path';
import type { Disk } from './disk/disk.ts';
import { dataFiles } from './layout.ts';

const mebibyte = 1024 * 1024;
const reserveShare = 1 / 8;
const reserveBytesMax = 32 * mebibyte;
/** With this much space, a node needs neither a reserve nor a smaller log. */
const ampleBytes = 2048 * mebibyte;
const slackShare = 1 / 32;
/** The reserve leaves some of the last space, so that the log can go on. */
const roomShareMax = 3 / 4;

type ReserveDisk = Required<Pick<Disk, 'space' | 'size' | 'resize'>>;

/** A file that holds space back. A start writes to the disk, and so does a deletion. */
export class SpaceReserve {
  /** The size of the complete reserve. */
  readonly wholeBytes: number;
  /** The half of it that only a start may use. */
  readonly startBytes: number;
  /** The limit for each kind of space that the log takes only to be fast. */
  readonly slackBytes: number;
  readonly #disk: ReserveDisk;
  readonly #directory: string;
  readonly #path: string;
  #bytes = 0;

  private constructor(directory: string, disk: ReserveDisk, volumeBytes: number) {
    this.#disk = disk;
    this.#directory = directory;
    this.#path = join(directory, dataFiles.reserve);
    this.wholeBytes = Math.min(reserveBytesMax, volumeBytes * reserveShare);
    this.startBytes = this.wholeBytes / 2;
    this.slackBytes = volumeBytes < ampleBytes ? Math.ceil(volumeBytes * slackShare) : Infinity;
  }

  /** Null for a disk that cannot hold space back, or does not tell its size. */
  static async open(directory: string, disk: Disk, shards: number): Promise<SpaceReserve | null> {
    const volumeBytes = disk.resize === undefined ? 0 : (disk.space(directory)?.bytes ?? 0);
    if (volumeBytes === 0) return null;
    const reserve = new SpaceReserve(directory, disk as ReserveDisk, volumeBytes / shards);
    await reserve.#measure();
    return reserve;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The free space of the volume, together with the reserve. */
  roomBytes(): number {
    const space = this.#disk.space(this.#directory);
    return space === null ? Infinity : space.bytes - space.usedBytes + this.#bytes;
  }

  /** Comes as close to this size as the disk allows. Calls must not overlap. */
  async hold(wantedBytes: number, roomBytes = this.roomBytes()): Promise<void> {
    const allowedBytes = roomBytes < ampleBytes ? roomBytes * roomShareMax : 0;
    const bytes = Math.floor(Math.min(wantedBytes, Math.max(this.#bytes, allowedBytes)));
    if (bytes === this.#bytes) return;
    // The log reports a disk that fails, and the next call tries again.
    await this.#disk.resize(this.#path, bytes).catch(() => undefined);
    await this.#measure();
  }

  /** Lends the space to a start that lacks it, and takes it back before entries can fill it. */
  async lendTo<T>(start: () => Promise<T>): Promise<T> {
    const bytes = this.#bytes;
    if (this.roomBytes() - bytes < this.startBytes) await this.hold(0);
    return start().finally(() => this.hold(bytes));
  }

  async #measure(): Promise<void> {
    this.#bytes = (await this.#disk.size(this.#path).catch(() => null)) ?? 0;
  }
}
