import { machineIdMax, parsePinned } from '@kiwi/sharding';
import type { MemberAddress } from '../member-address.ts';
import type { MergedSettings } from './merged-settings.ts';
import type { ClusterConfiguration } from '../configuration.ts';

const shards = 'cluster.shards';
const zones = 'cluster.zones';
const pinned = 'cluster.pinned_databases';
const zoneSyntax = /^(\d+):\s*(\S.{0,63})$/;
const portMax = 65_535;

export function zonesOf(merged: MergedSettings): ClusterConfiguration['zones'] {
  const entries = merged.list(zones).map((text) => zoneSyntax.exec(text) ?? []);
  return entries.map(([, id, zone = '']) => ({ id: Number(id), zone }));
}

export function pinnedOf(merged: MergedSettings): ClusterConfiguration['pinnedDatabases'] {
  return parsePinned(merged.list(pinned)) ?? [];
}

/** Checks what a cluster with shards needs. Reports faults to `merged`. */
export function checkShards(merged: MergedSettings, members: readonly MemberAddress[]): void {
  for (const text of merged.list(zones).filter((one) => !zoneSyntax.test(one))) {
    merged.refuse(zones, '"id:zone", like "1:rack-a"', JSON.stringify(text));
  }
  for (const text of merged.list(pinned).filter((one) => parsePinned([one]) === null)) {
    merged.refuse(pinned, 'numbers of databases, from 0 to 15', JSON.stringify(text));
  }
  if (!merged.sound(shards)) return;
  if (merged.integer(shards) === 1) return hideTopologyIfAlone(merged);
  const reason = `if ${merged.quote(shards)}`;
  checkOwnPorts(merged, reason);
  if (merged.integer('cluster.node_id') > machineIdMax) {
    merged.refuse('cluster.node_id', `at most ${machineIdMax} ${reason}`);
  }
  if (!merged.boolean('cluster.enabled')) return;
  checkMachines(merged, members, reason);
}

/** Libraries that took a single server for a cluster would use other key names. */
function hideTopologyIfAlone(merged: MergedSettings): void {
  const path = 'server.cluster_discovery';
  const origin = merged.origin(path);
  if (origin.kind !== 'default' || merged.boolean('cluster.enabled')) return;
  merged.override({ path, value: false, origin });
}

/** Each port is the first of a range. */
function checkOwnPorts(merged: MergedSettings, reason: string): void {
  const count = merged.integer(shards);
  const optional = ['server.raft_port', 'server.admin_port'];
  const used = ['server.port', ...optional.filter((path) => merged.integer(path) !== 0)];
  for (const [i, path] of used.entries()) {
    const port = merged.integer(path);
    const near = used.slice(0, i).find((other) => Math.abs(merged.integer(other) - port) < count);
    if (port === 0 || port + count - 1 > portMax) {
      merged.refuse(path, `a port from 1 to ${portMax + 1 - count} ${reason}`);
    } else if (near !== undefined) {
      merged.refuse(path, `a port at least ${count} away from ${merged.quote(near)} ${reason}`);
    }
  }
}

function checkMachines(
  merged: MergedSettings,
  members: readonly MemberAddress[],
  reason: string,
): void {
  const count = merged.integer(shards);
  for (const [i, { id, host, port, address }] of members.entries()) {
    const refuse = (allowed: string) =>
      merged.refuse('cluster.members', `${allowed} ${reason}`, `"${id}:${address}"`);
    const isNear = (other: MemberAddress) =>
      other.host === host && Math.abs(other.port - port) < count;
    if (id > machineIdMax) refuse(`ids up to ${machineIdMax}`);
    if (port + count - 1 > portMax) refuse(`ports up to ${portMax + 1 - count}`);
    if (members.slice(0, i).some(isNear)) refuse(`ports at least ${count} apart on one host`);
  }
  const zoneOf = new Map(zonesOf(merged).map(({ id, zone }) => [id, zone]));
  const needed = Math.min(members.length, merged.integer('cluster.replicas'));
  if (new Set(members.map(({ id }) => zoneOf.get(id) ?? id)).size < needed) {
    merged.refuse(zones, `at least ${needed} zones, one for each copy of a shard`);
  }
}
