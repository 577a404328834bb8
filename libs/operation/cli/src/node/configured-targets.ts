import { formatAddress } from '@kiwi/cluster-config';
import type { Configuration, MemberAddress } from '@kiwi/cluster-config';
import { ownNode } from './own-node.ts';
import { targetAt, targetOf } from './target.ts';
import type { Target } from './target.ts';

/** The node that a configuration describes, and then the other members that it names. */
export async function configuredTargets(
  configuration: Configuration,
): Promise<readonly [Target, ...Target[]]> {
  const { server, cluster } = configuration;
  const binding = (server.adminPort === 0 ? '' : server.adminBinding) || server.binding;
  const own = await ownNode(configuration, server.adminPort || server.port, binding);
  const first = targetOf(own);

  // Without a port of its own, HTTP shares the port that members use.
  const isShared = server.adminPort === 0 && server.raftPort === 0 && cluster.announcePort === 0;
  const addressOf = (member: MemberAddress): string =>
    isShared ? member.address : formatAddress(member.host, own.port);
  const others = cluster.members.filter(({ id }) => id !== cluster.nodeId).map(addressOf);
  return [first, ...others.map((address) => targetAt(first, address))];
}
