import { messageOf, RaftError } from '../errors.ts';

/** Keeps readers away from the state machine while an asynchronous call changes it. */
export class StateGate {
  #isClosed = false;
  #failure: RaftError | null = null;
  #replacements = 0;
  #waiting: (() => void)[] = [];

  get isClosed(): boolean {
    return this.#isClosed;
  }

  close(): void {
    this.#isClosed = true;
  }

  /** The waiting readers run within this call, because the next change may follow at once. */
  open(): void {
    this.#isClosed = false;
    for (const run of this.#waiting.splice(0)) run();
  }

  /** The change has ended halfway, so nobody may read the state any more. */
  fail(cause: unknown): void {
    const text = `the state machine failed: ${messageOf(cause)}`;
    this.#failure = new RaftError('RAFT_FAILED', text, { cause });
    this.open();
  }

  /** Stays closed while `load` replaces the whole state. */
  async replace(load: () => Promise<void>): Promise<void> {
    this.#replacements++;
    this.close();
    try {
      await load();
    } catch (error) {
      this.fail(error);
      throw error;
    }
    this.open();
  }

  /** Starts `read` as soon as no change is in flight. */
  pass<T>(read: () => T | Promise<T>): T | Promise<T> {
    if (this.#failure !== null) throw this.#failure;
    if (!this.#isClosed) return read();
    const run = async () => this.pass(read);
    return new Promise<T>((resolve) => this.#waiting.push(() => resolve(run())));
  }

  /** Works like `pass`, but repeats a query that may have seen a half-replaced state. */
  async query<T>(query: () => T): Promise<T> {
    for (;;) {
      let before = this.#replacements;
      try {
        const result = await this.pass<T>(() => {
          before = this.#replacements;
          return query();
        });
        if (before === this.#replacements) return result;
      } catch (error) {
        if (before === this.#replacements) throw error;
      }
    }
  }
}
