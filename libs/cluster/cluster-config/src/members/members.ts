import type { Configuration } from '../configuration.ts';
import { formatAddress } from '../member-address.ts';
import type { MemberAddress } from '../member-address.ts';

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
