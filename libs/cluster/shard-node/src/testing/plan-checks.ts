import { expect } from '@jest/globals';
import { ReshardingCluster } from './resharding-cluster.ts';

export async function planned(from: number, to: number): Promise<ReshardingCluster> {
  const cluster = new ReshardingCluster(from);
  expect((await cluster.request({ shards: to })).state).toBe('started');
  return cluster;
}

export function expectEven(cluster: ReshardingCluster, count: number): void {
  const { faults, shares, state, groups } = cluster;
  expect(faults).toEqual([]);
  expect([state.plan?.phase, groups[0]?.slots.count]).toEqual(['done', count]);
  expect(shares.map((share) => Math.abs(share - 16384 / count) < 1)).toEqual(
    Array(count).fill(true),
  );
  expect(groups.filter(({ machine }) => machine.resharding.takesSlots)).toEqual([]);
}

export const isIn = (cluster: ReshardingCluster, phase: string) => () =>
  cluster.state.plan?.phase === phase;
