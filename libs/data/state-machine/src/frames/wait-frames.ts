import type { BlockOutcome, Pop } from '../blocking/wake-blocked-clients.ts';
import { anyNumber, listOf, text, wholeNumber } from './fields.ts';
import type { Field } from './fields.ts';
import { FrameKind } from './frame-kind.ts';
import type { Place } from './frame-kind.ts';

const optionalPop: Field<Pop | null> = {
  restMin: 0,
  read(args, at) {
    const [name, forwarder, isRepeated] = args.slice(at);
    if (name === undefined) return null;
    return { name, forwarder: Number(forwarder) || 0, isRepeated: isRepeated === '1' };
  },
  write: (pop) => (pop ? [pop.name, String(pop.forwarder), pop.isRepeated ? '1' : '0'] : []),
};

/** The next command may wait. */
export const blockFrame = new FrameKind({
  name: 'KIWI.BLOCK',
  fields: { id: wholeNumber, pop: optionalPop },
  binds: () => 1,
  apply: ({ waits }, { id, pop }, { batch, tell }: Place<BlockOutcome>) =>
    batch.group({
      count: 1,
      run: (command, args, db) =>
        tell(waits.block(batch.origin, id, pop, command, args, db, batch.source.reply)),
    }),
});

/** Ends a wait for CLIENT UNBLOCK or a lost client. It tells whether the command still waited. */
export const unblockFrame = new FrameKind({
  name: 'KIWI.UNBLOCK',
  fields: { id: wholeNumber },
  apply: ({ waits }, { id }, { batch, tell }: Place<boolean>) =>
    tell(waits.unblock(batch.origin, id)),
});

/** Ends a wait, unless elements are reserved for it. It tells whether it has done so. */
export const timeOutFrame = new FrameKind({
  name: 'KIWI.TIMEOUT',
  fields: { id: wholeNumber },
  apply: ({ waits }, { id }, { batch, tell }: Place<boolean>) =>
    tell(waits.timeOut(batch.origin, id)),
});

/** Says who has answered the node of the batch; see `Answers`. */
export const presentFrame = new FrameKind({
  name: 'KIWI.PRESENT',
  fields: { term: wholeNumber, untilMs: anyNumber, homes: listOf(text, 1) },
  apply: ({ waits }, answers) => waits.presence.answered(answers),
});

/** A wait takes the elements that are reserved for it. */
export const takeFrame = new FrameKind({
  name: 'KIWI.TAKE',
  fields: { id: wholeNumber },
  apply: ({ waits }, { id }, { batch }) => waits.take(batch.origin, id),
});

/** The clients of these pops have their replies. */
export const deliveredFrame = new FrameKind({
  name: 'KIWI.DELIVERED',
  fields: { names: listOf(text, 1) },
  apply: ({ taken }, { names }) => names.forEach((name) => taken.remove(name)),
});

/** The client of this pop never gets its reply. */
export const putBackFrame = new FrameKind({
  name: 'KIWI.PUTBACK',
  fields: { name: text },
  apply({ taken, requeues }, { name }) {
    // The elements may be delivered, or back already.
    const pop = taken.remove(name);
    if (pop !== undefined) requeues.putBack(pop.db, pop.putBack);
  },
});

/** The clients of this incarnation of a node are gone. */
export const goneFrame = new FrameKind({
  name: 'KIWI.GONE',
  fields: { node: wholeNumber, incarnation: wholeNumber },
  apply: ({ waits }, run) => waits.giveUp(run),
});
