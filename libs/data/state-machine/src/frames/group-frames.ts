import { listOf, wholeNumber } from './fields.ts';
import type { Field } from './fields.ts';
import { FrameKind } from './frame-kind.ts';

// Only shard 0 logs these, under the log feature `movingSlots`. `after` is its last generation.

const machines: Field<readonly number[]> = {
  accepts: (arg) => /^[1-9]\d{0,2}(,[1-9]\d{0,2})*$/.test(arg),
  read: (args, at) => (args[at] ?? '').split(',').map(Number),
  write: (ids) => ids.join(),
};

/** Founds groups behind the `count` present ones, each with its first voters. */
export const foundFrame = new FrameKind({
  name: 'KIWI.FOUND',
  fields: { after: wholeNumber, count: wholeNumber, founders: listOf(machines, 1) },
  apply: ({ groups }, { after, count, founders }) => groups.change(after, count, founders),
});

/** Retires the groups from `count` on, unless they are in use or about to be. */
export const retireFrame = new FrameKind({
  name: 'KIWI.RETIRE',
  fields: { after: wholeNumber, count: wholeNumber },
  apply({ groups, resharding }, { after, count }) {
    if (resharding.mayRetire(count)) groups.change(after, count, []);
  },
});
