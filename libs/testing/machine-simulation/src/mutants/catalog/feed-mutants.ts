import * as feeds from '../../scenarios/cases/feeds.ts';
import type { Mutant } from '../mutant.ts';

/** Mistakes that mislead a reader of a feed. */
export const feedMutants: readonly Mutant[] = [
  {
    name: 'feed-floor-off-by-one',
    mistake: 'A reader just below the floor skips the last trimmed record.',
    scenario: feeds.readersAtTheFloor,
    file: 'libs/data/commands/src/stream/feed-positions.ts',
    find: 'if (compareStreamIds(id, floor) < 0)',
    replace: 'if (compareStreamIds(id, streamIdBefore(floor)) < 0)',
  },
  {
    name: 'feed-ids-from-log-clock',
    mistake: 'The ids of records go back with the clock of the log.',
    scenario: feeds.feedOfWrongClock,
    file: 'libs/data/keyspace/src/feeds/feed-clock.ts',
    find: 'if (this.#log.appliedMs <= this.#ms) return;',
    replace: 'if (this.#log.appliedMs === this.#ms) return;',
  },
  {
    name: 'feed-misses-eviction',
    mistake: 'An evicted key gets no record.',
    scenario: feeds.evictedKeys,
    file: 'libs/data/state-machine/src/frames/memory-frames.ts',
    find: "executor.feeds?.endStep('evicted');",
    replace: 'executor.feeds?.clear();',
  },
  {
    name: 'feed-merge-ignores-lowest-clock',
    mistake: 'A reader gets a record while another shard can still add a smaller id.',
    scenario: feeds.shardWithLowerClock,
    file: 'libs/redis/redis-shards/src/feeds/merge-records.ts',
    find: '(isReverse || !part.page.hasMore)',
    replace: 'false',
  },
  {
    name: 'feed-wait-times-out-at-shutdown',
    mistake: 'A node that stops tells a reader of all shards that its time is up.',
    scenario: feeds.readerAtShutdown,
    file: 'libs/redis/redis-server/src/drain-clients.ts',
    find: "session.laterReply.unblock('shutdown');",
    replace: "session.laterReply.unblock('timeout');",
  },
  {
    name: 'feed-restore-keeps-floor',
    mistake: 'A reader goes on after a restore, although its last changes were undone.',
    scenario: feeds.restoredFeed,
    file: 'libs/operation/restore/src/restore-group.ts',
    find: 'state.restartFeeds(feeds, target, job.world.clock.wallClock(), job.feedMark);',
    replace: '',
  },
  {
    name: 'feed-restore-keeps-mark',
    mistake: 'A restored cluster takes a later id of the old cluster for one of its own.',
    scenario: feeds.restoredFeed,
    file: 'libs/operation/restore/src/restored-state.ts',
    find: 'own.clock.mark = mark;',
    replace: '',
  },
  {
    name: 'feed-ignores-room',
    mistake: 'A feed keeps its records while the cluster evicts keys for them.',
    scenario: feeds.feedOfSmallCache,
    file: 'libs/base/memory/src/pressure-order.ts',
    find: 'this.#feeds.check();',
    replace: '',
  },
];
