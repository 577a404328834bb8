/**
 * The numbers of the databases whose keys are all in shard 0, whatever their slots. They are in
 * ascending order, so equal lists have equal texts.
 */
export type PinnedList = readonly number[];

/** As in Redis. */
const databaseNumber = /^(?:\d|1[0-5])$/;

/** Returns null if a text is not the number of a database. */
export function parsePinned(texts: readonly string[]): PinnedList | null {
  if (!texts.every((text) => databaseNumber.test(text))) return null;
  return [...new Set(texts.map(Number))].sort((a, b) => a - b);
}

export function isSamePinned(one: PinnedList, other: PinnedList): boolean {
  return one.join() === other.join();
}

/** The list as the configuration file has it, for messages. */
export function pinnedText(list: PinnedList): string {
  return `[${list.join(', ')}]`;
}
