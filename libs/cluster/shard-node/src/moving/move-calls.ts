// The calls with which slots move. The leader of the source makes most of them at the leader of the
// target, which logs a frame for each. The frames in `@kiwi/state-machine` explain their fields.
import { empty, flag, integer, message, repeated, rpc, text } from '@kiwi/rpc';
import type { ValueOf } from '@kiwi/rpc';
import { ownership, slotRange } from '../map-messages.ts';

/** A member answers as soon as its epoch is above the given one, or after a second. */
export const awaitSlots = rpc('awaitSlots', message({ epoch: integer }), ownership);
/**
 * A member answers after a read index. It is busy during a move, or with pending requeues to
 * return.
 */
export const slotState = rpc('slotState', empty, message({ ownership, isBusy: flag }));

/** The leader of a shard moves some of these slots, for about a second. */
export const moveSlots = rpc(
  'moveSlots',
  message({ to: integer, slots: repeated(slotRange), allowsPause: flag }),
  // The `heavy` slots were left alone because of their size.
  message({ ownership, keys: integer, bytes: integer, heavy: repeated(integer) }),
);
export type MoveRequest = ValueOf<typeof moveSlots.request>;
export type MovedSlots = ValueOf<typeof moveSlots.response>;

/** The target agrees if it has room. On request, it lists the SHA-1 of each of its scripts. */
export const offerMove = rpc(
  'offerMove',
  message({ bytes: integer, listsScripts: flag }),
  message({ ownership, scripts: repeated(text) }),
);
export type MoveConsent = ValueOf<typeof offerMove.response>;

/** The target logs scripts of the source. */
export const adoptScripts = rpc(
  'adoptScripts',
  message({ kind: text, sources: repeated(text) }),
  empty,
);

/** The source's index and its epoch after FREEZE name a move. */
const move = { from: integer, number: integer };
const piece = { first: integer, last: integer, basis: integer, index: integer, isLast: flag };
const clocks = { clockMs: integer, ms: integer, seq: integer };

/** The target stores keys that it does not serve yet. The contents are in Base64. */
export const stagePieces = rpc(
  'stagePieces',
  message({ ...move, ...piece, contents: repeated(text) }),
  ownership,
);
/** The target serves the slots, and continues the clocks of the source's log and feeds. */
export const activateMove = rpc(
  'activateMove',
  message({ ...move, after: integer, ...clocks }),
  ownership,
);
/** The target drops the keys of a cancelled move. */
export const discardMove = rpc(
  'discardMove',
  message({ ...move, basis: integer, after: integer }),
  ownership,
);
/** The receiver returns elements that a lost pop has taken from a key that has moved since. */
export const receiveRequeue = rpc(
  'receiveStray',
  message({ ...move, db: integer, args: repeated(text) }),
  ownership,
);
