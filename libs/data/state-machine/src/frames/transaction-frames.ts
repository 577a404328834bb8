import { conditionsHold, execGuard, keysOf } from '@kiwi/commands';
import { isFeedKey, keySlot } from '@kiwi/keyspace';
import type { Database } from '@kiwi/keyspace';
import { flag, listOf, text, wholeNumber } from './fields.ts';
import type { Field } from './fields.ts';
import { FrameKind } from './frame-kind.ts';
import type { Place } from './frame-kind.ts';

export const watchFrame = new FrameKind({
  name: 'KIWI.WATCH',
  fields: { watcher: wholeNumber, keys: listOf(text, 0) },
  keys: ({ keys }) => keys,
  apply({ watches, slots }, { watcher, keys }, { batch, frame: { db } }) {
    // This shard would not see the changes of a key that it does not own.
    const isElsewhere = (key: string) =>
      !isFeedKey(key) && !slots.isOpenIn(db, keySlot(key), false);
    if (!slots.isAlone && keys.some(isElsewhere)) watches.watchInVain(batch.origin, watcher);
    else watches.watch(batch.origin, watcher, db, keys);
  },
});

export const unwatchFrame = new FrameKind({
  name: 'KIWI.UNWATCH',
  fields: { watcher: wholeNumber },
  apply: ({ watches }, { watcher }, { batch }) => watches.release(batch.origin, watcher),
});

const optionalWatcher: Field<number | null> = {
  read: (args, at) => (args[at] === '-' ? null : Number(args[at])),
  write: (watcher) => String(watcher ?? '-'),
};

/**
 * The next frames are a transaction. It tells whether they run, which they do if no watched key has
 * changed and the conditions hold, or it tells an error line. A guard needs the seventh revision.
 */
export const execFrame = new FrameKind({
  name: 'KIWI.EXEC',
  fields: { watcher: optionalWatcher, count: wholeNumber, guard: listOf(text, 0) },
  binds: ({ count }) => count,
  keys: ({ guard }) => keysOf(execGuard, guard),
  apply(state, { watcher, count, guard }, { batch, frame: { db }, tell }: Place<boolean | string>) {
    const { watches, executor, keyspace } = state;
    const guards = guard.length === 0 ? undefined : [{ command: execGuard, args: guard, db }];
    const isUnchanged = watcher === null || watches.release(batch.origin, watcher);
    if (isUnchanged && !batch.admits(count, guards)) return;
    const outcome = isUnchanged && conditionsHold(keyspace.databases[db] as Database, guard);
    tell(outcome);
    if (outcome !== true) return batch.source.skip(count);
    batch.group({ count, isAdmitted: true, end: () => executor.endTransaction() });
    executor.beginTransaction();
  },
});

/**
 * A message in a transaction, which every member sends to its own subscribers at the same point.
 * A client that waits is told to send it itself, because its reply counts the receivers.
 */
export const publishFrame = new FrameKind({
  name: 'KIWI.PUBLISH',
  fields: { isSharded: flag('1', '0'), channel: text, message: text },
  apply: (state, publication, { batch, tell }: Place<void>) =>
    batch.source.reply === null ? state.onPublished.emit(publication) : tell(),
});

/** Says what subscribers get before the next messages of the entry. */
export const afterFrame = new FrameKind({
  name: 'KIWI.AFTER',
  fields: { positions: text },
  apply: ({ executor }, { positions }) => executor.publishAfter(positions),
});
