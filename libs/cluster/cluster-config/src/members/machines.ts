import type { Machine } from '@kiwi/sharding';
import type { Configuration } from '../configuration.ts';
import { formatAddress } from '../member-address.ts';
import type { MemberAddress } from '../member-address.ts';
import { ownMember, reachableHost } from './members.ts';

type Place = Pick<Machine, 'id' | 'host' | 'port'>;

/** A machine of which only the address for members is known. It corrects the rest itself. */
export function machineAt(
  { id, host, port }: Place,
  zones: Configuration['cluster']['zones'] = [],
): Machine {
  const zone = zones.findLast((one) => one.id === id)?.zone ?? '';
  const place = { id, host, port, clientHost: host, clientPort: port };
  // With `clusterPort` last, the record of an earlier release, which lacks it, wins a merge.
  return { ...place, zone, isLeaving: false, version: 0, clusterPort: 0 };
}

/** This machine according to its configuration. */
export function ownMachine(configuration: Configuration): Machine {
  const { cluster, server } = configuration;
  const member = ownMember(configuration);
  const place = cluster.enabled ? member : { id: member.id, ...localAddress(configuration) };
  return {
    ...machineAt(place, cluster.zones),
    clientHost: cluster.announceHost || member.host,
    clientPort: cluster.announcePort || server.port,
    // JSON leaves the field out if there is no such port.
    clusterPort: server.clusterPort.port || undefined,
  };
}

/** Where the processes of this machine reach that of shard 0. */
export function localAddress({ server }: Configuration): { host: string; port: number } {
  const binding = server.raftPort === 0 ? server.binding : server.raftBinding || server.binding;
  return { host: reachableHost(binding), port: server.raftPort || server.port };
}

/** None for a machine that joins a cluster. */
export function foundingMachines(configuration: Configuration): Machine[] {
  const { enabled, members, zones } = configuration.cluster;
  if (!enabled) return [ownMachine(configuration)];
  return members.map((member) => machineAt(member, zones));
}

/** The member of a shard on a machine. */
export function memberOn({ id, host, port }: Place, shard: number): MemberAddress {
  return { id, host, port: port + shard, address: formatAddress(host, port + shard) };
}
