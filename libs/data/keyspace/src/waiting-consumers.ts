/**
 * The consumers that wait in XREADGROUP. In Redis, each of them tries again at every new entry,
 * which counts as an attempt to read. Here only their seen-time moves, and it stays outside the
 * stream while they wait, so that an entry need not visit them.
 */
export interface WaitingConsumers {
  /** A stream or a feed has a new entry. */
  entryAdded(db: number, key: string): void;
  /** The time of the last such attempt of each waiting consumer of a group, in Unix ms. */
  seenTimes(db: number, key: string, group: string): ReadonlyMap<string, number>;
}
