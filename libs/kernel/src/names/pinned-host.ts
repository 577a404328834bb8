import { isIP } from 'node:net';

/**
 * A host that stands for one of the addresses of a name, such as `members/10.0.0.5`. It keeps the
 * name, because TLS checks the certificate against that.
 */
export function pinnedHost(name: string, address: string): string {
  return `${name}/${address}`;
}

/** A host without the address to which it may be pinned. */
export function nameOfHost(host: string): string {
  return host.replace(/\/.*/, '');
}

/** The address of a host that needs no look-up, or null. */
export function addressInHost(host: string): string | null {
  const address = host.slice(host.indexOf('/') + 1);
  return isIP(address) === 0 ? null : address;
}
