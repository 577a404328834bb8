/**
 * The classes of key events, by their letters in `notify-keyspace-events`: generic, string, list,
 * set, hash, sorted set, stream, expired, evicted, module, key miss, new key, overwritten, changed
 * type.
 */
export type KeyEventClass =
  | 'g'
  | '$'
  | 'l'
  | 's'
  | 'h'
  | 'z'
  | 't'
  | 'x'
  | 'e'
  | 'd'
  | 'm'
  | 'n'
  | 'o'
  | 'c';

/** Receives key events (Redis documentation, "Keyspace notifications"). */
export interface KeyEventListener {
  /**
   * Called within `apply`, or within a read for a key miss. It must not access the keyspace.
   * @param fields the fields of a hash that the event concerns
   */
  keyEvent(
    kind: KeyEventClass,
    event: string,
    db: number,
    key: string,
    fields?: readonly string[],
  ): void;
}

/** Receives changes of keys as they happen. */
export interface KeyObserver {
  /** The value or deadline of a key changed, was removed, or is about to change in place. */
  keyChanged(db: number, key: string): void;
  /** A key, or a field of its hash, was deleted because it expired. */
  keyExpired(db: number, key: string, field?: string): void;
  /** All keys of a database (null: of all databases) are about to be deleted. */
  keysCleared(db: number | null): void;
  /** A checkpoint replaced all keys. */
  keysReplaced(): void;
  /** Two databases are about to exchange their keys. */
  databasesSwapped(a: number, b: number): void;
}

/** Hears of changes in the way that feeds need, which is the same on every member. */
export interface ChangeListener {
  /** The value or deadline of a key has changed, or the key was removed. */
  keyChanged(db: number, key: string): void;
  /** A command may change a collection in place. */
  keyOpened(db: number, key: string): void;
  /** An overdue key is about to be deleted or replaced. Only this method may use the keyspace. */
  keyWillExpire(db: number, key: string): void;
  /** All keys of a database are about to be deleted or exchanged. */
  keysReplaced(db: number): void;
}

/** Forwards to several observers. */
export class KeyObservers implements KeyObserver {
  readonly #observers: readonly KeyObserver[];

  constructor(observers: readonly KeyObserver[]) {
    this.#observers = observers;
  }

  keyChanged(db: number, key: string): void {
    for (const observer of this.#observers) observer.keyChanged(db, key);
  }

  keyExpired(db: number, key: string, field?: string): void {
    for (const observer of this.#observers) observer.keyExpired(db, key, field);
  }

  keysCleared(db: number | null): void {
    for (const observer of this.#observers) observer.keysCleared(db);
  }

  keysReplaced(): void {
    for (const observer of this.#observers) observer.keysReplaced();
  }

  databasesSwapped(a: number, b: number): void {
    for (const observer of this.#observers) observer.databasesSwapped(a, b);
  }
}
