// `SlotMoves` and `Requeues` explain these frames. All need the log feature `movingSlots`.
import { anyNumber, flag, listOf, text, wholeNumber } from './fields.ts';
import { FrameKind } from './frame-kind.ts';
import type { Place } from './frame-kind.ts';

const range = { first: wholeNumber, last: wholeNumber };
const move = { from: wholeNumber, number: wholeNumber };

/** Sets the number of shards in use. Whatever was routed before is routed again. */
export const countFrame = new FrameKind({
  name: 'KIWI.SHARDS',
  fields: { count: wholeNumber, after: wholeNumber },
  apply: (state, { count, after }) => state.useShards(count, after),
});

/** Gives a shard scripts of the one from which it is about to get slots. */
export const scriptsFrame = new FrameKind({
  name: 'KIWI.SCRIPTS',
  fields: { kind: text, sources: listOf(text, 0) },
  apply({ scripts, keyspace, slots }, { kind, sources }) {
    // A shard with slots has had every change of the libraries, and a copy may be newer.
    if (kind !== 'library') scripts?.store.adopt(sources, kind === 'loaded');
    else if (slots.slots.length === 0 && scripts?.functions.changes.version === 0)
      scripts.functions.replaceWith(sources, keyspace.revision);
  },
});

/** It tells whether it has begun a move. */
export const freezeFrame = new FrameKind({
  name: 'KIWI.FREEZE',
  fields: { to: wholeNumber, basis: wholeNumber, epoch: wholeNumber, ...range },
  apply: ({ moves }, { to, basis, epoch, ...slots }, { tell }: Place<boolean>) =>
    tell(moves.freeze(to, basis, epoch, slots)),
});

/** It tells whether the piece is staged. */
export const pieceFrame = new FrameKind({
  name: 'KIWI.PIECE',
  fields: {
    ...move,
    basis: wholeNumber,
    index: wholeNumber,
    ...range,
    isLast: flag('last', 'more'),
    content: text,
  },
  apply: ({ moves }, piece, { tell }: Place<boolean>) => tell(moves.stage(piece)),
});

export const releaseFrame = new FrameKind({
  name: 'KIWI.RELEASE',
  fields: { number: wholeNumber, after: wholeNumber },
  apply: ({ moves }, { number, after }) => moves.release(number, after),
});

export const activateFrame = new FrameKind({
  name: 'KIWI.ACTIVATE',
  fields: { ...move, after: wholeNumber, clockMs: anyNumber, ms: wholeNumber, seq: wholeNumber },
  apply({ moves, executor }, { ms, seq, ...activation }) {
    moves.activate({ ...activation, feedPosition: { ms, seq } });
    executor.time.continueEntry();
  },
});

export const cancelFrame = new FrameKind({
  name: 'KIWI.CANCEL',
  fields: { number: wholeNumber },
  apply: ({ moves }, { number }) => moves.cancel(number),
});

/** It tells whether nothing of the move is left. */
export const discardFrame = new FrameKind({
  name: 'KIWI.DISCARD',
  fields: { ...move, basis: wholeNumber, after: wholeNumber },
  apply: ({ moves }, discarded, { tell }: Place<boolean>) => tell(moves.discard(discarded)),
});

export const dropFrame = new FrameKind({
  name: 'KIWI.DROP',
  fields: { number: wholeNumber, after: wholeNumber },
  apply: ({ moves }, { number, after }) => moves.drop(number, after),
});

/** Lets a command for whole databases find every slot in one place. */
export const holdFrame = new FrameKind({
  name: 'KIWI.HOLD',
  fields: {},
  apply: ({ moves }) => moves.hold(null),
});

/** Works like `KIWI.HOLD` until the holder's `KIWI.RESUME`. Both need the sixth revision. */
export const holdForFrame = new FrameKind({
  name: 'KIWI.HOLDFOR',
  fields: { holder: text, command: text },
  apply: ({ moves }, hold) => moves.hold(hold),
});

export const resumeFrame = new FrameKind({
  name: 'KIWI.RESUME',
  fields: { holder: text },
  apply: ({ moves }, { holder }) => moves.resume(holder),
});

/** Returns elements that the state has not kept under a name; see `putBackFrame`. */
export const returnFrame = new FrameKind({
  name: 'KIWI.RETURN',
  fields: { args: listOf(text, 1) },
  apply: ({ requeues }, { args }, { frame }) => requeues.putBack(frame.db, args),
});

export const addressFrame = new FrameKind({
  name: 'KIWI.ADDRESS',
  fields: { to: wholeNumber, epoch: wholeNumber, after: wholeNumber },
  apply: ({ requeues }, { to, epoch, after }) => requeues.address(to, epoch, after),
});

export const requeueFrame = new FrameKind({
  name: 'KIWI.STRAY',
  fields: { ...move, args: listOf(text, 1) },
  apply: ({ requeues }, { from, number, args }, { frame }) =>
    requeues.receive(from, number, frame.db, args),
});

export const forgetFrame = new FrameKind({
  name: 'KIWI.FORGET',
  fields: { number: wholeNumber, after: wholeNumber },
  apply: ({ requeues }, { number, after }) => requeues.forget(number, after),
});
