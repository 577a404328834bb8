import { empty, flag, integer, message, oneOf, orNull, repeated, rpc, text } from '@kiwi/rpc';
import type { ValueOf } from '@kiwi/rpc';
import { ownership } from '../map-messages.ts';

const databases = repeated(integer);
const pinFailure = message({
  reason: oneOf('refused', 'change_in_progress', 'indeterminate'),
  message: text,
});
export type PinFailure = ValueOf<typeof pinFailure>;

/** A voter of shard 0 reads the pinned databases, the number of shards in use, and its epoch. */
export const readPinned = rpc(
  'readPinned',
  empty,
  message({ databases, count: integer, epoch: integer }),
);
export type PinnedState = ValueOf<typeof readPinned.response>;

/** The leader of shard 0 pins or unpins a database in all shards, and answers with its list. */
export const changePinned = rpc(
  'changePinned',
  message({ database: integer, isPinned: flag }),
  message({ databases, failure: orNull(pinFailure) }),
);
export type PinRequest = ValueOf<typeof changePinned.request>;
export type PinOutcome = ValueOf<typeof changePinned.response>;

/** A voter of another shard logs a list of shard 0, unless it has one with a higher serial. */
export const adoptPinned = rpc(
  'adoptPinned',
  message({ serial: integer, after: integer, databases }),
  message({ epoch: integer, refusal: orNull(text) }),
);
export type PinnedOffer = ValueOf<typeof adoptPinned.request>;
export type PinnedReceipt = ValueOf<typeof adoptPinned.response>;

/** The receiver takes what shard 0 has logged into its table of slots. */
export const learnPinned = rpc('learnPinned', ownership, empty);
