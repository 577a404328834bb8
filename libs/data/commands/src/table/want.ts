import type { StreamId } from '@kiwi/datatypes';

/** What a waiting call needs of one of its keys in order to reply. */
export type Want = ElementsWant | EntriesWant | ConsumerWant;

/** Elements of a list or a sorted set. */
interface ElementsWant {
  readonly kind: 'elements';
  /** It takes nothing until there are so many. With null, one is enough. */
  readonly exactCount: number | null;
}

/** Entries of a stream, which it leaves there for others. */
interface EntriesWant {
  readonly kind: 'entries';
  /** The id after which it reads, for each of its keys. */
  readonly after: readonly StreamId[];
}

/** Entries that are new to a group. The call fails when the stream or the group is gone. */
export interface ConsumerWant {
  readonly kind: 'consumer';
  readonly group: string;
  readonly consumer: string;
  /** It also takes pending entries that have been idle for this time. */
  readonly claimAfterMs: number | null;
}

export const anyElement: Want = { kind: 'elements', exactCount: null };
