import { gunzipSync, gzipSync } from 'node:zlib';
import type { BackupTarget, Gzip } from '@kiwi/backup';
import { StorageError } from '@kiwi/kernel';
import type { Cancel } from '@kiwi/kernel';
import type { SeededRandom } from '@kiwi/kernel/testing';
import type { EventLoop } from '../time/event-loop.ts';
import type { Scheduler } from '../time/scheduler.ts';

/** How a store misbehaves. */
export interface StoreTrouble {
  /** Each request takes up to this much longer. */
  readonly delayMs: number;
  /** The probability that a request fails and has no effect. */
  readonly refusals: number;
  /** The probability that a request takes effect and is reported as failed. */
  readonly lostReplies: number;
  /** Other requests succeed. It matches texts such as `write <path>`. */
  readonly affects: RegExp;
  /** No listing has the objects whose paths match. */
  readonly unlisted: RegExp | null;
  /** A new object is listed only after this time. */
  readonly listingDelayMs: number;
  /** A listing from the start of a folder ends after so many names, as behind delete markers. */
  readonly listedMax: number;
}

const healthy: StoreTrouble = {
  delayMs: 0,
  refusals: 0,
  lostReplies: 0,
  affects: /^/,
  unlisted: null,
  listingDelayMs: 0,
  listedMax: Infinity,
};

const gzip: Gzip = {
  compress: async (bytes, options) => gzipSync(bytes, options),
  decompress: async (bytes, options) => gunzipSync(bytes, options),
};

/** An object store that all machines reach. A request takes effect even if its sender has died. */
export class SimulatedBackupStore {
  /** Tells whether the key file of a machine has the second key. */
  hasRotated: (machine: number) => boolean = () => false;
  readonly #scheduler: Scheduler;
  readonly #random: SeededRandom;
  #objects = new Map<string, Buffer>();
  readonly #writtenAt = new Map<string, number>();
  #trouble = healthy;
  #calmAt = 0;
  #onWritten: () => void = () => undefined;

  constructor(scheduler: Scheduler, random: SeededRandom) {
    this.#scheduler = scheduler;
    this.#random = random;
  }

  /** The time at which the last request so far is answered. */
  get calmAt(): number {
    return this.#calmAt;
  }

  /** Returns `World.openBackupTarget` for the process with this event loop. */
  attach(loop: EventLoop): (name: string) => BackupTarget {
    return (name) => {
      const request = <T>(what: string, work: () => T): Promise<T> =>
        this.#request(loop, name, what, work);
      return {
        name,
        gzip,
        read: (path) =>
          request(`read ${path}`, () => {
            const found = this.#objects.get(`${name}/${path}`);
            return found === undefined ? null : Buffer.from(found);
          }),
        write: (path, bytes) => {
          const sent = Buffer.from(bytes);
          return request(`write ${path}`, () => {
            this.#objects.set(`${name}/${path}`, sent);
            this.#writtenAt.set(`${name}/${path}`, this.#scheduler.now);
            this.#onWritten();
          });
        },
        list: (folder) => request(`list ${folder}`, () => this.#namesIn(`${name}/${folder}`)),
        page: (folder, { after = '', before, limit }) =>
          request(`list ${folder}`, () =>
            this.#namesIn(`${name}/${folder}`)
              .filter((file) => file > after && (before === undefined || file < before))
              .slice(0, after === '' ? Math.min(limit, this.#trouble.listedMax) : limit)
              .map((file) => ({ name: file, isArchived: false })),
          ),
        remove: (path) =>
          request(`remove ${path}`, () => void this.#objects.delete(`${name}/${path}`)),
        removeUnfinished: () => Promise.resolve(),
      };
    };
  }

  /** The paths of all objects, in order. */
  get paths(): string[] {
    return [...this.#objects.keys()].sort();
  }

  lose(path: string): void {
    this.#objects.delete(path);
  }

  /** Hides all objects. When they return, those that were written meanwhile are gone. */
  unmount(): Cancel {
    const objects = this.#objects;
    this.#objects = new Map();
    return () => void (this.#objects = objects);
  }

  /** The path of an object that has this text, also compressed. */
  pathWith(text: string): string | undefined {
    const plain = (bytes: Buffer) => (bytes[0] === 0x1f ? gunzipSync(bytes) : bytes);
    return [...this.#objects].find(([, bytes]) => plain(bytes).includes(text))?.[0];
  }

  disturb(trouble: Partial<StoreTrouble>): Cancel {
    this.#trouble = { ...healthy, ...trouble };
    return () => void (this.#trouble = healthy);
  }

  /** Calls the listener after each write has taken effect. */
  onWritten(listener: () => void): Cancel {
    this.#onWritten = listener;
    return () => void (this.#onWritten = () => undefined);
  }

  /** A healthy store with the objects of this moment, as if every machine had died now. */
  copy(random: SeededRandom): SimulatedBackupStore {
    const copy = new SimulatedBackupStore(this.#scheduler, random);
    copy.#objects = new Map(this.#objects);
    return copy;
  }

  #namesIn(folder: string): string[] {
    const prefix = folder.endsWith('/') ? folder : `${folder}/`;
    return [...this.#objects.keys()]
      .filter((path) => path.startsWith(prefix) && !path.includes('/', prefix.length))
      .filter((path) => this.#isListed(path))
      .map((path) => path.slice(prefix.length))
      .sort();
  }

  #isListed(path: string): boolean {
    const { unlisted, listingDelayMs } = this.#trouble;
    const ageMs = this.#scheduler.now - (this.#writtenAt.get(path) ?? -Infinity);
    return ageMs >= listingDelayMs && unlisted?.test(path) !== true;
  }

  #request<T>(loop: EventLoop, target: string, what: string, work: () => T): Promise<T> {
    const random = this.#random;
    const { delayMs, refusals, lostReplies } = this.#trouble.affects.test(what)
      ? this.#trouble
      : healthy;
    const totalMs = random.between(1, 20 + delayMs);
    const outwardMs = random.between(0, totalMs);
    const isRefused = random.chance(refusals);
    const isLost = random.chance(lostReplies);
    this.#calmAt = Math.max(this.#calmAt, this.#scheduler.now + totalMs);
    return new Promise((resolve, reject) => {
      if (loop.state === 'ended') return;
      const fail = (): void => {
        const message = `The backup in ${target} could not ${what}.`;
        reject(new StorageError('KIWI_BACKUP_TARGET', message, { details: { target } }));
      };
      if (isRefused) return void loop.after(totalMs, fail);
      this.#scheduler.after(outwardMs, () => {
        const result = work();
        loop.after(totalMs - outwardMs, isLost ? fail : () => resolve(result));
      });
    });
  }
}
