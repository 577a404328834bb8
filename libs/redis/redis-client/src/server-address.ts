import { operationError } from '@kiwi/kernel';

/** What a client needs for a server whose certificate comes from a private authority. */
export interface TlsFiles {
  readonly ca?: Buffer | Buffer[];
  readonly cert?: Buffer;
  readonly key?: Buffer;
  readonly passphrase?: string;
}

/** Where a server listens, and how to log in to it. */
export interface ServerAddress {
  readonly host: string;
  readonly port: number;
  readonly isEncrypted: boolean;
  readonly user: string | null;
  readonly password: string | null;
  /** The path of the URL. It is absent for `/` and `/0`, which name the default database. */
  readonly path?: string;
  readonly tls?: TlsFiles;
}

/** Whether the text names a running server rather than a file. */
export function isServerUrl(text: string): boolean {
  return /^rediss?:\/\//.test(text);
}

/**
 * Reads `host`, `host:port`, or a URL such as `redis://user:password@host:7379/0`. The schemes
 * `rediss` and `https` use TLS.
 *
 * @throws KiwiError when the text is none of these
 */
export function parseServerAddress(text: string, defaultPort = 7379): ServerAddress {
  try {
    const [, scheme = 'redis', rest] = /^(?:([a-z]+):\/\/)?([^]*)$/i.exec(text) ?? [];
    // With its own scheme, `URL` would drop the ports 80 and 443.
    const url = new URL(`redis://${rest}`);
    if (!/^(?:rediss?|https?)$/i.test(scheme) || url.hostname === '') throw new TypeError(text);
    return {
      host: url.hostname.replace(/^\[|\]$/g, ''),
      port: url.port === '' ? defaultPort : Number(url.port),
      isEncrypted: /^(?:rediss|https)$/i.test(scheme),
      user: url.username === '' ? null : decodeURIComponent(url.username),
      password: url.password === '' ? null : decodeURIComponent(url.password),
      ...(!/^(?:\/0?)?$/.test(url.pathname) && { path: url.pathname }),
    };
  } catch {
    const shown = text.replace(/^([a-z]+:\/\/)?[^]*@/i, '$1…@');
    throw operationError(`"${shown}" is not an address. Use host:port or redis://host:port.`);
  }
}

/** Formats an address for a message or a URL: `db:7379`, `[::1]:7379`. */
export function hostAndPort({ host, port }: Pick<ServerAddress, 'host' | 'port'>): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
