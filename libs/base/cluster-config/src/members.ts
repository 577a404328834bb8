import type { Machine } from '@kiwi/sharding';
import type { Configuration } from './configuration.ts';
import { formatAddress } from './member-address.ts';
import type { MemberAddress } from './member-address.ts';

/** This node with its address for peers. */
export function ownMember(configuration: Configuration): MemberAddress {
  const { cluster, server } = configuration;
  if (cluster.joinsAs !== null) return cluster.joinsAs;
  const own = cluster.members.find((member) => member.id === cluster.nodeId);
  const { binding: host, port } = server;
  return own ?? { id: cluster.nodeId, host, port, address: formatAddress(host, port) };
}

/**
 * Addresses where other members may be found: those of the configuration, and the nodes that a
 * joining node asks.
 */
export function otherAddresses({ cluster }: Configuration): readonly string[] {
  const members = cluster.members
    .filter(({ id }) => id !== cluster.nodeId)
    .map(({ address }) => address);
  return [...new Set([...members, ...cluster.join])];
}

/** Clients cannot connect to "all interfaces", but the loopback is one of them. */
export function reachableHost(binding: string): string {
  return binding === '0.0.0.0' ? '127.0.0.1' : binding === '::' ? '::1' : binding;
}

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
    ...(cluster.zone !== '' && { zone: cluster.zone }),
    clientHost: cluster.announceHost || member.host,
    clientPort: cluster.announcePort || server.port,
    // JSON leaves the field out if there is no such port.
    clusterPort: server.clusterPort.port || undefined,
    joinedAsStandby: cluster.standby || undefined,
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
