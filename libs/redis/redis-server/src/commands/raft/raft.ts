import { CommandError } from '@kiwi/commands';
import type { CommandFlag } from '@kiwi/commands';
import type { ReplyEncoder } from '@kiwi/resp-protocol';
import type { ClusterControl } from '../../node-view.ts';
import type { Client } from '../../session/client.ts';
import type { ServerCommand } from '../../session/session-command.ts';
import { administrative, container, helpCommand } from '../definitions.ts';

const flags: readonly CommandFlag[] = ['admin', 'noscript', 'stale'];

/**
 * What the RAFT commands have in common. They wait for consensus, so later commands of the
 * connection must wait.
 */
const raftCommand = {
  ...administrative,
  group: 'cluster',
  flags,
  since: '7.0.0',
  barrier: true,
} as const;

const nodeIdMax = 0xffff_ffff;

/** @throws CommandError unless the text is a node id. */
function parseNodeId(text: string): number {
  const id = /^\d{1,10}$/.test(text) ? Number(text) : 0;
  if (id < 1 || id > nodeIdMax) {
    throw new CommandError(`ERR invalid node id '${text}', expected 1 to ${nodeIdMax}`);
  }
  return id;
}

/** Replies when the cluster has completed or rejected the request. */
export function answerFromCluster<T>(
  client: Client<'node'>,
  ask: (cluster: ClusterControl) => Promise<T>,
  write: (reply: ReplyEncoder, answer: T) => void = (reply) => reply.ok(),
): void {
  const asked = ask(client.context.node.cluster);
  client.replyLater(
    asked.then(
      (answer) => (reply) => write(reply, answer),
      (error: unknown) => (reply) => reply.error(errorLine(error)),
    ),
  );
}

/**
 * Error codes that clients know: CLUSTERDOWN when nothing was done, INDETERMINATE when that is
 * unknown.
 */
const codes: Readonly<Record<string, string>> = {
  no_leader: 'CLUSTERDOWN',
  change_in_progress: 'TRYAGAIN',
  indeterminate: 'INDETERMINATE',
};

function errorLine(error: unknown): string {
  const { reason, message } = error as { reason?: unknown; message?: unknown };
  const code = (typeof reason === 'string' ? codes[reason] : undefined) ?? 'ERR';
  return `${code} ${String(message).replaceAll(/[\r\n]+/g, ' ')}`;
}

const init: ServerCommand<'node'> = {
  ...raftCommand,
  name: 'raft.cluster|init',
  arity: 2,
  summary: 'Makes this node, which must be new, the first member of a new cluster.',
  run: (client) => answerFromCluster(client, (cluster) => cluster.initialize()),
};

const joinCluster: ServerCommand<'node'> = {
  ...raftCommand,
  name: 'raft.cluster|join',
  arity: -3,
  syntax: 'address...',
  summary: 'Joins this node, which must be new, to the cluster of the first address that responds.',
  complexity: 'O(N) where N is the number of addresses',
  run: (client, args) => answerFromCluster(client, (cluster) => cluster.join(args.slice(2))),
};

const clusterHelp = helpCommand(
  { name: 'raft.cluster', group: 'cluster' },
  {
    INIT: 'Make this node, which must be new, the first member of a new cluster.',
    'JOIN <host:port> [<host:port> ...]':
      'Join this node, which must be new, to the cluster of the first address that responds.',
  },
);

export const raftCluster: ServerCommand<'node'> = container({
  ...raftCommand,
  complexity: 'Depends on subcommand.',
  name: 'raft.cluster',
  summary: 'Commands that bring a new node into a cluster.',
  subcommands: [init, joinCluster, clusterHelp],
});

const add: ServerCommand<'node'> = {
  ...raftCommand,
  name: 'raft.node|add',
  arity: 4,
  syntax: 'id:integer address',
  summary:
    'Adds the node at host:port. Id 0 means the id that the node was started with. Returns its id and address.',
  run(client, args) {
    const [idText, address] = args.slice(2) as [string, string];
    const id = idText === '0' ? null : parseNodeId(idText);
    answerFromCluster(
      client,
      (cluster) => cluster.addNode(id, address),
      (reply, added) => {
        reply.array(2);
        reply.integer(added.nodeId);
        reply.bulk(added.address);
      },
    );
  },
};

const remove: ServerCommand<'node'> = {
  ...raftCommand,
  name: 'raft.node|remove',
  arity: 3,
  syntax: 'id:integer',
  summary: 'Removes a node. A leader first hands over leadership.',
  run(client, args) {
    const id = parseNodeId(args[2] as string);
    answerFromCluster(client, (cluster) => cluster.removeNode(id));
  },
};

const nodeHelp = helpCommand(
  { name: 'raft.node', group: 'cluster' },
  {
    'ADD <id> <host:port>':
      'Add the node at this address. Id 0 means the id that the node was started with.',
    'REMOVE <id>': 'Remove a node. A leader first hands over leadership.',
  },
);

export const raftNode: ServerCommand<'node'> = container({
  ...raftCommand,
  complexity: 'Depends on subcommand.',
  name: 'raft.node',
  summary: 'Commands that change the members of the cluster.',
  subcommands: [add, remove, nodeHelp],
});

export const raftTransferLeader: ServerCommand<'node'> = {
  ...raftCommand,
  name: 'raft.transfer_leader',
  arity: -1,
  syntax: '[id:integer]',
  summary: 'Moves leadership to a node, or to the most up-to-date voter.',
  run(client, args) {
    if (args.length > 2) return client.reply.error('ERR syntax error');
    const target = args[1] === undefined ? null : parseNodeId(args[1]);
    answerFromCluster(client, (cluster) => cluster.transferLeader(target));
  },
};
