import { nameOfHost } from '@kiwi/kernel/names';

/** gRPC takes this for an address without a port. */
const defaultPort = 443;

/**
 * Splits `host:port`, with brackets around IPv6. The host may be pinned to an address. `named` is
 * the same text without that address, as TLS and HTTP/2 need it.
 */
export function splitAddress(address: string): { host: string; port: number; named: string } {
  const [, bracketed, plain, port = defaultPort] =
    /^(?:\[(.*)\]|([^:]*))(?::(\d+))?$/.exec(address) ?? [];
  const host = bracketed ?? plain ?? address;
  const name = nameOfHost(host);
  return { host, port: Number(port), named: name === host ? address : `${name}:${port}` };
}
