import type { ConsoleShard, ShardProcess, ShardsUpdate } from '../shards-data.ts';

export const isMember = ({ role }: ShardProcess): boolean => role !== 'forwarder';

export const isVoter = ({ role }: ShardProcess): boolean => role === 'leader' || role === 'voter';

export const isReachable = ({ contact }: ShardProcess): boolean =>
  contact === 'answers' || contact === 'unsharded';

export const isStopped = ({ condition, isInUse }: ConsoleShard): boolean =>
  isInUse && (condition === 'leaderless' || condition === 'silent');

export const slotsIn = ({ slots }: ConsoleShard): number =>
  slots.reduce((sum, { first, last }) => sum + last - first + 1, 0);

/** All processes, by their number on their machines. */
export const processRows = ({ shards, spares }: ShardsUpdate): ShardsUpdate['spares'] => [
  ...shards,
  ...spares,
];

/** By shard. */
export const processesOn = (update: ShardsUpdate, id: number): readonly ShardProcess[] =>
  processRows(update).flatMap(({ processes }) => processes.filter(({ machine }) => machine === id));

/**
 * The voters that tell their figures and have the shard's data, the leader first. Without a leader
 * there are none, because nobody knows which voter is up to date.
 */
export const witnessesOf = ({ condition, processes }: ConsoleShard): readonly ShardProcess[] =>
  (condition === 'led' ? processes : [])
    .filter((one) => isVoter(one) && one.contact === 'answers' && one.state?.loading === false)
    .sort((a, b) => Number(b.role === 'leader') - Number(a.role === 'leader'));
