import { listedMembers } from '../../node-view.ts';
import type { MemberView } from '../../node-view.ts';
import { asReplica } from '../../sentinel/sentinel-master.ts';
import type { Client } from '../../session/client.ts';
import { reachableBy } from '../../session/cluster-view.ts';
import type { ServerCommand } from '../../session/session-command.ts';
import { clusterNodeId } from '../cluster/topology.ts';
import { container, helpCommand, ordinary } from '../definitions.ts';
import { writeTexts } from '../reply-fields.ts';
import type { InfoFields } from '../reply-fields.ts';
import { replicationOffset } from '../server/replication-info.ts';

type Uses = 'clock' | 'coordinator' | 'node' | 'sentinelMaster' | 'settings';

/** The members that vote, and how many of them make a majority. */
function votersOf({ context }: Client<'node'>): { voters: MemberView[]; majority: number } {
  const voters = context.node.members.filter(({ role }) => role === 'voter');
  return { voters, majority: Math.floor(voters.length / 2) + 1 };
}

/** The leader as the master with this name. */
function masterFields(
  client: Client<'clock' | 'node' | 'settings'>,
  leader: MemberView,
  name: string,
): InfoFields {
  const { node } = client.context;
  const others = listedMembers(node).length - 1;
  return [
    ...instanceFields(client, leader, name, 'master'),
    ...roleFields(client, leader, 'master'),
    ['config-epoch', node.term],
    ['num-slaves', others],
    ['num-other-sentinels', others],
    ['quorum', votersOf(client).majority],
    ['failover-timeout', node.raftParameters['election-timeout-max-ms'] ?? 0],
    ['parallel-syncs', others],
  ];
}

/** Another member as a replica of the leader, which is undefined if there is none. */
function replicaFields(
  client: Client<'clock' | 'coordinator' | 'node' | 'settings'>,
  member: MemberView,
  leader: MemberView | undefined,
): InfoFields {
  const replica = asReplica(member, listedMembers(client.context.node));
  const { host, port } = reachableBy(client, replica);
  const master = leader && reachableBy(client, leader);
  const isLinked = master !== undefined && member.reachable;
  return [
    ...instanceFields(client, replica, `${host}:${port}`, 'slave'),
    ...roleFields(client, member, 'slave'),
    ['master-link-down-time', isLinked ? 0 : sinceChange(client, member)],
    ['master-link-status', isLinked ? 'ok' : 'err'],
    ['master-host', master?.host ?? '?'],
    ['master-port', master?.port ?? 0],
    ['slave-priority', 100],
    ['slave-repl-offset', replicationOffset(client.context, member.ackedIndex ?? undefined)],
    ['replica-announced', 1],
  ];
}

/** Another member as a Sentinel, which each of them is to clients. */
function sentinelFields(
  client: Client<'clock' | 'node' | 'settings'>,
  member: MemberView,
): InfoFields {
  return [
    ...instanceFields(client, member, clusterNodeId(member.id), 'sentinel'),
    ['last-hello-message', silence(client, member)],
    ['voted-leader', '?'],
    ['voted-leader-epoch', 0],
  ];
}

function writeFields({ reply }: Client<never>, fields: InfoFields): void {
  reply.map(fields.length);
  for (const [name, value] of fields) {
    reply.bulk(name);
    reply.bulk(String(value));
  }
}

/** The fields that all kinds of instances begin with. */
function instanceFields(
  client: Client<'clock' | 'node' | 'settings'>,
  member: MemberView,
  name: string,
  kind: 'master' | 'slave' | 'sentinel',
): InfoFields {
  const { host, port } = reachableBy(client, member);
  const silentMs = silence(client, member);
  const { reachable } = member;
  return [
    ['name', name],
    ['ip', host],
    ['port', port],
    ['runid', clusterNodeId(member.id)],
    ['flags', reachable ? kind : `s_down,${kind},disconnected`],
    ['link-pending-commands', 0],
    ['link-refcount', 1],
    ['last-ping-sent', reachable ? 0 : silentMs],
    ['last-ok-ping-reply', silentMs],
    ['last-ping-reply', silentMs],
    ...(reachable ? [] : [['s-down-time', sinceChange(client, member)] as const]),
    ['down-after-milliseconds', client.context.node.raftParameters['election-timeout-min-ms'] ?? 0],
  ];
}

function roleFields(
  client: Client<'clock'>,
  member: MemberView,
  role: 'master' | 'slave',
): InfoFields {
  return [
    ['info-refresh', silence(client, member)],
    ['role-reported', role],
    ['role-reported-time', sinceChange(client, member)],
  ];
}

/** Milliseconds since this node last heard from the member. */
function silence({ context }: Client<'clock'>, { contactMs }: MemberView): number {
  return contactMs === null ? 0 : Math.max(0, Math.round(context.clock.wallClock() - contactMs));
}

/** Milliseconds since the member became reachable or unreachable. */
function sinceChange({ context }: Client<'clock'>, { reachableSinceMs }: MemberView): number {
  const now = context.clock.wallClock();
  return Math.max(0, Math.round(now - (reachableSinceMs ?? now)));
}

/**
 * What the subcommands of SENTINEL have in common. In Redis they are for administrators. Here they
 * say no more than CLUSTER SLOTS, and the users of applications need them.
 */
const sentinelCommand = {
  ...ordinary,
  group: 'sentinel',
  flags: ['loading', 'stale'],
  since: '2.8.4',
  arity: 2,
} as const;

/** A subcommand about the master with the given name. */
function masterCommand(
  info: Pick<ServerCommand<Uses>, 'name' | 'summary'> & Partial<ServerCommand<Uses>>,
  run: (client: Client<Uses>, name: string) => void,
): ServerCommand<Uses> {
  return {
    ...sentinelCommand,
    syntax: 'master-name:string',
    arity: 3,
    ...info,
    run(client, args) {
      const name = args[2] as string;
      if (client.context.sentinelMaster.isCalled(name)) run(client, name);
      else client.reply.error('ERR No such master with that name');
    },
  };
}

const quorumFound = 'Quorum and failover authorization can be reached';
const quorumMissed =
  'Not enough available Sentinels to reach the specified quorum for this master. ' +
  'Not enough available Sentinels to reach the majority and authorize a failover';

const leaderOf = ({ context: { node } }: Client<'node'>) =>
  node.members.find(({ id }) => id === node.leader);

const getMasterAddress = masterCommand(
  {
    name: 'sentinel|get-master-addr-by-name',
    summary: 'Returns the address of the leader. Null without a leader.',
  },
  (client) => {
    const leader = leaderOf(client);
    if (leader === undefined) return client.reply.nullArray();
    const { host, port } = reachableBy(client, leader);
    writeTexts(client.reply, [host, String(port)]);
  },
);

const master = masterCommand(
  { name: 'sentinel|master', summary: 'Describes the leader.' },
  (client, name) => {
    const leader = leaderOf(client);
    if (leader === undefined) client.reply.error('CLUSTERDOWN No leader is known at present');
    else writeFields(client, masterFields(client, leader, name));
  },
);

/** Clients that look for their name in this list do not say it, so it comes from the settings. */
const masters: ServerCommand<'clock' | 'node' | 'settings'> = {
  ...sentinelCommand,
  name: 'sentinel|masters',
  summary: 'Describes the leader, as the only master. Empty without a leader.',
  complexity: 'O(N) where N is the number of masters',
  run(client) {
    const leader = leaderOf(client);
    client.reply.array(leader === undefined ? 0 : 1);
    if (leader === undefined) return;
    writeFields(client, masterFields(client, leader, client.context.settings.sentinelName));
  },
};

function replicasCommand(
  info: Pick<ServerCommand<Uses>, 'name' | 'since' | 'deprecated'>,
): ServerCommand<Uses> {
  const summary = 'Describes the members that follow the leader.';
  const complexity = 'O(N) where N is the number of replicas';
  return masterCommand({ ...info, summary, complexity }, (client) => {
    const leader = leaderOf(client);
    const followers = listedMembers(client.context.node).filter(({ id }) => id !== leader?.id);
    client.reply.array(followers.length);
    for (const follower of followers) {
      writeFields(client, replicaFields(client, follower, leader));
    }
  });
}

const sentinels = masterCommand(
  {
    name: 'sentinel|sentinels',
    summary: 'Describes the other members, each of which answers SENTINEL.',
    complexity: 'O(N) where N is the number of Sentinels',
  },
  (client) => {
    const { node } = client.context;
    const others = listedMembers(node).filter(({ id }) => id !== node.nodeId);
    client.reply.array(others.length);
    for (const other of others) writeFields(client, sentinelFields(client, other));
  },
);

const checkQuorum = masterCommand(
  { name: 'sentinel|ckquorum', summary: 'Returns whether this node reaches a majority.' },
  (client) => {
    const { voters, majority } = votersOf(client);
    const usable = voters.filter(({ reachable }) => reachable).length;
    if (usable >= majority) client.reply.simple(`OK ${usable} usable Sentinels. ${quorumFound}`);
    else client.reply.error(`NOQUORUM ${usable} usable Sentinels. ${quorumMissed}`);
  },
);

const myId: ServerCommand<'node'> = {
  ...sentinelCommand,
  name: 'sentinel|myid',
  since: '6.2.0',
  summary: 'Returns the id of this node, which is that of CLUSTER MYID.',
  run: (client) => client.reply.bulk(clusterNodeId(client.context.node.nodeId)),
};

const help = helpCommand(
  { name: 'sentinel', group: 'sentinel', since: '6.2.0' },
  {
    'CKQUORUM <master-name>': 'Return whether this node reaches a majority of the members.',
    'GET-MASTER-ADDR-BY-NAME <master-name>': 'Return the address of the leader. Any name will do.',
    'MASTER <master-name>': 'Describe the leader.',
    MASTERS: 'Describe the leader, under the name in server.sentinel_name.',
    MYID: 'Return the id of this node.',
    'REPLICAS <master-name>': 'Describe the members that follow the leader.',
    'SENTINELS <master-name>': 'Describe the other members.',
  },
);

/**
 * Every member answers as a Redis Sentinel would, so that applications that are set up for Sentinel
 * find the leader.
 */
export const sentinel: ServerCommand<Uses> = container({
  ...sentinelCommand,
  name: 'sentinel',
  arity: -2,
  complexity: 'Depends on subcommand.',
  summary: 'Commands for Sentinel clients.',
  subcommands: [
    checkQuorum,
    getMasterAddress,
    help,
    master,
    masters,
    myId,
    replicasCommand({ name: 'sentinel|replicas', since: '5.0.0' }),
    sentinels,
    replicasCommand({
      name: 'sentinel|slaves',
      since: '2.8.0',
      deprecated: { since: '5.0.0', replacedBy: 'SENTINEL REPLICAS' },
    }),
  ],
});
