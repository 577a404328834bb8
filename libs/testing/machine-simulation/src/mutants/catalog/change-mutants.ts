import * as groups from '../../scenarios/cases/changed-groups.ts';
import * as refused from '../../scenarios/cases/refused-changes.ts';
import type { Mutant } from '../mutant.ts';

const assessmentFile = 'libs/cluster/shard-node/src/resharding/assessment.ts';
const reshardingFile = 'libs/data/state-machine/src/resharding/resharding.ts';
const nodeFile = 'libs/cluster/shard-node/src/shard-node.ts';
const mapFile = 'libs/base/sharding/src/cluster-map.ts';

/** Mistakes by which a resharding meets something that it excludes, or that assumes none. */
export const changeMutants: readonly Mutant[] = [
  {
    name: 'change-with-earlier-release',
    mistake: 'A change begins although a machine does not know its frames.',
    scenario: refused.machineOfEarlierRelease,
    file: 'libs/cluster/shard-node/src/groups/obstacles.ts',
    find: '!needed.every((one) => answer.logFeatures.includes(one))',
    replace: 'false',
  },
  {
    name: 'change-with-replica',
    mistake: 'A change begins while a Redis replica or an export reads.',
    scenario: refused.replicaBeforeChange,
    file: assessmentFile,
    find: 'replicaTexts(replicas)',
    replace: '[]',
  },
  {
    name: 'change-while-following',
    mistake: 'A change begins while the cluster follows a Redis.',
    scenario: refused.followingBeforeChange,
    file: assessmentFile,
    find: 'followingTexts(host.followed())',
    replace: '[]',
    also: [{ file: reshardingFile, find: ' || followed.isFollowing', replace: '' }],
  },
  {
    name: 'change-admits-replica',
    mistake: 'A Redis replica or an export begins during a change.',
    scenario: refused.replicationDuringChange,
    file: 'libs/redis/redis-server/src/commands/replication/psync.ts',
    find: 'slots.isBusy || resharding.isRunning || ',
    replace: '',
  },
  {
    name: 'change-admits-following',
    mistake: 'The cluster begins to follow a Redis during a change.',
    scenario: refused.replicationDuringChange,
    file: 'libs/data/state-machine/src/following/replicaof.ts',
    find: ' || state.resharding.isRunning',
    replace: '',
    also: [
      { file: reshardingFile, find: "args[2] !== 'ONE' && args[2] !== 'FORCE'", replace: 'false' },
    ],
  },
  {
    name: 'change-breaks-program',
    mistake: 'The only shard is left without a warning about calls that mix slots.',
    scenario: refused.programMixesSlots,
    file: assessmentFile,
    find: 'refused.length > 0',
    replace: 'false',
  },
  {
    name: 'change-spoils-handshake',
    mistake: 'Processes that know different numbers of groups refuse each other.',
    scenario: groups.machineMissesFounding,
    file: nodeFile,
    find: 'shardCount: foundingCountOf(this.map)',
    replace: 'shardCount: this.map.shards.length',
  },
  {
    name: 'change-spoils-gossip',
    mistake: "A map with another number of groups counts as another cluster's.",
    scenario: groups.machineMissesFounding,
    file: mapFile,
    find: 'foundingCountOf(other) !== foundingCountOf(own)',
    replace: 'other.shards.length !== own.shards.length',
  },
  {
    name: 'change-stumbles-over-unknown-shard',
    mistake: 'A table has no highest epoch while it knows a shard but not the one before.',
    scenario: groups.laterShardIsReadyFirst,
    file: 'libs/base/sharding/src/slot-table.ts',
    find: 'allShards(this.shards.length).map((shard) => this.epochOf(shard))',
    replace: 'this.shards.map((one) => one?.epoch ?? 0)',
  },
  {
    name: 'change-revives-retired-group',
    mistake: 'The record of a retired group replaces that of a later one.',
    scenario: groups.gossipOfRetiredGroup,
    file: mapFile,
    find: ' || known.generation !== record.generation',
    replace: '',
  },
  {
    name: 'change-spoils-machine-file',
    mistake: 'A machine cannot read its file once the cluster has more groups.',
    scenario: groups.filesOfGrownCluster,
    file: 'libs/node/data-directory/src/shards/machine-file.ts',
    find: '!== foundingCountOf(file.map)',
    replace: '!== file.map.shards.length',
  },
  {
    name: 'change-escapes-backup',
    mistake: 'A restore finds only the groups with which the cluster was founded.',
    scenario: groups.filesOfGrownCluster,
    file: 'libs/operation/backup/src/target/group-backups.ts',
    find: ', ...later]',
    replace: ']',
  },
  {
    name: 'spare-process-greets-as-master',
    mistake: 'HELLO at a process without data says master while the cluster follows a Redis.',
    scenario: refused.spareProcessWhileFollowing,
    file: 'libs/cluster/shard-node/src/users-copy.ts',
    find: 'answer.isFollowing',
    replace: 'false',
  },
];
