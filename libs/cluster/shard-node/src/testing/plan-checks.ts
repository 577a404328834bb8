import { expect } from '@jest/globals';
import { ConductedCluster } from './conducted-cluster.ts';

export async function planned(from: number, to: number): Promise<ConductedCluster> {
  const cluster = new ConductedCluster(from);
  expect((await cluster.request({ shards: to })).state).toBe('started');
  return cluster;
}

export function expectEven(cluster: ConductedCluster, count: number): void {
  const { faults, shares, state, groups } = cluster;
  expect(faults).toEqual([]);
  expect([state.plan?.phase, groups[0]?.slots.count]).toEqual(['done', count]);
  expect(shares.map((share) => Math.abs(share - 16384 / count) < 1)).toEqual(
    Array(count).fill(true),
  );
  expect(groups.filter(({ machine }) => machine.resharding.takesSlots)).toEqual([]);
}

export const isIn = (cluster: ConductedCluster, phase: string) => () =>
  cluster.state.plan?.phase === phase;
