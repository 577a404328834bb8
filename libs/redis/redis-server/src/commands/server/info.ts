import { NameSet } from '@kiwi/datatypes';
import { sumOf } from '@kiwi/kernel';
import { shownExpiring } from '@kiwi/keyspace';
import type { Client } from '../../session/client.ts';
import type { ServerContext, Services } from '../../session/server-context.ts';
import type { ServerCommand } from '../../session/session-command.ts';
import { ordinary } from '../definitions.ts';
import { memoryFields } from '../memory/memory-info.ts';
import { sectionText } from '../reply-fields.ts';
import type { InfoFields, SectionFields } from '../reply-fields.ts';
import { persistenceFields } from './persistence-info.ts';
import { replicationFields } from './replication-info.ts';
import { clientFields, cpuFields, moduleFields, redisMode, serverFields } from './server-info.ts';
import {
  commandStatistics,
  errorStatistics,
  latencyStatistics,
  statsFields,
} from './stats-info.ts';

/** A section of INFO: its lower-case name, its title, and whether the default reply includes it. */
export interface InfoSection {
  readonly name: string;
  readonly title: string;
  readonly byDefault: boolean;
  fields(context: ServerContext, client: Client): SectionFields;
}

const flag = (value: boolean): number => (value ? 1 : 0);

function raft(context: Services<'coordinator' | 'node' | 'persistence' | 'shards'>): SectionFields {
  const { node, persistence } = context;
  const { members } = node;
  const voters = members.filter((member) => member.role === 'voter');
  return [
    ['raft_node_id', node.nodeId],
    shardFields(context),
    {
      raft_state: node.isMember ? 'up' : 'uninitialized',
      raft_role: node.role,
      raft_is_voting: flag(voters.some(({ id }) => id === node.nodeId)),
      raft_term: node.term,
      raft_current_term: node.term,
      raft_leader_id: node.leader ?? '',
      raft_commit_index: node.commitIndex,
      raft_applied_index: node.appliedIndex,
      raft_first_index: persistence.firstIndex,
      raft_last_index: node.lastIndex,
      raft_snapshot_index: persistence.snapshotIndex,
    },
    comparisonFields(context),
    ['raft_num_nodes', members.length],
    ['raft_num_voting_nodes', voters.length],
    members.map((member): [string, string] => [
      `raft_node${member.id}`,
      `host=${member.host},port=${member.port},role=${member.role},reachable=${flag(member.reachable)}`,
    ]),
  ];
}

function comparisonFields({ coordinator }: Services<'coordinator'>): SectionFields {
  const { rounds, differences } = coordinator.comparison;
  return [
    ['raft_digest_rounds', rounds],
    ['raft_differences', differences.length],
    differences.map(({ member, area, index, isOutvoted }, i): [string, string] => [
      `raft_difference${i}`,
      `node=${member},area=${area},index=${index},outvoted=${flag(isOutvoted)}`,
    ]),
  ];
}

function shardFields({ shards, coordinator }: Services<'coordinator' | 'shards'>): InfoFields {
  if (shards === null) return [];
  // The only shard in use may change its list without telling the other processes.
  const { isAlone, pinned } = coordinator.stateMachine.slots;
  return [
    ['raft_shard', shards.index],
    ['raft_num_shards', shards.count],
    [
      'raft_pinned_databases',
      (isAlone && shards.isServing ? pinned : shards.pinnedDatabases).join(),
    ],
  ];
}

function cluster(
  context: Services<'node' | 'settings' | 'shards'>,
  { mode }: Client<'node' | 'settings' | 'shards'>,
): InfoFields {
  return [['cluster_enabled', flag(redisMode(context, mode) === 'cluster')]];
}

function keyspace(context: Services<'keyspace'>): InfoFields {
  return context.keyspace.databases
    .filter((db) => db.shownSize > 0)
    .map((db) => [
      `db${db.index}`,
      `keys=${db.shownSize},expires=${shownExpiring(db)},avg_ttl=${db.averageTimeToLive()}` +
        (db.expiringHashes === null ? '' : `,subexpiry=${db.expiringHashes}`),
    ]);
}

function search({ extension }: Services<'extension'>): InfoFields {
  const indexes = extension?.indexes() ?? [];
  const countOf = (state: string) => indexes.filter((index) => index.state === state).length;
  return [
    ['search_number_of_indexes', indexes.length],
    ['search_building_indexes', countOf('building')],
    ['search_failed_indexes', countOf('failed')],
    ['search_used_memory_indexes', Math.round(sumOf(indexes, ({ bytes }) => bytes))],
    ['search_cursors', extension?.cursors ?? 0],
  ];
}

const infoSections: readonly InfoSection[] = [
  { name: 'server', title: 'Server', byDefault: true, fields: serverFields },
  { name: 'clients', title: 'Clients', byDefault: true, fields: clientFields },
  { name: 'memory', title: 'Memory', byDefault: true, fields: memoryFields },
  { name: 'persistence', title: 'Persistence', byDefault: true, fields: persistenceFields },
  { name: 'stats', title: 'Stats', byDefault: true, fields: statsFields },
  { name: 'replication', title: 'Replication', byDefault: true, fields: replicationFields },
  { name: 'raft', title: 'Raft', byDefault: true, fields: raft },
  { name: 'cpu', title: 'CPU', byDefault: true, fields: cpuFields },
  { name: 'modules', title: 'Modules', byDefault: true, fields: moduleFields },
  { name: 'commandstats', title: 'Commandstats', byDefault: false, fields: commandStatistics },
  { name: 'errorstats', title: 'Errorstats', byDefault: true, fields: errorStatistics },
  { name: 'latencystats', title: 'Latencystats', byDefault: false, fields: latencyStatistics },
  { name: 'search', title: 'Search', byDefault: false, fields: search },
  { name: 'cluster', title: 'Cluster', byDefault: true, fields: cluster },
  { name: 'keyspace', title: 'Keyspace', byDefault: true, fields: keyspace },
];

export const info: ServerCommand = {
  ...ordinary,
  name: 'info',
  syntax: '[section...]',
  history: [['7.0.0', 'Accepts several sections.']],
  arity: -1,
  flags: ['loading', 'stale'],
  categories: ['slow', 'dangerous'],
  since: '1.0.0',
  summary: 'Describes the server and its state.',
  tips: ['nondeterministic_output', 'request_policy:all_shards', 'response_policy:special'],
  run(client, args) {
    client.reply.verbatim('txt', infoText(client, sectionsNamed(args.slice(1))));
  },
};

export function sectionsNamed(names: readonly string[]): InfoSection[] {
  if (names.length === 0) return infoSections.filter(({ byDefault }) => byDefault);
  const asked = new NameSet(names.map((name) => name.toLowerCase()));
  const everything = asked.has('all') || asked.has('everything');
  const defaults = asked.has('default');
  return infoSections.filter(
    (section) => everything || asked.has(section.name) || (defaults && section.byDefault),
  );
}

export function infoText(client: Client, sections: readonly InfoSection[]): string {
  return sections
    .map(({ title, fields }) => sectionText(title, fields(client.context, client)))
    .join('\r\n');
}
