import { formatAddress, isServiceName, parseMember, unspecifiedHosts } from '../member-address.ts';
import type { MemberAddress } from '../member-address.ts';
import type { MergedSettings } from './merged-settings.ts';

const path = 'cluster.members';

/**
 * Parses and checks the member list, and reports faults to `merged`. The result is sorted by id.
 */
export function checkMembers(merged: MergedSettings): readonly MemberAddress[] {
  const members: MemberAddress[] = [];
  for (const text of merged.list(path)) {
    const member = parseMember(text);
    const found = JSON.stringify(text);
    if (typeof member === 'string') {
      merged.refuse(path, `"id:host:port", like "1:127.0.0.1:7379"; ${member}`, found);
      continue;
    }
    const twin = members.find(({ id, address }) => id === member.id || address === member.address);
    if (twin === undefined) members.push(member);
    else {
      const shared = twin.id === member.id ? `id ${twin.id}` : `address ${twin.address}`;
      merged.refuse(path, `ids and addresses that differ; ${shared} occurs twice`, found);
    }
  }
  return members.sort((a, b) => a.id - b.id);
}

/**
 * Checks in cluster mode that there are members and that this node is one of them. Returns its
 * entry, or null.
 */
export function checkOwnMember(
  merged: MergedSettings,
  members: readonly MemberAddress[],
): MemberAddress | null {
  if (!merged.boolean('cluster.enabled') || !merged.sound(path, 'cluster.node_id')) return null;
  if (members.length === 0) {
    merged.refuse(path, 'at least one member if cluster.enabled is true', 'an empty list');
    return null;
  }
  const ids = members.map(({ id }) => id).join(', ');
  if (merged.origin('cluster.node_id').kind === 'default') {
    merged.refuse('cluster.node_id', `one of the ids in ${path} (${ids})`, 'no value');
    return null;
  }
  const own = members.find(({ id }) => id === merged.integer('cluster.node_id')) ?? null;
  if (own === null) merged.refuse('cluster.node_id', `one of the ids in ${path} (${ids})`);
  return own;
}

const join = 'cluster.join';
const form =
  '"host:port" of a member, like "127.0.0.1:7379", or an SRV name, like "_kiwi._tcp.example.com"';

/**
 * The address of a node that joins a cluster; null for any other node. Reports faults to `merged`.
 */
export function checkJoin(
  merged: MergedSettings,
  members: readonly MemberAddress[],
): MemberAddress | null {
  const isSet = merged.origin(join).kind !== 'default';
  const joins = merged.boolean('cluster.enabled') && isSet;
  if (merged.boolean('cluster.standby') && (!joins || members.length > 0)) {
    const condition =
      members.length > 0
        ? 'while cluster.members is set'
        : 'unless the node is a member with cluster.join';
    merged.refuse('cluster.standby', `false, ${condition}; a standby joins a cluster`);
  }
  if (!joins || !merged.sound(join)) return null;
  const seeds = merged.list(join);
  for (const seed of seeds.filter((one) => !isServiceName(one))) {
    const parsed = parseMember(`1:${seed}`);
    if (typeof parsed === 'string') merged.refuse(join, form, JSON.stringify(seed));
  }
  if (members.length > 0) {
    if (seeds.length === 0) return null;
    merged.refuse(
      join,
      'an empty list if cluster.members is set; a node either founds a cluster or joins one',
    );
  }
  const nodeId = 'cluster.node_id';
  if (merged.origin(nodeId).kind === 'default') {
    merged.refuse(nodeId, 'a new id that no member ever had', 'no value');
  }
  return ownAddress(merged);
}

function ownAddress(merged: MergedSettings): MemberAddress {
  const announced = merged.string('cluster.announce_host');
  const host = announced === '' ? merged.string('server.binding') : announced;
  if (unspecifiedHosts.has(host)) {
    const text = `a host to which the members can connect; server.binding = ${host} is not one`;
    merged.refuse('cluster.announce_host', text);
  }
  const ports = ['server.raft_port', 'cluster.announce_port', 'server.port'];
  const port = ports.map((name) => merged.integer(name)).find((value) => value !== 0) ?? 0;
  if (port === 0)
    merged.refuse('server.port', 'a port from 1 to 65535 for a node that joins a cluster');
  const id = merged.integer('cluster.node_id');
  return { id, host, port, address: formatAddress(host, port) };
}
