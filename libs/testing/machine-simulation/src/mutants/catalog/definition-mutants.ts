import * as definitions from '../../scenarios/cases/definitions.ts';
import type { Mutant } from '../mutant.ts';

/** Mistakes by which the functions or feeds of the shards differ. */
export const definitionMutants: readonly Mutant[] = [
  {
    name: 'definition-waits-for-retry',
    mistake: 'After a failure midway, the shards differ until a client repeats its change.',
    scenario: definitions.definitionsOutliveTheirClient,
    file: 'libs/cluster/shard-node/src/copies/shard-copies.ts',
    find: 'if (version === 0) continue;',
    replace: 'continue;',
  },
  {
    name: 'definition-is-confirmed-early',
    mistake: 'A change is confirmed when only shard 0 has it.',
    scenario: definitions.definitionsOutliveTheirClient,
    file: 'libs/redis/redis-shards/src/definition-change.ts',
    find: 'await network.spreadDefinitions(kind)',
    replace: '[]',
  },
  {
    name: 'definition-keeps-dropped-feed',
    mistake: 'A shard takes a new feed for the dropped one of the same name.',
    scenario: definitions.definitionsOutliveTheirClient,
    file: 'libs/data/state-machine/src/feeds/feed-catalog.ts',
    find: 'serial === (known.get(own.name) ?? serial)',
    replace: 'true',
  },
  {
    name: 'definition-expires-in-copy',
    mistake: 'A part of a feed ends although shard 0 has renewed the feed.',
    scenario: definitions.feedIsRenewed,
    file: 'libs/data/state-machine/src/feeds/feed-catalog.ts',
    find: '!this.#isCopy || stored === null',
    replace: 'true',
  },
  {
    name: 'definition-overtakes-client',
    mistake: 'The command of a cluster client fails because the copy has come first.',
    scenario: definitions.clusterClientLoadsFunctions,
    file: 'libs/data/state-machine/src/scripts/function-store.ts',
    find: ' || isRepeat',
    replace: '',
  },
  {
    name: 'definition-misses-new-shard',
    mistake: 'A new shard comes into use without a feed that was created after its seeding.',
    scenario: definitions.definitionsChangeWhileResharding,
    file: 'libs/data/state-machine/src/kiwi-state-machine.ts',
    find: 'this.resharding.seedAgain()',
    replace: 'undefined',
  },
];
