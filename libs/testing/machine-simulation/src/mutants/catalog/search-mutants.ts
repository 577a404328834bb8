import * as search from '../../scenarios/cases/search.ts';
import type { Mutant } from '../mutant.ts';

const source = 'libs/redis/redis-search/src';

/** Mistakes that make the reply to a query stale or partial. */
export const searchMutants: readonly Mutant[] = [
  {
    name: 'search-without-read-point',
    mistake: 'A follower answers a query from what it has applied.',
    scenario: search.queryAtLateFollower,
    file: `${source}/corpus/local-corpus.ts`,
    find: 'call.readMs = yield* outcomeOf(readPoint(coordinator));',
    replace: '',
  },
  {
    name: 'search-leaves-noted-keys',
    mistake: 'A query does not wait for the keys that are noted, and not indexed yet.',
    scenario: search.queryBehindWrites,
    file: `${source}/corpus/views.ts`,
    find: 'live.isBuilt && !live.isBehind &&',
    replace: 'live.isBuilt &&',
    also: [
      {
        file: `${source}/corpus/pinned-run.ts`,
        find: 'live.mark(pin);',
        replace: 'pin.reached();',
      },
    ],
  },
  {
    name: 'search-mixes-moments',
    mistake: 'A query or a cursor loads documents that have changed since it began.',
    scenario: search.cursorBehindWrites,
    file: `${source}/snapshots/snapshots.ts`,
    find: 'snapshot.preserve(key);',
    replace: ';',
  },
  {
    name: 'search-backfill-misses-key',
    mistake: 'The backfill misses the first key of each page but the first.',
    scenario: search.indexOfOlderKeys,
    file: `${source}/upkeep/backfill.ts`,
    find: 'for (const key of keys) {',
    replace: 'for (const key of keys.slice(cursor === 0 ? 0 : 1)) {',
  },
  {
    name: 'search-counts-moved-key-twice',
    mistake: 'A shard counts the documents that are arriving or have left.',
    scenario: search.queriesWhileSlotsMove,
    file: `${source}/shards/shard-answers.ts`,
    find: 'if (!isMoving && differenceOf(',
    replace: 'if (differenceOf(',
  },
  {
    name: 'search-misses-arrived-key',
    mistake: 'The index of a target does not hear of the keys that arrive.',
    scenario: search.queriesWhileSlotsMove,
    file: 'libs/data/keyspace/src/moving/stage-piece.ts',
    find: 'this.#database.moving(key);',
    replace: '',
  },
  {
    name: 'search-scores-by-shard',
    mistake: 'Each shard scores by its own statistics.',
    scenario: search.queriesWhileSlotsMove,
    file: `${source}/shards/sharded-corpus.ts`,
    find: 'if (query.needsStatistics) {',
    replace: 'if (false) {',
  },
  {
    name: 'search-trusts-old-table',
    mistake: 'A shard answers for all slots that it is asked for, even those that have left.',
    scenario: search.queryWithOldTable,
    file: `${source}/shards/shard-answers.ts`,
    find: 'intersectionOf(wanted, owned)',
    replace: 'wanted',
  },
  {
    name: 'search-uses-old-definition',
    mistake: 'A shard answers by an earlier index of the same name.',
    scenario: search.shardWithOldDefinition,
    file: `${source}/shards/shard-answers.ts`,
    find: 'stored?.serial === serial &&',
    replace: 'stored !== undefined &&',
  },
];
