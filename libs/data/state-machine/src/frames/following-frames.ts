import { text, wholeNumber } from './fields.ts';
import type { Field } from './fields.ts';
import { FrameKind } from './frame-kind.ts';
import type { Place } from './frame-kind.ts';

/** The log keeps one byte of each character, and the node that submits it must not see more. */
const message: Field<string> = {
  ...text,
  write: (value) => Buffer.from(value, 'latin1').toString('latin1'),
};

/** A leader opens a link to the followed Redis, or says why it has none. */
export const linkFrame = new FrameKind({
  name: 'KIWI.LINK',
  fields: { link: text, fault: message },
  apply: ({ followed }, { link, fault }) => followed.following.link(link, fault),
});

/** Ends the link for good. It needs the second revision. */
export const haltFrame = new FrameKind({
  name: 'KIWI.HALT',
  fields: { link: text, fault: message },
  apply: ({ followed }, { link, fault }) => followed.following.halt(link, fault),
});

/** Deletes all data, because the Redis sends its own. */
export const resyncFrame = new FrameKind({
  name: 'KIWI.RESYNC',
  fields: { link: text, replicationId: text },
  apply: ({ followed }, { link, replicationId }) => followed.resync(link, replicationId),
});

/** The data are complete up to this position. */
export const syncedFrame = new FrameKind({
  name: 'KIWI.SYNCED',
  fields: { link: text, offset: wholeNumber, database: wholeNumber, replicationId: text },
  apply: ({ followed, executor }, { link, ...position }) =>
    followed.following.synchronized(link, position, executor.nowMs),
});

/** The next frames come from the Redis. It tells whether they run, and then each fault. */
export const followedFrame = new FrameKind({
  name: 'KIWI.FOLLOWED',
  fields: {
    count: wholeNumber,
    from: wholeNumber,
    to: wholeNumber,
    database: wholeNumber,
    link: text,
  },
  apply({ followed, executor }, { count, ...piece }, { batch, tell }: Place<boolean | string>) {
    const isRun = followed.following.admit(piece, executor.nowMs);
    tell(isRun);
    if (!isRun) return batch.source.skip(count);
    batch.group({
      count,
      isAdmitted: true,
      run(command, args, db) {
        const fault = followed.run(piece, command, args, db);
        if (fault !== null) tell(fault);
      },
      end: () => followed.endCommands(),
    });
    followed.beginCommands();
  },
});
