/**
 * The revisions of the rules by which entries are applied. An entry in an old log must replay with
 * the result it had, and old and new members must agree during a rolling upgrade. So a change to
 * what a logged command or a script can see gets a new revision, and the log switches to it at one
 * entry.
 */
export const revision = {
  /** The rules of a log that has never switched. */
  first: 1,
  /** Scripts pay for all their work, and nothing they see depends on how a value is held. */
  second: 2,
  /**
   * The order of keys and MEMORY USAGE follow from the content alone. So a node may pack values,
   * and keep keys on disk.
   */
  third: 3,
  /**
   * Every logged command obeys the limits of memory, and results follow Redis 8.8, not 7.2. Hashes,
   * sets and sorted sets may be larger than memory.
   */
  fourth: 4,
  /** Scripts see the same NaN on every processor, and a write announces the due fields it finds. */
  fifth: 5,
  /** ONCE keeps replies, and scripts and transactions count the subscribers of all members. */
  sixth: 6,
  /**
   * The keys of SORT and JSON.DEBUG are found even if they are named like an option. Long replies
   * of JSON.GET and JSON.MGET need free memory.
   */
  seventh: 7,
  /** Time advances between the commands of an entry, and expiry keeps up with its writes. */
  eighth: 8,
  /**
   * Scripts write numbers as C does, and their clock advances with their work. Commands pay for the
   * memory and time that they take, and a waiter runs only when there is something for it. A
   * listing names only the keys that its user may access.
   */
  ninth: 9,
} as const;

export type Revision = (typeof revision)[keyof typeof revision];

export const newestRevision: Revision = revision.ninth;
