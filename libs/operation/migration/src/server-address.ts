import { isIP } from 'node:net';
import type { TlsFiles } from '@kiwi/cli';
import { transferError } from '@kiwi/kernel';

export interface ServerAddress {
  readonly host: string;
  readonly port: number;
  readonly isEncrypted: boolean;
  readonly user: string | null;
  /** From the URL. A variable or the terminal keeps it out of the process list. */
  readonly password: string | null;
  /** For a server whose certificate comes from an authority of its own. */
  readonly tls?: TlsFiles;
}

/** Whether this names a running server rather than a file. */
export function isServerUrl(text: string): boolean {
  return /^rediss?:\/\//.test(text);
}

/** Reads `host:port`, `redis://user@host:port` or `rediss://…` (with TLS). */
export function parseServerAddress(text: string, defaultPort: number): ServerAddress {
  const full = /^[a-z]+:\/\//.test(text) ? text : `redis://${text}`;
  const url = URL.canParse(full) ? new URL(full) : null;
  const isKnown = url !== null && /^(?:rediss?|https?):$/.test(url.protocol);
  if (!isKnown || url.hostname === '' || !/^\/?$/.test(url.pathname)) {
    throw transferError(`${text}: not an address such as 127.0.0.1:7379 or redis://user@host:6379`);
  }
  return {
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port: url.port === '' ? defaultPort : Number(url.port),
    isEncrypted: /^(?:rediss|https):$/.test(url.protocol),
    user: url.username === '' ? null : decodeURIComponent(url.username),
    password: url.password === '' ? null : decodeURIComponent(url.password),
  };
}

/** How a client checks the server's certificate. TLS does not allow an address as its name. */
export function tlsOptions({ host, tls }: ServerAddress): TlsFiles & { servername?: string } {
  return { ...tls, ...(isIP(host) === 0 && { servername: host }) };
}
