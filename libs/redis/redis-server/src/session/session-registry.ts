import type { Clock } from '@kiwi/kernel';
import type { Processes } from '@kiwi/rpc';
import { ConnectionMap } from '../connection/connection-map.ts';
import { Redirects } from '../processes/redirects.ts';
import { ClientPause } from './client-pause.ts';
import { Monitors } from './monitors.ts';
import type { Session } from './session.ts';

/** The open connections by id, in the order of their arrival. */
export class SessionRegistry {
  readonly monitors: Monitors;
  readonly redirects: Redirects;
  /** The way to the connections of the rest of the cluster. */
  readonly processes: Processes;
  readonly pause: ClientPause;
  /** Whether the node has begun to stop, so that it gives no more jobs to workers. */
  isStopping = false;
  readonly #sessions = new ConnectionMap<Session>();
  readonly #borrowed = new Set<Session>();
  readonly #nextId: () => number;

  /** @param nextId by default, the ids count from 1 */
  constructor(clock: Clock, processes: Processes, nextId?: () => number) {
    const host = { processes, atEndOfTurn: clock.atEndOfTurn, nextId: () => this.nextId() };
    this.processes = processes;
    this.monitors = new Monitors(clock.wallClock, host);
    this.redirects = new Redirects(host, (id) => this.get(id)?.destroy());
    this.pause = new ClientPause(clock);
    let last = 0;
    this.#nextId = nextId ?? (() => ++last);
  }

  /** The number of this process's own clients. Only the iterator includes borrowed ones. */
  get size(): number {
    return this.#sessions.size;
  }

  get borrowedCount(): number {
    return this.#borrowed.size;
  }

  /** The memory of the messages on their way to clients of other processes. */
  get relayedBytes(): number {
    return this.monitors.bytes + this.redirects.bytes;
  }

  /** Call it once a second. */
  tick(): void {
    this.monitors.tick();
    this.redirects.tick();
  }

  nextId(): number {
    for (;;) {
      const id = this.#nextId();
      if (this.get(id) === undefined) return id;
    }
  }

  add(session: Session): void {
    if (session.isBorrowed) this.#borrowed.add(session);
    else this.#sessions.set(session.id, session);
  }

  remove(session: Session): void {
    if (session.isBorrowed) this.#borrowed.delete(session);
    else this.#sessions.delete(session.id);
  }

  get(id: number): Session | undefined {
    return this.#sessions.get(id);
  }

  [Symbol.iterator](): Iterator<Session> {
    const all = this.#borrowed.size === 0 ? this.#sessions : [...this.#sessions, ...this.#borrowed];
    return all[Symbol.iterator]();
  }
}
