import { clusterWideId, serialsMax } from '../shards/totals/process-name.ts';
import type { ProcessName } from '../shards/totals/process-name.ts';
import type { Session } from './session.ts';

/** The open connections by id, in the order of their arrival. */
export class SessionRegistry {
  readonly #sessions = new Map<number, Session>();
  readonly #process: ProcessName | null;
  #lastSerial: number;

  /**
   * @param process with shards, every id names it
   * @param startedMs with shards, the ids begin here. The cluster outlives a process, so a client
   *   may still use an id of the run before.
   */
  constructor(process: ProcessName | null = null, startedMs = 0) {
    this.#process = process;
    this.#lastSerial = process === null ? 0 : Math.floor(startedMs) % serialsMax;
  }

  get size(): number {
    return this.#sessions.size;
  }

  nextId(): number {
    if (this.#process === null) return ++this.#lastSerial;
    for (;;) {
      this.#lastSerial = (this.#lastSerial % serialsMax) + 1;
      const id = clusterWideId(this.#lastSerial, this.#process);
      if (!this.#sessions.has(id)) return id;
    }
  }

  add(session: Session): void {
    this.#sessions.set(session.id, session);
  }

  remove(session: Session): void {
    this.#sessions.delete(session.id);
  }

  get(id: number): Session | undefined {
    return this.#sessions.get(id);
  }

  [Symbol.iterator](): IterableIterator<Session> {
    return this.#sessions.values();
  }
}
