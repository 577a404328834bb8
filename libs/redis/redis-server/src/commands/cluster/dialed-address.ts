import type { MemberView } from '../../node-view.ts';
import type { Session } from '../../session/session.ts';

/** Hosts on which a node listens on all interfaces. Nobody can connect to them. */
const unspecifiedHosts: ReadonlySet<string> = new Set(['0.0.0.0', '::']);
/** Prefix of IPv4 addresses on an IPv6 socket. */
const mappedPrefix = /^::ffff:(?=\d+\.)/;

/**
 * A member with an address that this client can connect to. A node that listens on all interfaces
 * does not know its own address, so it returns the one that the client used.
 */
export function reachableBy(session: Session, member: MemberView): MemberView {
  if (member.id !== session.context.node.nodeId) return member;
  const host = reachableHost(session, member.host);
  // Port 0 in the configuration means that the operating system has chosen the port.
  const port = member.port === 0 ? session.context.settings.port : member.port;
  return { ...member, host, port };
}

/** A host of this machine to which this client can connect. */
export function reachableHost(session: Session, host: string): string {
  return unspecifiedHosts.has(host) ? dialedHost(session) : host;
}

function dialedHost({ localAddress, unixSocket }: Session): string {
  if (unixSocket !== null) return '127.0.0.1';
  const host = localAddress.slice(0, localAddress.lastIndexOf(':'));
  return host.replace(/^\[|\]$/g, '').replace(mappedPrefix, '');
}
