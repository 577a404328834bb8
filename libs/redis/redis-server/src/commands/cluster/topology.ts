import { createHash } from 'node:crypto';
import { slotCountOf, slotsText } from '@kiwi/sharding';
import type { MemberView } from '../../node-view.ts';
import type { Client } from '../../session/client.ts';
import { groupsOf, ownIdOf, viewsOf } from '../../session/cluster-view.ts';
import type { GroupView } from '../../session/cluster-view.ts';
import type { Services } from '../../session/server-context.ts';
import { writeMap } from '../reply-fields.ts';
import { redisMode } from '../server/server-info.ts';

const lastSlot = 16383;
export const invalidSlot = 'ERR Invalid or out of range slot';

export function parseSlot(text: string): number | null {
  return /^\d{1,5}$/.test(text) && Number(text) <= lastSlot ? Number(text) : null;
}

/** CLUSTER SLOTS: each range, followed by host, port, id and (empty) metadata of each member. */
export function writeSlots(client: Client<'node' | 'settings' | 'shards'>): void {
  const { reply } = client;
  const ranges = groupsOf(client)
    .flatMap(({ slots, members }) => slots.map((range) => ({ ...range, members })))
    .sort((a, b) => a.first - b.first);
  reply.array(ranges.length);
  for (const { first, last, members } of ranges) {
    reply.array(2 + members.length);
    reply.integer(first);
    reply.integer(last);
    for (const member of members) {
      reply.array(4);
      reply.bulk(member.host);
      reply.integer(member.port);
      reply.bulk(clusterNodeId(member.id));
      reply.array(0);
    }
  }
}

/** CLUSTER SHARDS, which also lists those without slots. */
export function writeShards(client: Client<'node' | 'settings' | 'shards'>): void {
  const groups = groupsOf(client);
  client.reply.array(groups.length);
  for (const group of groups) writeShard(client, group);
}

function writeShard(
  { reply, context: { node } }: Client<'node'>,
  { slots, leader, members }: GroupView,
): void {
  reply.map(2);
  reply.bulk('slots');
  reply.array(2 * slots.length);
  for (const { first, last } of slots) {
    reply.integer(first);
    reply.integer(last);
  }
  reply.bulk('nodes');
  reply.array(members.length);
  for (const member of members) {
    writeMap(reply, {
      id: clusterNodeId(member.id),
      port: member.port,
      ip: member.host,
      endpoint: member.host,
      role: member.id === leader ? 'master' : 'replica',
      'replication-offset': member.ackedIndex ?? node.appliedIndex,
      health: member.reachable ? 'online' : 'failed',
    });
  }
}

/** CLUSTER NODES: a line per member. A process that only forwards is a master without slots. */
export function nodesText(client: Client<'node' | 'settings' | 'shards'>): string {
  const { context } = client;
  const lines = groupsOf(client).flatMap((group) =>
    group.members.map((member) => `${nodeLine(context, group, member)}\n`),
  );
  const { shards } = context;
  if (shards !== null && !lines.some((line) => line.includes(' myself,'))) {
    const own = viewsOf(client, shards.map, shards.index, shards.machine, true);
    for (const { id, host, port } of own) {
      lines.push(`${clusterNodeId(id)} ${host}:${port}@${port} myself,master - 0 0 0 connected\n`);
    }
  }
  return lines.join('');
}

/** A line of CLUSTER NODES. The configuration epoch is the Raft term. */
export function nodeLine(
  context: Services<'node' | 'shards'>,
  group: GroupView,
  member: MemberView,
): string {
  const leads = member.id === group.leader;
  const own = member.id === ownIdOf(context) ? 'myself,' : '';
  const flags = `${own}${leads ? 'master' : 'slave'}${member.reachable ? '' : ',fail'}`;
  const master = leads || group.leader === null ? '-' : clusterNodeId(group.leader);
  const link = member.reachable ? 'connected' : 'disconnected';
  const slots =
    leads && group.slots.length > 0 ? ` ${slotsText(group.slots).replaceAll(',', ' ')}` : '';
  const address = `${member.host}:${member.port}@${member.port}`;
  const heard = member.contactMs ?? 0;
  return `${clusterNodeId(member.id)} ${address} ${flags} ${master} 0 ${heard} ${group.term} ${link}${slots}`;
}

/** Returns the text of CLUSTER INFO. */
export function infoText(client: Client<'node' | 'settings' | 'shards'>): string {
  const { context } = client;
  const groups = groupsOf(client);
  const failed = groups
    .filter(({ leader }) => leader === null)
    .reduce((sum, { slots }) => sum + slotCountOf(slots), 0);
  const fields: readonly (readonly [string, string | number])[] = [
    ['cluster_enabled', redisMode(context, client.mode) === 'cluster' ? 1 : 0],
    ['cluster_state', failed === 0 ? 'ok' : 'fail'],
    ['cluster_slots_assigned', lastSlot + 1],
    ['cluster_slots_ok', lastSlot + 1 - failed],
    ['cluster_slots_pfail', 0],
    ['cluster_slots_fail', failed],
    ['cluster_known_nodes', groups.flatMap(({ members }) => members).length],
    ['cluster_size', groups.filter(({ slots }) => slots.length > 0).length],
    ['cluster_current_epoch', Math.max(...groups.map(({ term }) => term))],
    ['cluster_my_epoch', context.node.term],
  ];
  return fields.map(([name, value]) => `${name}:${value}\r\n`).join('');
}

/**
 * The 40 hexadecimal digits that identify a node to cluster clients. They depend only on the node
 * id.
 */
export function clusterNodeId(id: string): string {
  return createHash('sha1').update(`kiwi-node-${id}`).digest('hex');
}

/** The same for a shard. */
export function clusterShardId(index: number): string {
  const name = index === 0 ? 'kiwi-shard' : `kiwi-shard-${index}`;
  return createHash('sha1').update(name).digest('hex');
}
