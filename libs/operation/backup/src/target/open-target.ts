import { readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { messageOf, realClock } from '@kiwi/kernel';
import type { ConfigError } from '@kiwi/kernel';
import { BackupKeys } from '../backup-keys.ts';
import type { BackupTarget } from '../backup-target.ts';
import { invalidError } from '../errors.ts';
import { credentialsFile } from './credentials.ts';
import type { CredentialSource } from './credentials.ts';
import { DirectoryTarget } from './directory-target.ts';
import { httpExchange } from './http-exchange.ts';
import { roleCredentials } from './role-credentials.ts';
import { S3Target } from './s3-target.ts';

/** How to reach an S3-compatible store. Empty values come from the environment. */
export interface StoreAccess {
  readonly endpoint: string;
  readonly region: string;
  /** `path`, the default, puts the bucket after the endpoint. `virtual` puts it into the host. */
  readonly addressing?: string | undefined;
  readonly accessKey: string;
  readonly secretKey: string;
  /** The file with the keys of an encrypted backup; see `withEncryption`. */
  readonly keyFile?: string | undefined;
}

type Environment = Readonly<Record<string, string | undefined>>;

const defaultRegion = 'us-east-1';
/** An attempt ends when no bytes have moved for this long. */
const stallMs = 60_000;

/**
 * Reads a directory or `s3://bucket/prefix`. What `access` leaves empty comes from the variables
 * that the tools of AWS use.
 *
 * @param mayUseTrees whether a directory may get a layout that Kiwi 1.2 cannot read
 * @throws ConfigError `KIWI_BACKUP_INVALID`
 */
export function openTarget(
  text: string,
  access: StoreAccess,
  env: Environment,
  mayUseTrees?: () => boolean,
): BackupTarget {
  const url = /^([a-z0-9]+):\/\/([^/]*)\/?(.*)$/is.exec(text);
  if (url === null) return new DirectoryTarget(text, undefined, mayUseTrees);
  const [, scheme, bucket = '', path = ''] = url;
  if (bucket.includes('@')) throw credentialsIn('The target of a backup');
  if (scheme?.toLowerCase() !== 's3' || bucket === '') {
    throw invalidError(`${text}: a backup goes to a directory or to s3://bucket/prefix`);
  }
  const endpoint = endpointOf(access, env);
  return new S3Target({
    bucket,
    prefix: prefixOf(path),
    endpoint,
    region: regionOf(access, env),
    isVirtual: isVirtual(access, bucket, endpoint),
    credentials: credentialSource(text, access, env),
    exchange: httpExchange(realClock, stallMs),
  });
}

/**
 * Checks a target without reaching it. Returns what would keep a backup waiting.
 * @throws ConfigError as {@link openTarget} does
 */
export async function checkTarget(
  text: string,
  access: StoreAccess,
  env: Environment,
): Promise<readonly string[]> {
  if (access.keyFile) await BackupKeys.open(access.keyFile, { readFile });
  if (openTarget(text, access, env) instanceof DirectoryTarget) return [];
  const readCredentials = credentialSource(text, access, env);
  if (readCredentials.isRemote) return [];
  return readCredentials().then(
    () => [],
    (error: Error) => [`${error.message}: ${messageOf(error.cause)}`],
  );
}

function regionOf({ region }: StoreAccess, env: Environment): string {
  return region || env['AWS_REGION'] || env['AWS_DEFAULT_REGION'] || defaultRegion;
}

/** Returns undefined for Amazon S3. */
function endpointOf(access: StoreAccess, env: Environment): string | undefined {
  // An empty variable is an error, so that a backup for another store never goes to AWS.
  const endpoint = access.endpoint || (env['AWS_ENDPOINT_URL_S3'] ?? env['AWS_ENDPOINT_URL']);
  if (endpoint === undefined) return undefined;
  if (endpoint.includes('@')) throw credentialsIn('The endpoint of a store');
  if (/^https?:$/.test(URL.parse(endpoint)?.protocol ?? '')) return endpoint.replace(/\/+$/, '');
  throw invalidError(`${endpoint}: the endpoint of a store is a URL such as https://host:9000`);
}

/** Stores and proxies resolve the folders `.` and `..`, and XML cannot carry every character. */
function prefixOf(path: string): string {
  const prefix = path.replace(/^\/+|\/+$/g, '');
  const dots = prefix.split('/').find((folder) => folder === '.' || folder === '..');
  if (dots !== undefined)
    throw invalidError(`The prefix ${prefix} must not have the folder "${dots}"`);
  const [character] = /[\p{Cc}\p{Cs}\ufffe\uffff]/u.exec(prefix) ?? [];
  if (character === undefined) return prefix;
  const code = character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
  throw invalidError(`The prefix ${JSON.stringify(prefix)} must not have the character U+${code}`);
}

function isVirtual({ addressing = 'path' }: StoreAccess, bucket: string, endpoint?: string) {
  if (addressing === 'path') return false;
  if (addressing !== 'virtual')
    throw invalidError(`${addressing}: the addressing is path or virtual`);
  const host = endpoint === undefined ? 'amazonaws.com' : new URL(endpoint).hostname;
  if (isIP(host) === 0 && /^[a-z0-9][a-z0-9._-]*$/.test(bucket + host)) return true;
  throw invalidError(`${bucket}.${host} is no host name, so this store needs the addressing path`);
}

function credentialSource(text: string, access: StoreAccess, env: Environment): CredentialSource {
  const accessKey = access.accessKey || (env['AWS_ACCESS_KEY_ID'] ?? '');
  const secretKey = access.secretKey || (env['AWS_SECRET_ACCESS_KEY'] ?? '');
  const file = env['AWS_SHARED_CREDENTIALS_FILE'] ?? '';
  if (accessKey === '' && secretKey === '' && file !== '') {
    return credentialsFile(file, env['AWS_PROFILE'] || 'default');
  }
  const role = accessKey + secretKey === '' ? roleCredentials(env, regionOf(access, env)) : null;
  if (role !== null) return role;
  if (accessKey === '' || secretKey === '') {
    throw invalidError(
      `${text} needs credentials: backup.access_key and backup.secret_key, or the variables ` +
        'AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_SHARED_CREDENTIALS_FILE, or a role',
    );
  }
  // The token belongs to the key of the environment, and would spoil any other.
  const isKeyOfToken = accessKey === env['AWS_ACCESS_KEY_ID'];
  const sessionToken = isKeyOfToken ? (env['AWS_SESSION_TOKEN'] ?? '').trim() : '';
  if (/[^!-~]/.test(sessionToken))
    throw invalidError('AWS_SESSION_TOKEN has characters of no token');
  return () =>
    Promise.resolve({ accessKeyId: accessKey, secretAccessKey: secretKey, sessionToken });
}

/** The message must not repeat the URL. */
function credentialsIn(what: string): ConfigError {
  return invalidError(
    `${what} must not contain a name or password. Use backup.access_key and backup.secret_key, ` +
      'or the variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY',
  );
}
