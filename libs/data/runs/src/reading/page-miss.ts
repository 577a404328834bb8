/**
 * Thrown by a store that must not block when it needs the disk. It is no `Error`, because a stack
 * trace would cost more than the read.
 */
export class PageMiss {
  /** Resolves when the operation is worth repeating. It never rejects. */
  readonly loaded: Promise<void>;

  constructor(loaded: Promise<void>) {
    this.loaded = loaded;
  }
}
