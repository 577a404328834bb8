import { hostAndPort, parseServerAddress } from '@kiwi/redis-client';
import type { ServerAddress, TlsFiles } from '@kiwi/redis-client';

/** A node to ask over HTTP, with the credentials for it. */
export interface Target {
  /** It has the form `http://host:port` or `https://host:port`. */
  readonly origin: string;
  readonly user: string;
  readonly password: string | null;
  readonly tls?: TlsFiles;
}

/** Returns the HTTP API at an address. */
export function targetOf(address: ServerAddress): Target {
  const { isEncrypted, user, password, tls } = address;
  return {
    origin: `${isEncrypted ? 'https' : 'http'}://${hostAndPort(address)}`,
    user: user ?? 'default',
    password,
    ...(tls !== undefined && { tls }),
  };
}

/** @throws KiwiError when the text is not an address */
export function parseTarget(text: string): Target {
  return targetOf(parseServerAddress(text));
}

/** Returns another node, with the same credentials and protocol. */
export function targetAt(target: Target, address: string): Target {
  const [protocol] = target.origin.split('//');
  return { ...target, origin: `${protocol}//${address}` };
}
