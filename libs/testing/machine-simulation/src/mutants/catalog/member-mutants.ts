import * as members from '../../scenarios/stories/members.ts';
import * as zones from '../../scenarios/stories/zones.ts';
import type { Mutant } from '../mutant.ts';

const clusterMap = 'libs/base/sharding/src/cluster-map.ts';
const gossip = 'libs/cluster/shard-node/src/gossip.ts';

/** Mistakes in the changes of members, in gossip and in the cluster map. */
export const memberMutants: readonly Mutant[] = [
  {
    name: 'members-learner-must-never-pause',
    mistake: 'A rebalance waits without end for a learner whose machine pauses now and then.',
    scenario: members.learnerPauses,
    file: 'libs/cluster/shard-node/src/shard-leader.ts',
    find: '(!isVoter || nowMs - health.sinceMs >= steadyMs)',
    replace: 'nowMs - health.sinceMs >= steadyMs',
  },
  {
    name: 'members-from-edited-configuration',
    mistake: 'A node takes the members from its configuration at every start.',
    scenario: members.editedMembers,
    file: 'libs/node/data-directory/src/files/node-files.ts',
    find: 'isNew ? [] : parse(text, path)',
    replace: '[]',
  },
  {
    name: 'members-gossip-asks-no-seeds',
    mistake: 'Machines that have all moved never look for each other at their new addresses.',
    scenario: members.allMachinesMove,
    file: gossip,
    find: 'void this.#askSeeds()',
    replace: 'undefined',
  },
  {
    name: 'members-gossip-ends-after-failure',
    mistake: 'A machine never gossips again with one that has once failed to answer.',
    scenario: members.removalAfterPartition,
    file: gossip,
    find: '.catch(() => void this.#askSeeds())\n        .then(() => this.#asked.delete(id));',
    replace: '.then(() => this.#asked.delete(id), () => void this.#askSeeds());',
  },
  {
    name: 'members-map-ignores-machine-version',
    mistake: 'Of two records of a machine, the map may keep the older one.',
    scenario: members.allMachinesMove,
    file: clusterMap,
    find: 'if (one.version !== other.version) return one.version > other.version;',
    replace: 'if (one.version !== other.version) return one.version < other.version;',
  },
  {
    name: 'members-map-reuses-member-id',
    mistake: 'A shard that returns to a machine gets the id of its removed member again.',
    scenario: members.shardReturns,
    file: 'libs/base/sharding/src/member-id.ts',
    find: 'return Math.max(machine, ...later);',
    replace: 'return machine;',
  },
  {
    name: 'members-rebuilt-keeps-incarnation',
    mistake: 'The log ignores a rebuilt member whose last run had a later clock.',
    scenario: members.rebuiltWithEarlierClock,
    file: 'libs/redis/coordinator/src/housekeeping.ts',
    find: 'if (known > run.incarnation) onSuperseded?.(known);',
    replace: '',
  },
  {
    name: 'members-addresses-from-checkpoint',
    mistake: 'A checkpoint brings back the addresses from before a move.',
    scenario: members.checkpointBeforeMove,
    file: 'libs/raft/raft-core/src/core/membership/membership-history.ts',
    find: 'given?.address ?? member.address',
    replace: 'member.address',
  },
  {
    name: 'members-joiner-trusts-first-log',
    mistake: 'A node stops asking to join once it has a log, although its addition may be lost.',
    scenario: members.additionIsLost,
    file: 'libs/cluster/membership/src/joining/cluster-joiner.ts',
    find: 'const id = String(this.#options.self.id);',
    replace:
      'if (membership.members.length > 0) return true;\n    const id = String(this.#options.self.id);',
  },
  {
    name: 'members-name-is-one-machine',
    mistake: 'A new node asks only the first machine behind a name, which may be itself.',
    scenario: members.joinByName,
    file: 'libs/raft/discovery/src/discover.ts',
    find: 'if (families.size === addresses.length) return [seed];',
    replace: 'return [seed];',
  },
  {
    name: 'members-discovery-waits-for-all',
    mistake: 'A name that fails slowly delays the search for the other members.',
    scenario: members.joinByName,
    file: 'libs/raft/discovery/src/discover.ts',
    find: 'await Promise.any(lookups)',
    replace: 'await Promise.allSettled(lookups)',
  },
  {
    name: 'members-first-addresses-forgotten',
    mistake: 'A member that does not know the cluster id cannot move with the others.',
    scenario: members.strangerMoves,
    file: 'libs/node/admin-api/src/cluster/membership-checks.ts',
    find: '[...membership.members, ...firstMembers]',
    replace: 'membership.members',
  },
  {
    name: 'members-moved-leader-trusts-own-view',
    mistake: 'Nobody records the new address of a member that has become the leader.',
    scenario: members.movedMemberLeads,
    file: 'libs/cluster/membership/src/joining/returning-member.ts',
    find: 'isRecorded && !hasMoved',
    replace: 'isRecorded && (isLeading || !hasMoved)',
  },
  {
    name: 'members-failed-disk-ends-change',
    mistake: 'A change of the members gets an internal error when the disk of the leader fails.',
    scenario: members.diskFailsDuringJoin,
    file: 'libs/node/admin-api/src/cluster/cluster-error.ts',
    find: "RAFT_FAILED: 'indeterminate',",
    replace: '',
  },
  {
    name: 'members-late-acknowledgement-refused',
    mistake: 'A restarted leader takes an acknowledgement of entries that it has lost for a lie.',
    scenario: members.lateAcknowledgement,
    file: 'libs/raft/raft-core/src/node/message-guard.ts',
    find: "const isLeading = this.#core.role === 'leader' &&",
    replace: 'const isLeading =',
  },
  {
    name: 'members-zones-ignored',
    mistake: 'A rebalance puts two voters of a shard into one zone.',
    scenario: zones.growthInZones,
    file: 'libs/base/sharding/src/placement.ts',
    find: "zone === '' ||",
    replace: 'true ||',
  },
];
