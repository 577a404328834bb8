import { CliError } from '../cli-error.ts';

/** For servers whose certificates come from an authority of their own. */
export interface TlsFiles {
  readonly ca?: Buffer | Buffer[];
  readonly cert?: Buffer;
  readonly key?: Buffer;
  readonly passphrase?: string;
}

/** A node to ask, with the credentials for it. */
export interface Target {
  /** `http://host:port`, or https. */
  readonly origin: string;
  readonly user: string;
  /** Null without a password. */
  readonly password: string | null;
  readonly tls?: TlsFiles;
}

const defaultPort = '7379';
const protocols: Readonly<Record<string, string>> = {
  'redis:': 'http:',
  'http:': 'http:',
  'rediss:': 'https:',
  'https:': 'https:',
};

/**
 * Reads `host`, `host:port`, or a URL such as `redis://user:password@host:7379`.
 *
 * @throws CliError when it is none of these
 */
export function parseTarget(text: string): Target {
  const isUrl = /^[a-z]+:\/\//i.test(text);
  let url: URL;
  try {
    url = new URL(isUrl ? text : `redis://${text}`);
  } catch {
    throw new CliError(`"${text}" is not an address. Use host:port or redis://host:port.`);
  }
  const protocol = protocols[url.protocol];
  if (protocol === undefined || url.hostname === '') {
    throw new CliError(`"${text}" is not an address. Use host:port or redis://host:port.`);
  }
  return {
    origin: `${protocol}//${url.hostname}:${url.port || defaultPort}`,
    user: decodeURIComponent(url.username) || 'default',
    password: url.password === '' ? null : decodeURIComponent(url.password),
  };
}

/** The same credentials and protocol for another node. */
export function targetAt(target: Target, address: string): Target {
  const [protocol] = target.origin.split('//');
  return { ...target, origin: `${protocol}//${address}` };
}
