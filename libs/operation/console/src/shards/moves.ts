import { machineOf, nextStep, plannedMoves } from '@kiwi/sharding';
import type { ClusterMap, RebalancingStep } from '@kiwi/sharding';
import type { ConsoleMove } from '../browser/shards-data.ts';

/** The move that has begun, and those that would follow it. */
export function movesOf(map: ClusterMap): readonly ConsoleMove[] {
  const step = nextStep(map);
  if (step === null) return [];
  const planned = (after: ClusterMap) =>
    plannedMoves(after).map((move): ConsoleMove => ({ ...move, stage: 'planned' }));
  const { shard, type, member, replaced, basis } = step;
  if (type === 'add') return planned(map);
  if (type === 'remove') {
    return [{ shard, from: machineOf(member), to: null, stage: 'finishing' }, ...planned(map)];
  }
  const hasCaughtUp = basis.some(({ id, health }) => id === member && health === 'steady');
  const begun: ConsoleMove = {
    shard,
    from: replaced === null ? null : machineOf(replaced),
    to: machineOf(member),
    stage: hasCaughtUp ? 'copied' : 'copying',
  };
  return [begun, ...planned(afterPromotion(map, step))];
}

function afterPromotion(map: ClusterMap, step: RebalancingStep): ClusterMap {
  const members = step.basis
    .filter(({ id }) => id !== step.replaced)
    .map((one) => (one.id === step.member ? { ...one, isVoter: true } : one));
  const shards = map.shards.map((record, i) =>
    i === step.shard ? { ...record, members } : record,
  );
  return { ...map, shards };
}
