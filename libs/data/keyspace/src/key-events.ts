/**
 * The classes of key events, by their letters in `notify-keyspace-events`: generic, string, list,
 * set, hash, sorted set, stream, expired, evicted, module, key miss, new key.
 */
export type KeyEventClass = 'g' | '$' | 'l' | 's' | 'h' | 'z' | 't' | 'x' | 'e' | 'd' | 'm' | 'n';

/** Receives key events (Redis documentation, "Keyspace notifications"). */
export interface KeyEventListener {
  /** Called within `apply`, or within a read for a key miss. It must not access the keyspace. */
  keyEvent(kind: KeyEventClass, event: string, db: number, key: string): void;
}
