import { describe, expect, it } from '@jest/globals';
import { machineAt } from '@kiwi/cluster-config';
import { withMachine, withShard } from '@kiwi/sharding';
import type { ShardRecord } from '@kiwi/sharding';
import { pendingMoves, scrapeTargets } from './shard-routes.ts';
import { foundedMap } from './testing/virtual-machines.ts';

const fourth = machineAt({ id: 4, host: 'fd00::4', port: 7000 });
const grown = withMachine(foundedMap, fourth);
const founders = ['m1', 'm2', 'm3'].flatMap((host) =>
  [7379, 7380, 7381].map((port) => `${host}:${port}`),
);

describe('the targets for Prometheus', () => {
  it('are all processes, also those that only forward', () => {
    const added = ['[fd00::4]:7000', '[fd00::4]:7001', '[fd00::4]:7002'];
    expect(scrapeTargets(grown, 0)).toEqual([...founders, ...added]);
  });

  it('follow the admin port', () => {
    expect(scrapeTargets(foundedMap, 9000).slice(2, 4)).toEqual(['m1:9002', 'm2:9000']);
  });

  it('leave out a removed machine, and name a shared address once', () => {
    const removed = { ...fourth, isLeaving: true };
    const successor = machineAt({ id: 5, host: 'm1', port: 7379 });
    expect(scrapeTargets([removed, successor].reduce(withMachine, foundedMap), 0)).toEqual(
      founders,
    );
  });
});

describe('the pending moves', () => {
  it('are those that a new machine needs', () => {
    expect([foundedMap, grown].map(pendingMoves)).toEqual([0, 2]);
  });

  it('include one that has left a learner behind', () => {
    const record = foundedMap.shards[0] as ShardRecord;
    const members = [...record.members, { id: 4, isVoter: false, health: 'up' as const }];
    const map = withMachine(foundedMap, { ...fourth, isLeaving: true });
    expect(pendingMoves(withShard(map, 0, { ...record, term: 1, members }))).toBe(1);
  });
});
