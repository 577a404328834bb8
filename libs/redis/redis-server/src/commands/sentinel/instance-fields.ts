import type { MemberView } from '../../node-view.ts';
import { asReplica } from '../../sentinel/sentinel-master.ts';
import type { Client } from '../../session/client.ts';
import { reachableBy } from '../../session/cluster-view.ts';
import { clusterNodeId } from '../cluster/topology.ts';
import type { InfoFields } from '../reply-fields.ts';
import { replicationOffset } from '../server/replicas.ts';

/** The members that vote, and how many of them make a majority. */
export function votersOf({ context }: Client): { voters: MemberView[]; majority: number } {
  const voters = context.node.members.filter(({ role }) => role === 'voter');
  return { voters, majority: Math.floor(voters.length / 2) + 1 };
}

/** The leader as the master with this name. */
export function masterFields(client: Client, leader: MemberView, name: string): InfoFields {
  const { node } = client.context;
  const others = node.members.length - 1;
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
export function replicaFields(
  client: Client,
  member: MemberView,
  leader: MemberView | undefined,
): InfoFields {
  const replica = asReplica(member, client.context.node.members);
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
export function sentinelFields(client: Client, member: MemberView): InfoFields {
  return [
    ...instanceFields(client, member, clusterNodeId(member.id), 'sentinel'),
    ['last-hello-message', silence(client, member)],
    ['voted-leader', '?'],
    ['voted-leader-epoch', 0],
  ];
}

export function writeFields({ reply }: Client, fields: InfoFields): void {
  reply.map(fields.length);
  for (const [name, value] of fields) {
    reply.bulk(name);
    reply.bulk(String(value));
  }
}

/** The fields that all kinds of instances begin with. */
function instanceFields(
  client: Client,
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

function roleFields(client: Client, member: MemberView, role: 'master' | 'slave'): InfoFields {
  return [
    ['info-refresh', silence(client, member)],
    ['role-reported', role],
    ['role-reported-time', sinceChange(client, member)],
  ];
}

/** Milliseconds since this node last heard from the member. */
function silence({ context }: Client, { contactMs }: MemberView): number {
  return contactMs === null ? 0 : Math.max(0, Math.round(context.clock.wallClock() - contactMs));
}

/** Milliseconds since the member became reachable or unreachable. */
function sinceChange({ context }: Client, { reachableSinceMs }: MemberView): number {
  const now = context.clock.wallClock();
  return Math.max(0, Math.round(now - (reachableSinceMs ?? now)));
}
