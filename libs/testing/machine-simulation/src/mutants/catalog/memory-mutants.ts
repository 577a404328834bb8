import * as pressure from '../../scenarios/cases/pressure.ts';
import type { Mutant } from '../mutant.ts';

const orderFile = 'libs/base/memory/src/pressure-order.ts';

/** Mistakes in what a cluster gives up first when memory is short. */
export const memoryMutants: readonly Mutant[] = [
  {
    name: 'memory-eviction-only-samples',
    mistake: 'A cache refuses writes when a few random samples have no value on the heap.',
    scenario: pressure.fewLargeValues,
    file: 'libs/data/keyspace/src/eviction.ts',
    find: 'this.sweep(samples, { isExpiring, onHeap }, isTaken);',
    replace: 'this.draw(emptySamplesMax * samples, isExpiring);',
  },
  {
    name: 'memory-output-counts-as-data',
    mistake:
      'Clients that stop reading at one member make the cluster evict keys and refuse writes.',
    scenario: pressure.stalledAtFollower,
    file: 'libs/base/memory/src/account.ts',
    find: 'if (!this.consumer.givesWay) {',
    replace: '{',
  },
  {
    name: 'memory-refuses-before-trimming',
    mistake: 'The cluster refuses writes while a feed is about to free enough.',
    scenario: pressure.feedFillsFollower,
    file: orderFile,
    find: 'this.#feeds.makesUpFor(excess)',
    replace: 'false',
  },
  {
    name: 'memory-ignores-heap-of-follower',
    mistake: 'The leader evicts nothing for a follower whose heap is full.',
    scenario: pressure.fewLargeValues,
    file: orderFile,
    find: "this.#members.excess('heap')",
    replace: '0',
  },
  {
    name: 'memory-keeps-stalled-clients',
    mistake: 'A member keeps all output for clients that have stopped reading.',
    scenario: pressure.stalledAtFollower,
    file: 'libs/redis/redis-server/src/session/client-eviction.ts',
    find: 'client.evict();',
    replace: '',
  },
];
