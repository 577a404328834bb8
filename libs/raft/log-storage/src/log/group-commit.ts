import type { StorageError } from '@kiwi/kernel';

/** Writes that reach the disk together. */
interface Group<Content> {
  readonly content: Content;
  bytes: number;
  readonly done: Promise<void>;
  readonly resolve: () => void;
  readonly reject: (error: StorageError) => void;
}

export interface GroupCommitOptions<Content> {
  /** Creates the content of a new group. */
  readonly empty: () => Content;
  /** Writes a group to the disk, all of it or nothing. */
  readonly write: (content: Content) => Promise<void>;
  /** Creates the error for the callers when a write failed. */
  readonly failure: (cause: unknown) => StorageError;
}

/** A group of this size accepts no further writes, so that no write waits for a very long one. */
const groupBytesMax = 4 * 1024 * 1024;

/**
 * Group commit: writes groups to the disk one after another, in call order. Writes that arrive
 * while a group is being written form the next one. After the first failure, all later writes fail
 * too.
 */
export class GroupCommit<Content> {
  readonly #options: GroupCommitOptions<Content>;
  #waiting: Group<Content>[] = [];
  #running = false;
  #failure: StorageError | null = null;
  /** Settles with the last group. */
  #last: Promise<void> = Promise.resolve();

  constructor(options: GroupCommitOptions<Content>) {
    this.#options = options;
  }

  /** The error that stopped all writes, if any. */
  get failure(): StorageError | null {
    return this.#failure;
  }

  /**
   * Adds a write to the next group; `join` appends it to the group's content. Starts at once when
   * no group is being written. Resolves when this group and everything enqueued before is written.
   */
  enqueue(bytes: number, join: (content: Content) => void): Promise<void> {
    if (this.#failure !== null) return Promise.reject(this.#failure);
    const group = this.#openGroup();
    join(group.content);
    group.bytes += bytes;
    this.#last = group.done;
    if (!this.#running) void this.#run();
    return group.done;
  }

  /** Resolves when everything enqueued so far is written or has failed. */
  async settled(): Promise<void> {
    await this.#last.catch(() => undefined);
  }

  #openGroup(): Group<Content> {
    const last = this.#waiting.at(-1);
    if (last !== undefined && last.bytes < groupBytesMax) return last;
    const group = newGroup(this.#options.empty());
    this.#waiting.push(group);
    return group;
  }

  async #run(): Promise<void> {
    this.#running = true;
    for (let group = this.#waiting.shift(); group !== undefined; group = this.#waiting.shift()) {
      try {
        await this.#options.write(group.content);
        group.resolve();
      } catch (error) {
        this.#fail(group, this.#options.failure(error));
      }
    }
    this.#running = false;
  }

  #fail(group: Group<Content>, failure: StorageError): void {
    this.#failure = failure;
    group.reject(failure);
    for (const waiting of this.#waiting) waiting.reject(failure);
    this.#waiting = [];
  }
}

function newGroup<Content>(content: Content): Group<Content> {
  const { promise: done, resolve, reject } = Promise.withResolvers<void>();
  return { content, bytes: 0, done, resolve, reject };
}
