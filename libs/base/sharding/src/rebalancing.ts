import { isStandby } from './cluster-map.ts';
import type { ClusterMap, ShardMember, ShardRecord } from './cluster-map.ts';
import { machineOf, memberIdOn } from './member-id.ts';
import { Placement } from './placement.ts';
import type { Move } from './placement.ts';
import { allShards } from './slots.ts';

/**
 * One change of a shard's members. A move takes three:
 *
 * 1. `add`: the new member joins as a learner and receives the data.
 * 2. `promote`: it becomes a voter, and the replaced voter becomes a learner, in one joint change.
 * 3. `remove`: the replaced member leaves.
 *
 * A voter that needs no replacement becomes a learner by `demote`, and is then removed. A standby
 * moves by `add` and `remove`. After a switchover, `switch` gives all members the roles of their
 * machines in one joint change.
 */
export interface RebalancingStep {
  readonly shard: number;
  readonly type: 'add' | 'promote' | 'demote' | 'remove' | 'switch';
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
  const [switching] = map.shards.flatMap((_, shard) => switchStep(map, shard) ?? []);
  if (switching !== undefined) return switching;
  const placement = new Placement(map);
  for (const [shard, { members: basis }] of map.shards.entries()) {
    const member = basis.find((one) => isMoving(map, one))?.id;
    if (member === undefined) continue;
    const move = placement.bestMove([shard], [machineOf(member)]);
    const replaced = basis.find(({ id }) => machineOf(id) === move?.from)?.id ?? null;
    return { shard, type: move === null ? 'remove' : 'promote', member, replaced, basis };
  }
  const move = placement.bestMove();
  if (move !== null) return addition(map, move);
  return nextDemotion(map, placement) ?? nextStandbyStep(map, allShards(map.shards.length));
}

/** The step of a shard that still has a voter on a standby machine, or null. */
export function switchStep(map: ClusterMap, shard: number): RebalancingStep | null {
  const basis = map.shards[shard]?.members ?? [];
  const member = basis.find(({ id, isVoter }) => isVoter && isStandby(map, machineOf(id)))?.id;
  return member === undefined ? null : { shard, type: 'switch', member, replaced: null, basis };
}

/** The next step that gives these shards the standbys that they should have, or null. */
export function nextStandbyStep(
  map: ClusterMap,
  shards: readonly number[],
): RebalancingStep | null {
  const placement = new Placement(map, 'standby');
  for (const shard of shards) {
    const surplus = placement.surplusOf(shard);
    const { members: basis } = map.shards[shard] as ShardRecord;
    const member = basis.find(({ id }) => machineOf(id) === surplus)?.id;
    if (member !== undefined) return { shard, type: 'remove', member, replaced: null, basis };
  }
  const move = placement.bestMove(shards);
  return move && addition(map, move);
}

/** Whether a member is a learner only until its move ends. */
export function isMoving(map: ClusterMap, { id, isVoter }: ShardMember): boolean {
  return !isVoter && !isStandby(map, machineOf(id));
}

/** The first step of a move. */
export function addition(map: ClusterMap, move: Move): RebalancingStep {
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

/** The same for the rules that depend on the sites. */
export function siteObstacleOf(
  map: ClusterMap,
  { type, member, basis }: RebalancingStep,
): string | null {
  const isAtStandby = (id: number) => isStandby(map, machineOf(id));
  const lagging = (some: readonly ShardMember[]) => some.filter((one) => one.health !== 'steady');
  const describe = ({ id, health }: ShardMember) =>
    `machine ${machineOf(id)} ${health === 'up' ? 'is catching up' : 'does not answer'}`;
  if (type === 'switch') {
    const voters = basis.filter(({ id }) => !isAtStandby(id));
    if (2 * lagging(voters).length < voters.length) return null;
    return lagging(voters).map(describe)[0] ?? 'it has no member on those machines';
  }
  if (!isAtStandby(member)) return null;
  if (type === 'promote') return `machine ${machineOf(member)} is a standby`;
  if (type !== 'remove') return null;
  // This standby may be the only one that has a write which WAIT has confirmed.
  const others = basis.filter(({ id }) => id !== member && isAtStandby(id));
  return others.filter(({ health }) => health === 'up').map(describe)[0] ?? null;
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
export function nextHandOver(map: ClusterMap, preferred: readonly number[] = []): HandOver | null {
  const isPreferred = (member: number): boolean => preferred.includes(machineOf(member));
  const loads = new Map<number, number>();
  const choices = new Map<number, HandOver[]>();
  for (const [shard, { leader, members }] of map.shards.entries()) {
    if (leader === null) continue;
    const machine = machineOf(leader);
    loads.set(machine, (loads.get(machine) ?? 0) + 1);
    // A shard that is being moved chooses its leader for that.
    if (members.some((one) => isMoving(map, one))) continue;
    const able = members.filter(
      ({ id, isVoter, health }) =>
        isVoter && health === 'steady' && isPreferred(id) === isPreferred(leader),
    );
    choices.getOrInsert(machine, []).push(...able.map(({ id }) => ({ shard, to: id })));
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
