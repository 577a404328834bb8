import type { KeyEventClass, KeyEventListener } from '@kiwi/keyspace';

/** Records key events for specs, as `class event@database key`. */
export class RecordedEvents implements KeyEventListener {
  #events: string[] = [];

  keyEvent(kind: KeyEventClass, event: string, db: number, key: string): void {
    this.#events.push(`${kind} ${event}@${db} ${key}`);
  }

  /** Returns the events since the last call. */
  take(): string[] {
    const events = this.#events;
    this.#events = [];
    return events;
  }
}
