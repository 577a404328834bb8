import {
  additionIsLost,
  allMachinesMove,
  checkpointBeforeMove,
  editedMembers,
  learnerPauses,
  rebuiltWithEarlierClock,
  removalAfterPartition,
  shardReturns,
} from '../../scenarios/stories/members.ts';
import type { Mutant } from '../mutant.ts';

const clusterMap = 'libs/cluster/sharding/src/cluster-map.ts';
const gossip = 'libs/cluster/shard-node/src/gossip.ts';

/** Mistakes in the changes of members, in gossip and in the cluster map. */
export const memberMutants: readonly Mutant[] = [
  {
    name: 'members-learner-must-never-pause',
    mistake: 'A rebalance waits without end for a learner whose machine pauses now and then.',
    scenario: learnerPauses,
    file: 'libs/cluster/shard-node/src/shard-leader.ts',
    find: '(!isVoter || nowMs - health.sinceMs >= steadyMs)',
    replace: 'nowMs - health.sinceMs >= steadyMs',
  },
  {
    name: 'members-from-edited-configuration',
    mistake: 'A node takes the members from its configuration at every start.',
    scenario: editedMembers,
    file: 'libs/operation/data-directory/src/files/node-files.ts',
    find: 'isNew ? [] : parse(text, path)',
    replace: '[]',
  },
  {
    name: 'members-gossip-asks-no-seeds',
    mistake: 'Machines that have all moved never look for each other at their new addresses.',
    scenario: allMachinesMove,
    file: gossip,
    find: 'void this.#askSeeds()',
    replace: 'undefined',
  },
  {
    name: 'members-gossip-ends-after-failure',
    mistake: 'A machine never gossips again with one that has once failed to answer.',
    scenario: removalAfterPartition,
    file: gossip,
    find: '.catch(() => void this.#askSeeds())\n        .then(() => this.#asked.delete(id));',
    replace: '.then(() => this.#asked.delete(id), () => void this.#askSeeds());',
  },
  {
    name: 'members-map-ignores-machine-version',
    mistake: 'Of two records of a machine, the map may keep the older one.',
    scenario: allMachinesMove,
    file: clusterMap,
    find: 'if (one.version !== other.version) return one.version > other.version;',
    replace: 'if (one.version !== other.version) return one.version < other.version;',
  },
  {
    name: 'members-map-reuses-member-id',
    mistake: 'A shard that returns to a machine gets the id of its removed member again.',
    scenario: shardReturns,
    file: 'libs/cluster/sharding/src/member-id.ts',
    find: 'return Math.max(machine, ...later);',
    replace: 'return machine;',
  },
  {
    name: 'members-rebuilt-keeps-incarnation',
    mistake: 'The log ignores a rebuilt member whose last run had a later clock.',
    scenario: rebuiltWithEarlierClock,
    file: 'libs/redis/coordinator/src/housekeeping.ts',
    find: 'if (known > run.incarnation) onSuperseded?.(known);',
    replace: '',
  },
  {
    name: 'members-addresses-from-checkpoint',
    mistake: 'A checkpoint brings back the addresses from before a move.',
    scenario: checkpointBeforeMove,
    file: 'libs/raft/raft-core/src/core/membership/membership-history.ts',
    find: 'given?.address ?? member.address',
    replace: 'member.address',
  },
  {
    name: 'members-joiner-trusts-first-log',
    mistake: 'A node stops asking to join once it has a log, although its addition may be lost.',
    scenario: additionIsLost,
    file: 'libs/cluster/membership/src/joining/cluster-joiner.ts',
    find: 'const id = String(this.#options.self.id);',
    replace:
      'if (membership.members.length > 0) return true;\n    const id = String(this.#options.self.id);',
  },
];
