import { flag, listOf, text } from './fields.ts';
import { FrameKind } from './frame-kind.ts';

/** Memory was full when the next command was submitted; see `DataCommand.runsScript`. */
export const fullFrame = new FrameKind({
  name: 'KIWI.FULL',
  fields: {},
  binds: () => 1,
  apply({ scripts }, _, { batch }) {
    if (scripts === null) return;
    batch.group({
      count: 1,
      run(command, args, db) {
        scripts.isMemoryFull = true;
        batch.write(command, args, db);
        scripts.isMemoryFull = false;
      },
    });
  },
});

/**
 * Deletes keys to free memory. They may have changed since the leader chose them, so `isVolatile`
 * spares those without a deadline. The keys of a followed Redis remain.
 */
export const evictFrame = new FrameKind({
  name: 'KIWI.EVICT',
  fields: { isVolatile: flag('volatile', 'any'), keys: listOf(text, 0) },
  keys: ({ keys }) => keys,
  apply(state, { isVolatile, keys }, { frame: { db } }) {
    const { keyspace, executor, effects, followed } = state;
    const database = keyspace.databases[db];
    if (database === undefined || followed.isFollowing) return;
    let evicted = 0;
    keyspace.countEvicted(() => {
      for (const key of keys) {
        if (keyspace.moving.isResting(db, key)) continue;
        if ((isVolatile && database.deadline(key) === null) || !database.delete(key)) continue;
        database.notify('e', 'evicted', key);
        if (effects.isActive) effects.add(db, ['DEL', key]);
        executor.feeds?.endStep('evicted');
        evicted++;
        keyspace.makeRoom();
      }
    });
    if (evicted > 0) state.onEvicted(evicted);
  },
});
