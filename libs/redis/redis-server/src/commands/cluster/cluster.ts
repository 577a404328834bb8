import { seesKey } from '@kiwi/access-control';
import { keySlot } from '@kiwi/keyspace';
import { machineOf } from '@kiwi/sharding';
import type { MemberView } from '../../node-view.ts';
import type { Client } from '../../session/client.ts';
import { groupsOf, ownIdOf, processId } from '../../session/cluster-view.ts';
import type { ServerCommand, SessionCommand } from '../../session/session-command.ts';
import { container, helpCommand, ordinary } from '../definitions.ts';
import { writeMap, writeTexts } from '../reply-fields.ts';
import { clusterDisabled, discovering } from './discovery.ts';
import { clusterSlotStats } from './slot-stats.ts';
import {
  clusterNodeId,
  clusterShardId,
  infoText,
  invalidSlot,
  nodeLine,
  nodesText,
  parseSlot,
  writeShards,
  writeSlots,
} from './topology.ts';

/** What the subcommands of CLUSTER have in common. */
const clusterCommand = {
  ...ordinary,
  group: 'cluster',
  flags: ['stale'],
  since: '3.0.0',
  arity: 2,
} as const;

/** What its administrative subcommands have in common. */
const clusterAdminCommand = {
  ...clusterCommand,
  flags: ['admin', 'stale'],
  categories: ['admin', 'slow', 'dangerous'],
} as const;

const nondeterministic = ['nondeterministic_output'];

function replicasCommand(
  info: Pick<ServerCommand<'node' | 'settings' | 'shards'>, 'name' | 'since' | 'deprecated'>,
): ServerCommand<'node' | 'settings' | 'shards'> {
  return {
    ...clusterAdminCommand,
    ...info,
    syntax: 'node-id',
    arity: 3,
    summary: 'Describes the followers of the leader, one per line.',
    complexity: 'O(N) where N is the number of replicas',
    tips: nondeterministic,
    run(client, args) {
      const member = findMember(client, args[2] as string);
      if (member === undefined) return client.reply.error(`ERR Unknown node ${args[2]}`);
      const group = groupsOf(client).find(({ leader }) => leader === member.id);
      if (group === undefined) return client.reply.error('ERR The specified node is not a master');
      const followers = group.members.filter(({ id }) => id !== member.id);
      client.reply.array(followers.length);
      for (const follower of followers)
        client.reply.bulk(nodeLine(client.context, group, follower));
    },
  };
}

const clusterReplicas = replicasCommand({ name: 'cluster|replicas', since: '5.0.0' });
const clusterSlaves = replicasCommand({
  name: 'cluster|slaves',
  since: '3.0.0',
  deprecated: { since: '5.0.0', replacedBy: 'CLUSTER REPLICAS' },
});

/** Members do not vote on each other's failure. Raft's election time-outs decide. */
const clusterCountFailureReports: ServerCommand<'node' | 'settings' | 'shards'> = {
  ...clusterAdminCommand,
  name: 'cluster|count-failure-reports',
  syntax: 'node-id',
  arity: 3,
  summary: 'Returns 1 if this node receives no messages from a member, otherwise 0.',
  tips: nondeterministic,
  run(client, args) {
    const member = findMember(client, args[2] as string);
    if (member === undefined) client.reply.error(`ERR Unknown node ${args[2]}`);
    else client.reply.integer(member.reachable ? 0 : 1);
  },
};

const clusterLinks: ServerCommand<'node' | 'shards'> = {
  ...clusterCommand,
  name: 'cluster|links',
  since: '7.0.0',
  summary: 'Describes the open connections to other members.',
  complexity: 'O(N) for N nodes.',
  tips: nondeterministic,
  run(client) {
    const { reply, context } = client;
    const { node, shards } = context;
    const links = node.members.filter(({ id, reachable }) => id !== node.nodeId && reachable);
    reply.array(links.length);
    for (const { id, reachableSinceMs, unsentBytes } of links) {
      writeMap(reply, {
        direction: 'to',
        node: clusterNodeId(shards === null ? id : processId(shards.index, machineOf(+id))),
        'create-time': Math.round(reachableSinceMs ?? 0),
        events: unsentBytes > 0 ? 'rw' : 'r',
        'send-buffer-allocated': unsentBytes,
        'send-buffer-used': unsentBytes,
      });
    }
  },
};

function findMember(
  client: Client<'node' | 'settings' | 'shards'>,
  clusterId: string,
): MemberView | undefined {
  const wanted = clusterId.toLowerCase();
  return groupsOf(client)
    .flatMap(({ members }) => members)
    .find(({ id }) => clusterNodeId(id) === wanted);
}

const clusterKeySlot: ServerCommand<never> = {
  ...clusterCommand,
  name: 'cluster|keyslot',
  syntax: 'key:string',
  arity: 3,
  summary: 'Returns the hash slot of a key.',
  complexity: 'O(N) for a key of N bytes.',
  run: (client, args) => client.reply.integer(keySlot(args[2] as string)),
};

/**
 * Sees earlier writes of its connection. Like all subcommands of CLUSTER, it reports this node's
 * state.
 */
const clusterCountKeysInSlot: ServerCommand<'keyspace'> = {
  ...clusterCommand,
  name: 'cluster|countkeysinslot',
  syntax: 'slot:integer',
  arity: 3,
  summary: 'Counts the keys of a hash slot in database 0.',
  barrier: true,
  run(client, args) {
    const slot = parseSlot(args[2] as string);
    if (slot === null) client.reply.error(invalidSlot);
    else client.reply.integer(databaseOf(client, slot)?.countInSlot(slot) ?? 0);
  },
};

const clusterGetKeysInSlot: ServerCommand<'keyspace'> = {
  ...clusterCommand,
  name: 'cluster|getkeysinslot',
  syntax: 'slot:integer count:integer',
  arity: 4,
  summary: 'Returns up to the given number of keys of a hash slot in database 0.',
  complexity: 'O(N) for N returned keys.',
  tips: ['nondeterministic_output'],
  barrier: true,
  run(client, args) {
    const { reply } = client;
    const slot = parseSlot(args[2] as string);
    const count = /^\d{1,15}$/.test(args[3] as string) ? Number(args[3]) : null;
    if (slot === null || count === null) return reply.error('ERR Invalid slot or number of keys');
    const keys: string[] = [];
    for (const key of databaseOf(client, slot)?.keysOfSlot(slot) ?? []) {
      if (keys.length >= count) break;
      if (seesKey(client.access.user, 0, key)) keys.push(key);
    }
    writeTexts(reply, keys);
  },
};

/** Database 0; undefined while the keys of the slot there belong to another shard. */
function databaseOf({ context }: Client<'keyspace'>, slot: number) {
  const [database] = context.keyspace.databases;
  return database?.shownSlots?.(slot) === false ? undefined : database;
}

const perNode = 'O(N) for N nodes.';

/**
 * A standalone node refuses CLUSTER NODES as Redis does. On any other answer, client libraries
 * assume a cluster and stop using databases and commands across slots. CLUSTER INFO and SLOTS
 * answer by default, so that cluster clients can still use such a node.
 */
function listNodes(client: Client<'node' | 'settings' | 'shards'>): void {
  const { node, shards } = client.context;
  if (node.clustered || shards !== null) client.reply.verbatim('txt', nodesText(client));
  else client.reply.error(clusterDisabled);
}

const info: ServerCommand<'node' | 'settings' | 'shards'> = {
  ...clusterCommand,
  name: 'cluster|info',
  summary: 'Returns whether there is a leader, and the size and term of the cluster.',
  tips: nondeterministic,
  run: (client) => client.reply.verbatim('txt', infoText(client)),
};

const myId: ServerCommand<'node' | 'shards'> = {
  ...clusterCommand,
  name: 'cluster|myid',
  summary: 'Returns the id of this node for cluster clients.',
  run: (client) => client.reply.bulk(clusterNodeId(ownIdOf(client.context))),
};

const myShardId: ServerCommand<'shards'> = {
  ...clusterCommand,
  name: 'cluster|myshardid',
  since: '7.2.0',
  summary: 'Returns the id of the shard of this node.',
  tips: nondeterministic,
  run: (client) => client.reply.bulk(clusterShardId(client.context.shards?.index ?? 0)),
};

const nodes: ServerCommand<'node' | 'settings' | 'shards'> = {
  ...clusterCommand,
  name: 'cluster|nodes',
  summary: 'Describes the members, one per line.',
  complexity: perNode,
  tips: nondeterministic,
  run: listNodes,
};

const shards: ServerCommand<'node' | 'settings' | 'shards'> = {
  ...clusterCommand,
  name: 'cluster|shards',
  flags: ['loading', 'stale'],
  since: '7.0.0',
  summary: 'Describes the shards and their members.',
  complexity: perNode,
  tips: nondeterministic,
  run: writeShards,
};

const slots: ServerCommand<'node' | 'settings' | 'shards'> = {
  ...clusterCommand,
  name: 'cluster|slots',
  flags: ['loading', 'stale'],
  history: [
    ['4.0.0', 'Shows the ids of nodes.'],
    ['7.0.0', 'Shows more about the network of nodes.'],
  ],
  deprecated: { since: '7.0.0', replacedBy: 'CLUSTER SHARDS' },
  summary: 'Returns the nodes that serve the slots, the leader first.',
  complexity: perNode,
  tips: nondeterministic,
  run: writeSlots,
};

const forward: SessionCommand = {
  ...clusterCommand,
  name: 'cluster|forward',
  since: '7.2.0',
  summary: 'Serves all shards on this connection instead of answering MOVED.',
  run({ context, attributes, reply }) {
    if (context.shards === null) return reply.error('ERR This cluster has only one shard');
    attributes.coversAllShards = true;
    reply.ok();
  },
};

const help = helpCommand(
  { name: 'cluster', group: 'cluster' },
  {
    'COUNT-FAILURE-REPORTS <node-id>':
      'Return 1 if this node receives no messages from the member, otherwise 0.',
    'COUNTKEYSINSLOT <slot>': 'Count the keys of the slot.',
    FORWARD: 'Serve all shards on this connection instead of answering MOVED.',
    'GETKEYSINSLOT <slot> <count>': 'Return keys of the slot.',
    INFO: 'Return whether there is a leader, and the size and term of the cluster.',
    'KEYSLOT <key>': 'Return the slot of the key.',
    LINKS: 'Describe the connections to the other members.',
    MYID: 'Return the id of this node.',
    MYSHARDID: 'Return the id of the shard of this node.',
    NODES: 'Describe the members.',
    'REPLICAS <node-id>': 'Describe the followers of the leader.',
    'SLOT-STATS SLOTSRANGE <first> <last> | ORDERBY <metric> [LIMIT <count>] [ASC|DESC]':
      'Return the keys, memory and load of the slots of this shard.',
    SLOTS: 'Return the nodes that serve the slots, the leader first.',
    SHARDS: 'Describe the shards.',
  },
);

/** Raft's view of the cluster answers the queries of cluster clients. */
export const cluster: SessionCommand = container({
  name: 'cluster',
  group: 'cluster',
  since: '3.0.0',
  summary: 'Commands for cluster clients.',
  subcommands: [
    clusterCountKeysInSlot,
    clusterGetKeysInSlot,
    clusterKeySlot,
    forward,
    help,
    ...[clusterCountFailureReports, clusterLinks, clusterReplicas, clusterSlaves].map(discovering),
    ...[info, myId, myShardId, nodes, shards, slots].map(discovering),
    clusterSlotStats,
  ],
});
