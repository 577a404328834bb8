import { problemsOf } from '../live/verdict.ts';
import type { Problem } from '../live/verdict.ts';
import type { ConsoleShard, ShardProcess, ShardsUpdate } from '../shards-data.ts';

export const isMember = ({ role }: ShardProcess): boolean => role !== 'forwarder';

export const isVoter = ({ role }: ShardProcess): boolean => role === 'leader' || role === 'voter';

export const isReachable = ({ contact }: ShardProcess): boolean =>
  contact === 'answers' || contact === 'earlier';

export const isStopped = ({ condition, isInUse }: ConsoleShard): boolean =>
  isInUse && (condition === 'leaderless' || condition === 'silent');

export const slotsIn = ({ slots }: ConsoleShard): number =>
  slots.reduce((sum, { first, last }) => sum + last - first + 1, 0);

/** All processes, by their number on their machines. */
export const processRows = ({ shards, spares }: ShardsUpdate): ShardsUpdate['spares'] => [
  ...shards,
  ...spares,
];

/** How many more voters may fail. Below 0, the shard has no majority. */
export function spareVoters({ processes }: ConsoleShard): number {
  const voters = processes.filter(isVoter);
  return voters.filter(isReachable).length - Math.floor(voters.length / 2) - 1;
}

/** By shard. */
export const processesOn = (update: ShardsUpdate, id: number): readonly ShardProcess[] =>
  processRows(update).flatMap(({ processes }) => processes.filter(({ machine }) => machine === id));

/** The machines of which no process can be reached. */
export const lostMachines = (update: ShardsUpdate): readonly number[] =>
  update.machines.map(({ id }) => id).filter((id) => !processesOn(update, id).some(isReachable));

export const problemsIn = (shard: number, { state }: ShardProcess): readonly Problem[] =>
  problemsOf(state, `Shard ${shard}: `);

/**
 * The voters that tell their figures and have the shard's data, the leader first. Without a leader
 * there are none, because nobody knows which voter is up to date.
 */
export const witnessesOf = ({ condition, processes }: ConsoleShard): readonly ShardProcess[] =>
  (condition === 'led' ? processes : [])
    .filter((one) => isVoter(one) && one.contact === 'answers' && one.state?.loading === false)
    .sort((a, b) => Number(b.role === 'leader') - Number(a.role === 'leader'));
