import type { Client } from '../../session/client.ts';
import { ownIdOf } from '../../session/cluster-view.ts';
import type { ServerCommand, SessionCommand } from '../../session/session-command.ts';
import { container, helpCommand } from '../definitions.ts';
import { clusterCommand } from './cluster-command.ts';
import {
  clusterCountFailureReports,
  clusterLinks,
  clusterReplicas,
  clusterSlaves,
} from './cluster-members.ts';
import { clusterCountKeysInSlot, clusterGetKeysInSlot, clusterKeySlot } from './cluster-slots.ts';
import {
  clusterNodeId,
  clusterShardId,
  infoText,
  nodesText,
  writeGroups,
  writeShard,
  writeSlots,
} from './topology.ts';

const perNode = 'O(N) where N is the total number of Cluster nodes';
const nondeterministic = ['nondeterministic_output'];

/**
 * A standalone node refuses CLUSTER NODES as Redis does. On any other answer, client libraries
 * assume a cluster and stop using databases and commands across slots. CLUSTER INFO and SLOTS
 * answer, so that cluster clients can still use such a node.
 */
function listNodes(client: Client): void {
  const { node, shards } = client.context;
  if (node.clustered || shards !== null) client.reply.verbatim('txt', nodesText(client));
  else client.reply.error('ERR This instance has cluster support disabled');
}

const info: ServerCommand = {
  ...clusterCommand,
  name: 'cluster|info',
  summary: 'Returns whether there is a leader, and the size and term of the cluster.',
  tips: nondeterministic,
  run: (client) => client.reply.verbatim('txt', infoText(client)),
};

const myId: ServerCommand = {
  ...clusterCommand,
  name: 'cluster|myid',
  summary: 'Returns the id of this node for cluster clients.',
  run: (client) => client.reply.bulk(clusterNodeId(ownIdOf(client.context))),
};

const myShardId: ServerCommand = {
  ...clusterCommand,
  name: 'cluster|myshardid',
  since: '7.2.0',
  summary: 'Returns the id of the shard of this node.',
  tips: nondeterministic,
  run: (client) => client.reply.bulk(clusterShardId(client.context.shards?.index ?? 0)),
};

const nodes: ServerCommand = {
  ...clusterCommand,
  name: 'cluster|nodes',
  summary: 'Describes the members, one per line.',
  complexity: perNode,
  tips: nondeterministic,
  run: listNodes,
};

const shards: ServerCommand = {
  ...clusterCommand,
  name: 'cluster|shards',
  flags: ['loading', 'stale'],
  since: '7.0.0',
  summary: 'Describes the shards and their members.',
  complexity: perNode,
  tips: nondeterministic,
  run: (client) => writeGroups(client, writeShard),
};

const slots: ServerCommand = {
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
  run: (client) => writeGroups(client, writeSlots),
};

const forward: SessionCommand = {
  ...clusterCommand,
  name: 'cluster|forward',
  since: '7.2.0',
  summary: 'Serves all shards on this connection instead of answering MOVED.',
  run({ router, reply }) {
    if (router === null) return reply.error('ERR This cluster has only one shard');
    router.forwardsAll = true;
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
    clusterCountFailureReports,
    clusterCountKeysInSlot,
    clusterGetKeysInSlot,
    clusterKeySlot,
    clusterLinks,
    clusterReplicas,
    clusterSlaves,
    forward,
    help,
    info,
    myId,
    myShardId,
    nodes,
    shards,
    slots,
  ],
});
