import * as readers from '../../scenarios/cases/resharded-readers.ts';
import type { Mutant } from '../mutant.ts';

/** Mistakes by which a resharding hides something from a reader or a subscriber. */
export const reshardedReaderMutants: readonly Mutant[] = [
  {
    name: 'reader-trusts-old-table',
    mistake: 'A reader of a feed misses a shard that its process has not heard of.',
    scenario: readers.readerWithOldTable,
    file: 'libs/redis/redis-shards/src/feeds/feed-parts.ts',
    find: '(page.parts ?? shards.length) === shards.length',
    replace: 'true',
  },
  {
    name: 'reader-below-new-part',
    mistake: 'A new part of a feed begins at the present, so readers that are behind lose it all.',
    scenario: readers.readerWithOldTable,
    file: 'libs/data/state-machine/src/feeds/shared-feeds.ts',
    find: 'feeds.join(definition, floor,',
    replace: 'feeds.join(definition, feeds.clock.position,',
  },
  {
    name: 'reader-skips-retired-part',
    mistake: 'A reader that is behind silently misses the records of a retired shard.',
    scenario: readers.readersOfChangingShards,
    file: 'libs/data/state-machine/src/feeds/shared-feeds.ts',
    find: 'feed.recordsLeft(lastId, otherGroups);',
    replace: '',
  },
  {
    name: 'reader-stays-in-first-shard',
    mistake: 'The feed of the only shard stays whole when others come.',
    scenario: readers.readersOfChangingShards,
    file: 'libs/data/state-machine/src/kiwi-state-machine.ts',
    find: 'this.keyspace.feeds.renameParts();',
    replace: '',
  },
  {
    name: 'listener-misses-new-shard',
    mistake: 'A subscriber gets no proxy in a new shard.',
    scenario: readers.listenersOfChangingShards,
    file: 'libs/redis/redis-shards/src/listeners.ts',
    find: 'this.#pending.add({ session, channels, shard, call: null });',
    replace: '',
  },
  {
    name: 'listener-loses-retired-shard',
    mistake: 'A shard is retired before its subscribers know that they have all its messages.',
    scenario: readers.listenersOfChangingShards,
    file: 'libs/redis/redis-shards/src/listeners.ts',
    find: ' && this.#leaving.size === 0',
    replace: '',
  },
  {
    name: 'listener-confuses-generations',
    mistake: 'A subscriber takes the messages of a new shard for old ones of a retired shard.',
    scenario: readers.listenersOfChangingShards,
    file: 'libs/redis/redis-server/src/pubsub/member.ts',
    find: 'generationOf(node)',
    replace: '0',
  },
];
