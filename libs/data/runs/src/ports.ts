import type { StorageError } from '@kiwi/kernel';

/** Where the data of a page begin in a file of the operating system. */
export interface PageLocation {
  readonly path: string;
  readonly position: number;
}

/** The pages of a checkpoint. A read fills `target` completely, or fails with a `StorageError`. */
export interface PageSource {
  readSync(page: string, offset: number, target: Uint8Array): void;
  read(page: string, offset: number, target: Uint8Array): Promise<void>;
  /** Whether a small `readSync` now costs less than a `read`, and holds nobody up for long. */
  isQuick?(): boolean;
  /** Returns null if another thread cannot read the page. */
  locate?(page: string): PageLocation | null;
  /** Learns of a wrong checksum in a page. The store throws the result. */
  damaged?(page: string, error: StorageError): StorageError;
}

/** The checkpoint that is being written. */
export interface PageSink {
  /** Adds or replaces a page. The store reuses `data` as soon as the call has completed. */
  put(page: string, data: Uint8Array): Promise<void> | void;
  drop(page: string): void;
  /** A hint that the pages that follow will die at another time than those before. */
  separate?(): Promise<void> | void;
}

/** Divides long work into slices, so that other work runs in between. */
export interface Pace {
  /** Whether it is time to `yield`. */
  readonly over: boolean;
  yield(): Promise<void>;
}
