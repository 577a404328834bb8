import type { ClusterMap } from './cluster-map.ts';
import { machineOf } from './member-id.ts';

/** The leader of a shard hands over to another member. */
export interface HandOver {
  readonly shard: number;
  readonly to: number;
}

/**
 * The next hand-over that spreads the leaders more evenly, or null. Leadership only moves towards a
 * machine that leads at least two shards fewer, so it does not flap.
 */
export function nextHandOver({ shards }: ClusterMap): HandOver | null {
  const loads = new Map<number, number>();
  const choices = new Map<number, HandOver[]>();
  for (const [shard, { leader, members }] of shards.entries()) {
    if (leader === null) continue;
    const machine = machineOf(leader);
    loads.set(machine, (loads.get(machine) ?? 0) + 1);
    // A shard with a learner is being moved, and chooses its leader for that.
    if (members.some(({ isVoter }) => !isVoter)) continue;
    const able = members.filter(({ health }) => health === 'steady');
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
