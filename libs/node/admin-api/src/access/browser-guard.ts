import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';

/**
 * Why a request may come from a foreign web page, as a sentence; null when it does not.
 *
 * A page can point its own name at this node (DNS rebinding). The browser then treats the node as a
 * part of that page, but still sends the name in `Host`. Pages of other names are recognised by
 * their `Origin`.
 *
 * @param names the names of this node, in lower case
 */
export function foreignPage(
  { host = '', origin }: IncomingHttpHeaders,
  names: ReadonlySet<string>,
): string | null {
  const name = host.toLowerCase().replace(/:\d*$/, '').replace(/\.$/, '');
  const isKnown = name === '' || isAddress(name) || name === 'localhost' || names.has(name);
  if (!isKnown) {
    return `This node does not know the host name "${name}"; use its address, or add the name to server.host_names.`;
  }
  if (origin === undefined || hostOf(origin) === host.toLowerCase()) return null;
  return 'This node serves no pages of other origins.';
}

const isAddress = (name: string): boolean => isIP(name.replace(/^\[(.*)\]$/, '$1')) !== 0;

function hostOf(origin: string): string | null {
  return /^https?:\/\/([^/]+)$/i.exec(origin)?.[1]?.toLowerCase() ?? null;
}
