import { isIPv6 } from 'node:net';

/**
 * One entry of `cluster.members`: the id of a member, and the address to which the others connect.
 */
export interface MemberAddress {
  readonly id: number;
  /** A name or an address; IPv6 without brackets. */
  readonly host: string;
  readonly port: number;
  /** `host:port`, with brackets around IPv6. */
  readonly address: string;
}

/** The largest node id. Peers exchange ids as 32 unsigned bits. */
export const nodeIdMax = 0xffff_ffff;

/** The form of a host, which has neither white space nor invisible characters. */
export const hostForm = {
  pattern: /^[^\s\p{C}[\]/]+$/u,
  text: 'a host name or address, IPv6 without brackets',
};
/** Matches a host or an empty text. */
export const optionalHostPattern = /^[^\s\p{C}[\]/]*$/u;

const memberSyntax = /^(\d+):(?:\[([^\]]*)\]|([^:[\]\s]+)):(\d+)$/;
/** Hosts that a server can listen on, but that nobody can connect to. */
export const unspecifiedHosts: ReadonlySet<string> = new Set(['0.0.0.0', '::', '*']);

/**
 * Parses `id:host:port`, with brackets around IPv6: `1:[::1]:7379`. For anything else, returns what
 * is wrong with it.
 */
export function parseMember(text: string): MemberAddress | string {
  const match = memberSyntax.exec(text);
  if (match === null) {
    const brackets = /^\d+:[0-9a-fA-F]*(:[0-9a-fA-F]*){2,}:\d+$/.test(text);
    return brackets
      ? 'an IPv6 host needs brackets, like "1:[::1]:7379"'
      : 'not of the form id:host:port';
  }
  const [, idText, v6, name, portText] = match;
  const id = Number(idText);
  const port = Number(portText);
  const host = v6 ?? name ?? '';
  if (id < 1 || id > nodeIdMax) return `the id must be 1 to ${nodeIdMax}`;
  if (port < 1 || port > 65535) return 'the port must be 1 to 65535';
  // Discovery writes a name before the address that it has found for it.
  if (v6 !== undefined && !isIPv6(v6.slice(v6.indexOf('/') + 1)))
    return `"${v6}" is not an IPv6 address`;
  if (unspecifiedHosts.has(host))
    return `the other members cannot connect to "${host}"; use the address of this node`;
  return { id, host, port, address: formatAddress(host, port) };
}

/** Whether a text names SRV records, as `_kiwi._tcp.example.com` does. Those give the ports. */
export function isServiceName(text: string): boolean {
  return /^_[\w-]+\._tcp(\.[\w-]+)+\.?$/i.test(text);
}

/** `host:port` with brackets around IPv6. */
export function formatAddress(host: string, port: number): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
