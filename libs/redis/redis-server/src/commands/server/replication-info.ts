import { seesKey } from '@kiwi/access-control';
import type { User } from '@kiwi/access-control';
import { describeLacking } from '@kiwi/commands';
import type { LeftOutKeys } from '@kiwi/commands';
import type { StoredFollowing } from '@kiwi/state-machine';
import { isLinkStalled, waitsForRoom } from '../../replication/stalled-link.ts';
import type { Client } from '../../session/client.ts';
import { actsAsReplica, followersOf, masterOf } from '../../session/replication-view.ts';
import type { Services } from '../../session/server-context.ts';
import type { ServerCommand } from '../../session/session-command.ts';
import { ordinary } from '../definitions.ts';
import { writeTexts } from '../reply-fields.ts';
import type { InfoFields, SectionFields } from '../reply-fields.ts';

/** INFO names this many of the keys that were left out. */
const shownKeysMax = 20;

/**
 * Returns the fields of INFO replication. In mode `proxy`, every node serves reads and writes, so
 * each reports itself as a master. While the cluster follows a Redis, its nodes are replicas of
 * that, and offsets are those of the Redis. Otherwise see `replicationOffset`.
 */
export function replicationFields(
  context: Services<
    'clock' | 'coordinator' | 'downstreamReplicas' | 'node' | 'settings' | 'shards'
  >,
  client: Client<'clock' | 'coordinator' | 'downstreamReplicas' | 'node' | 'settings' | 'shards'>,
): SectionFields {
  const { node, coordinator } = context;
  const followed = coordinator.stateMachine.followed.state;
  return [
    ['role', isReplica(client) ? 'slave' : 'master'],
    actsAsReplica(client) ? leaderFields(client, followed) : sourceFields(context, followed),
    faultFields(context, followed),
    leftOutFields(coordinator.stateMachine.followed.following.leftOut, client.access.user),
    replicaFields(client),
    ['master_failover_state', 'no-failover'],
    ['master_replid', followed?.replicationId || coordinator.stateMachine.effects.id || node.runId],
    ['master_repl_offset', followed?.offset ?? replicationOffset(context)],
    backlogFields(context),
  ];
}

/** The stream to Redis replicas. As in Redis, its first byte has the offset 1. */
function backlogFields({
  coordinator,
  downstreamReplicas,
  settings,
}: Services<'coordinator' | 'downstreamReplicas' | 'settings'>): InfoFields {
  const { isActive } = coordinator.stateMachine.effects;
  const { start, end } = downstreamReplicas.backlog;
  return [
    ['repl_backlog_active', Number(isActive)],
    ['repl_backlog_size', settings.replicationBacklogBytes],
    ['repl_backlog_first_byte_offset', isActive ? start + 1 : 0],
    ['repl_backlog_histlen', isActive ? end - start : 0],
  ];
}

/** The Redis that the cluster follows. */
function sourceFields(
  { coordinator }: Services<'coordinator'>,
  followed: StoredFollowing | null,
): InfoFields {
  if (followed === null) return [];
  const { host, port, heardMs, data, offset } = followed;
  const isLinked = followed.isLinked && coordinator.leader !== null;
  const silentS = Math.max(0, Math.floor((coordinator.clocks.now() - heardMs) / 1000));
  const isLoading = data === 'partial';
  return [
    ['master_host', host],
    ['master_port', port],
    ['master_link_status', isLinked ? 'up' : 'down'],
    ['master_last_io_seconds_ago', isLinked ? silentS : -1],
    ['master_sync_in_progress', isLoading ? 1 : 0],
    ...(isLoading ? [['kiwi_loaded_keys', offset] as const] : []),
    ['slave_read_repl_offset', isLoading ? 0 : offset],
    ['slave_repl_offset', isLoading ? 0 : offset],
    ...(isLinked
      ? []
      : [['master_link_down_since_seconds', heardMs === 0 ? -1 : silentS] as const]),
    ['slave_priority', 100],
    ['slave_read_only', 1],
    ['replica_announced', 1],
  ];
}

function faultFields(
  { coordinator }: Services<'coordinator'>,
  followed: StoredFollowing | null,
): SectionFields {
  const { fault = '', loss } = followed ?? {};
  const wait = followed !== null && coordinator.memory.refusal !== null ? waitsForRoom : undefined;
  const reason = fault === '' ? (loss?.reason ?? wait) : fault;
  return [
    reason === undefined ? [] : [['kiwi_master_link_fault', reason] as const],
    loss === undefined && !isLinkStalled(coordinator)
      ? []
      : [['kiwi_master_data_missing', 1] as const],
  ];
}

function leftOutFields(leftOut: LeftOutKeys, user: User): InfoFields {
  if (leftOut.size === 0) return [];
  const shown: string[] = [];
  for (const [db, key, what] of leftOut) {
    if (key !== null && !seesKey(user, db, key)) continue;
    const place = key === null || db === 0 ? '' : ` of database ${db}`;
    const text = describeLacking({ what, keys: key === null ? [] : [key] }) + place;
    if (shown.push(text) === shownKeysMax) break;
  }
  return [
    ['kiwi_left_out_keys', leftOut.size],
    ['kiwi_left_out', shown.join(', ')],
  ];
}

function leaderFields(
  client: Client<'clock' | 'coordinator' | 'node' | 'settings' | 'shards'>,
  followed: StoredFollowing | null,
): InfoFields {
  const { clock } = client.context;
  const leader = masterOf(client);
  const silentMs = clock.wallClock() - (leader?.contactMs ?? clock.wallClock());
  return [
    ['master_host', leader?.host ?? ''],
    ['master_port', leader?.port ?? 0],
    [
      'master_link_status',
      leader?.reachable === true && followed?.loss === undefined ? 'up' : 'down',
    ],
    ['master_last_io_seconds_ago', Math.floor(silentMs / 1000)],
    ['master_sync_in_progress', 0],
    ['slave_repl_offset', replicationOffset(client.context)],
    ['slave_read_only', 1],
  ];
}

function replicaFields(
  client: Client<'clock' | 'coordinator' | 'downstreamReplicas' | 'node' | 'settings' | 'shards'>,
): SectionFields {
  const replicas = replicasOf(client);
  return [
    ['connected_slaves', replicas.length],
    replicas.map(({ host, port, isOnline, offset, silentMs }, i): [string, string] => [
      `slave${i}`,
      `ip=${host},port=${port},state=${isOnline ? 'online' : 'wait_bgsave'},offset=${offset},lag=${Math.floor(silentMs / 1000)}`,
    ]),
  ];
}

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
  { node, coordinator }: Services<'coordinator' | 'node'>,
  index = node.appliedIndex,
): number {
  const { effects } = coordinator.stateMachine;
  return effects.isActive ? effects.offset - (node.appliedIndex - index) : index;
}

/** Whether the node has the role of a replica: of its leader, or of a followed Redis. */
export function isReplica(client: Client<'coordinator' | 'node'>): boolean {
  return actsAsReplica(client) || client.context.coordinator.stateMachine.followed.state !== null;
}

/** On the leader, the other members that are reachable. On every node, its Redis replicas. */
function replicasOf(
  client: Client<'clock' | 'coordinator' | 'downstreamReplicas' | 'node' | 'settings' | 'shards'>,
): readonly ReplicaView[] {
  const { context } = client;
  const { downstreamReplicas, clock } = context;
  return [
    ...followersOf(client).map(({ host, port, ackedIndex, contactMs }) => ({
      host,
      port,
      isOnline: true,
      offset: replicationOffset(context, ackedIndex ?? 0),
      silentMs: clock.wallClock() - (contactMs ?? 0),
    })),
    ...downstreamReplicas.all.map(({ host, port, isOnline, acknowledged }) => ({
      host,
      port,
      isOnline,
      offset: acknowledged?.offset ?? 0,
      silentMs: acknowledged === null ? 0 : clock.wallClock() - acknowledged.timeMs,
    })),
  ];
}

/**
 * Consistent with INFO replication: in mode `proxy`, every node serves reads and writes, so each
 * reports itself as a master. While the cluster follows a Redis, they are replicas of that.
 */
export const role: ServerCommand<
  'clock' | 'coordinator' | 'downstreamReplicas' | 'node' | 'settings' | 'shards'
> = {
  ...ordinary,
  name: 'role',
  arity: 1,
  flags: ['noscript', 'loading', 'stale', 'fast'],
  categories: ['admin', 'fast', 'dangerous'],
  since: '2.8.12',
  summary: 'Returns the role of this node and the addresses of the others.',
  run(client) {
    const { reply, context } = client;
    const { coordinator } = context;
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
      const leader = masterOf(client);
      const state = leader?.reachable === true ? 'connected' : 'connect';
      return writeReplica(leader ?? { host: '', port: 0 }, state, replicationOffset(context));
    }
    const followed = coordinator.stateMachine.followed.state;
    if (followed !== null) {
      const { data, isLinked, offset } = followed;
      const isLoading = data === 'partial';
      const state = isLinked ? 'connected' : isLoading ? 'sync' : 'connect';
      return writeReplica(followed, state, isLoading || data === 'none' ? -1 : offset);
    }
    const replicas = replicasOf(client).filter(({ isOnline }) => isOnline);
    reply.array(3);
    reply.bulk('master');
    reply.integer(replicationOffset(context));
    reply.array(replicas.length);
    for (const { host, port, offset } of replicas) {
      writeTexts(reply, [host, String(port), String(offset)]);
    }
  },
};
