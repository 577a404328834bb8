import type { Client } from '../../session/client.ts';
import type { ServerContext } from '../../session/server-context.ts';
import type { ServerCommand } from '../../session/session-command.ts';
import { ordinary } from '../definitions.ts';
import { writeTexts } from '../reply-fields.ts';
import { redisMode } from './server-info.ts';

/** Another server that receives the changes of this one. */
interface ReplicaView {
  readonly host: string;
  readonly port: number;
  /** Whether it has all data and only receives changes. */
  readonly isOnline: boolean;
  readonly offset: number;
  readonly silentMs: number;
}

/**
 * This node's position in the stream to Redis replicas, which the offset of an up-to-date replica
 * equals. Without a stream, the index in the log.
 *
 * @param index the last log entry of another member; it is as many bytes behind as it lacks entries
 */
export function replicationOffset(
  { node, coordinator }: ServerContext,
  index = node.appliedIndex,
): number {
  const { effects } = coordinator.stateMachine;
  return effects.isActive ? effects.offset - (node.appliedIndex - index) : index;
}

/**
 * Whether this node is a replica of the leader to this client. On the replica port even the leader
 * is one, so that its readers need not move after a failover.
 */
export function actsAsReplica({ context, portKind, mode }: Client): boolean {
  if (portKind === 'replica') return true;
  return redisMode(context, mode) === 'cluster' && !context.coordinator.isLeader;
}

/** On the leader, the other members that are reachable. On every node, its Redis replicas. */
export function replicasOf(context: ServerContext): readonly ReplicaView[] {
  const { node, coordinator, downstreamReplicas, clock } = context;
  const members = coordinator.isLeader
    ? node.members.filter(({ id, reachable }) => id !== node.nodeId && reachable)
    : [];
  return [
    ...members.map(({ host, port, ackedIndex, contactMs }) => ({
      ...{ host, port, isOnline: true, offset: replicationOffset(context, ackedIndex ?? 0) },
      silentMs: clock.wallClock() - (contactMs ?? 0),
    })),
    ...downstreamReplicas.all.map(({ host, port, isOnline, acknowledged }) => ({
      ...{ host, port, isOnline, offset: acknowledged?.offset ?? 0 },
      silentMs: acknowledged === null ? 0 : clock.wallClock() - acknowledged.timeMs,
    })),
  ];
}

/**
 * Consistent with INFO replication: in mode `proxy`, every node serves reads and writes, so each
 * reports itself as a master. While the cluster follows a Redis, they are replicas of that.
 */
export const role: ServerCommand = {
  ...ordinary,
  name: 'role',
  arity: 1,
  flags: ['noscript', 'loading', 'stale', 'fast'],
  categories: ['admin', 'fast', 'dangerous'],
  since: '2.8.12',
  summary: 'Returns the role of this node and the addresses of the others.',
  run(client) {
    const { reply, context } = client;
    const { node, coordinator } = context;
    const leader = node.members.find(({ id }) => id === node.leader);
    const writeReplica = (
      master: { host: string; port: number },
      state: string,
      offset: number,
    ) => {
      reply.array(5);
      reply.bulk('slave');
      reply.bulk(master.host);
      reply.integer(master.port);
      reply.bulk(state);
      reply.integer(offset);
    };
    if (actsAsReplica(client)) {
      const state = leader === undefined ? 'connect' : 'connected';
      return writeReplica(leader ?? { host: '', port: 0 }, state, node.appliedIndex);
    }
    const followed = coordinator.stateMachine.followed.state;
    if (followed !== null) {
      const { data, isLinked, offset } = followed;
      const isLoading = data === 'partial';
      const state = isLinked ? 'connected' : isLoading ? 'sync' : 'connect';
      return writeReplica(followed, state, isLoading || data === 'none' ? -1 : offset);
    }
    const replicas = replicasOf(context).filter(({ isOnline }) => isOnline);
    reply.array(3);
    reply.bulk('master');
    reply.integer(replicationOffset(context));
    reply.array(replicas.length);
    for (const { host, port, offset } of replicas) {
      writeTexts(reply, [host, String(port), String(offset)]);
    }
  },
};
