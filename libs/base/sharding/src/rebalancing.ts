import type { ClusterMap, ShardMember, ShardRecord } from './cluster-map.ts';
import { machineOf, memberIdOn } from './member-id.ts';
import { Placement } from './placement.ts';

/**
 * One change of a shard's members. A move takes three:
 *
 * 1. `add`: the new member joins as a learner and receives the data.
 * 2. `promote`: it becomes a voter, and the replaced voter becomes a learner, in one joint change.
 * 3. `remove`: the replaced member leaves.
 *
 * A voter that needs no replacement becomes a learner by `demote`, and is then removed.
 */
export interface RebalancingStep {
  readonly shard: number;
  readonly type: 'add' | 'promote' | 'demote' | 'remove';
  readonly member: number;
  /** The voter that a promotion replaces, or null. */
  readonly replaced: number | null;
  /** The members for which the step was planned. */
  readonly basis: readonly ShardMember[];
}

/**
 * What to do next, or null when the cluster is balanced. It depends only on the map, so any machine
 * can continue a rebalancing that was interrupted.
 */
export function nextStep(map: ClusterMap): RebalancingStep | null {
  const placement = new Placement(map);
  for (const [shard, { members: basis }] of map.shards.entries()) {
    const member = basis.find(({ isVoter }) => !isVoter)?.id;
    if (member === undefined) continue;
    const move = placement.bestMove([shard], [machineOf(member)]);
    const replaced = basis.find(({ id }) => machineOf(id) === move?.from)?.id ?? null;
    return { shard, type: move === null ? 'remove' : 'promote', member, replaced, basis };
  }
  const move = placement.bestMove();
  if (move === null) return nextDemotion(map, placement);
  const { members: basis, removed, generation } = map.shards[move.shard] as ShardRecord;
  const member = memberIdOn(move.to, removed, generation);
  return { shard: move.shard, type: 'add', member, replaced: null, basis };
}

function nextDemotion({ shards }: ClusterMap, placement: Placement): RebalancingStep | null {
  for (const [shard, { members: basis }] of shards.entries()) {
    const spare = placement.spareVoterOf(shard);
    const member = basis.find(({ id }) => machineOf(id) === spare)?.id;
    if (member !== undefined) return { shard, type: 'demote', member, replaced: member, basis };
  }
  return null;
}

/** Why a leader with these members must not take a step now. Null when it may. */
export function obstacleOf(step: RebalancingStep, members: readonly ShardMember[]): string | null {
  if (rolesOf(members) !== rolesOf(step.basis)) return 'its members have just changed';
  if (step.type === 'demote') {
    const staying = members.filter(({ id, isVoter }) => isVoter && id !== step.member);
    const down = staying.filter(({ health }) => health === 'down');
    return 2 * down.length < staying.length ? null : 'too few of its other voters answer';
  }
  if (step.type !== 'promote') return null;
  const health = members.find(({ id }) => id === step.member)?.health;
  if (health === 'steady') return null;
  const machine = `machine ${machineOf(step.member)}`;
  return health === 'up' ? `${machine} is catching up` : `${machine} does not answer`;
}

function rolesOf(members: readonly ShardMember[]): string {
  return members.map(({ id, isVoter }) => `${id} ${isVoter}`).join();
}

/** The leader of a shard hands over to another member. */
export interface HandOver {
  readonly shard: number;
  readonly to: number;
}

/**
 * The next hand-over that spreads the leaders more evenly, or null. Leadership only moves towards a
 * machine that leads at least two shards fewer, so it does not flap.
 *
 * @param preferred the machines that should lead. They share their leaderships only with each
 *   other, and so do the rest, because moves between the two groups follow stricter rules.
 */
export function nextHandOver(
  { shards }: ClusterMap,
  preferred: readonly number[] = [],
): HandOver | null {
  const isPreferred = (member: number): boolean => preferred.includes(machineOf(member));
  const loads = new Map<number, number>();
  const choices = new Map<number, HandOver[]>();
  for (const [shard, { leader, members }] of shards.entries()) {
    if (leader === null) continue;
    const machine = machineOf(leader);
    loads.set(machine, (loads.get(machine) ?? 0) + 1);
    // A shard with a learner is being moved, and chooses its leader for that.
    if (members.some(({ isVoter }) => !isVoter)) continue;
    const able = members.filter(
      ({ id, health }) => health === 'steady' && isPreferred(id) === isPreferred(leader),
    );
    const known = choices.get(machine) ?? [];
    choices.set(machine, [...known, ...able.map(({ id }) => ({ shard, to: id }))]);
  }
  for (const [busy, load] of [...loads].sort((a, b) => b[1] - a[1] || a[0] - b[0])) {
    // The two machines may have no shard in common. Then those between them pass a leadership on,
    // the last one first.
    const reached = new Set([busy]);
    for (const machine of reached) {
      for (const handOver of choices.get(machine) ?? []) {
        const target = machineOf(handOver.to);
        if ((loads.get(target) ?? 0) <= load - 2) return handOver;
        reached.add(target);
      }
    }
  }
  return null;
}
