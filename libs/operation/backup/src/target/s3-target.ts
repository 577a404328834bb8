import { messageOf } from '@kiwi/kernel';
import { S3mini } from 's3mini';
import type { BackupTarget, ListedFile, Listing, NameRange, WriteMode } from '../backup-target.ts';
import { targetError } from '../errors.ts';
import { digest } from '../format/digest.ts';
import { answerFiles, isWithin } from '../format/listing.ts';
import type { CredentialSource } from './credentials.ts';
import { defaultRetryPolicy, Refusal, storeFetch } from './store-fetch.ts';
import type { RetryPolicy } from './store-fetch.ts';

export interface S3Options {
  readonly bucket: string;
  /** Without slashes at its ends; may be empty. */
  readonly prefix: string;
  /** It has the bucket in its host or in its path. */
  readonly bucketUrl: string;
  readonly region: string;
  readonly credentials: CredentialSource;
}

/** Files of these storage classes are listed, but cannot be read at once. */
const archiveClasses = ['GLACIER', 'DEEP_ARCHIVE'];

/** No other name of a backup begins with such a one. */
const isWholeName = (name: string) => /\.(?:gz|json)$|^[\da-f]{64}$/.test(name);

/** A backup in an S3-compatible store. */
export class S3Target implements BackupTarget {
  readonly name: string;
  readonly mayKeepVersions = true;
  readonly #options: S3Options;
  readonly #fetch: typeof fetch;
  readonly #prefix: string;
  #isBucketKnown = false;

  constructor(options: S3Options, retryPolicy: RetryPolicy = defaultRetryPolicy) {
    const { bucket, prefix, region } = options;
    this.name = `s3://${[bucket, prefix].filter((part) => part !== '').join('/')}`;
    this.#prefix = prefix === '' ? '' : `${prefix}/`;
    this.#options = options;
    this.#fetch = storeFetch(region, retryPolicy);
  }

  async read(path: string): Promise<Buffer | null> {
    const found = await this.#ask(`cannot be read (${path})`, (client) =>
      client.getObjectArrayBuffer(this.#prefix + path),
    );
    if (found !== null) return Buffer.from(found);
    // A missing bucket gives the same answer as a missing object.
    if (!this.#isBucketKnown) await this.#keys(this.#prefix, '', 1);
    return null;
  }

  async write(path: string, bytes: Uint8Array, mode?: WriteMode): Promise<void> {
    // The store verifies the upload with it, and a bucket with Object Lock demands it.
    const checksum: object = { 'content-md5': (await digest('md5', bytes)).toString('base64') };
    await this.#ask(`cannot be written (${path})`, async (client) => {
      const put = (condition: object = {}) =>
        client.putObject(this.#prefix + path, bytes, undefined, undefined, {
          ...checksum,
          ...condition,
        });
      if (mode !== 'unless-present') return put();
      return put({ 'if-none-match': '*' }).catch((error: unknown) => {
        const status = error instanceof Refusal ? error.status : 0;
        if (status === 412) return null;
        // Some stores know no conditions.
        if (status === 400 || status === 501) return put();
        throw error;
      });
    });
  }

  async list(folder: string, listing: Listing = 'all'): Promise<readonly string[]> {
    const files = await this.page(folder, { limit: Infinity });
    return files.filter((file) => listing === 'all' || !file.isArchived).map(({ name }) => name);
  }

  async page(folder: string, range: NameRange): Promise<readonly ListedFile[]> {
    const prefix = folder === '' ? this.#prefix : `${this.#prefix}${folder}/`;
    const files: ListedFile[] = [];
    for (let after = range.after ?? ''; files.length < range.limit;) {
      const count = Math.min(answerFiles, range.limit - files.length);
      const found = await this.#keys(prefix, after, count);
      for (const { Key, StorageClass } of found) {
        // A slice would keep the whole answer in memory.
        const name = Buffer.from(Key.slice(prefix.length)).toString();
        if (name === '') continue;
        if (Buffer.compare(Buffer.from(name), Buffer.from(after)) <= 0) {
          throw targetError(this.name, 'cannot be used: the store does not list keys in order');
        }
        if (!isWithin(name, { ...range, after: '' })) return files;
        after = name;
        if (!name.includes('/'))
          files.push({ name, isArchived: archiveClasses.includes(StorageClass) });
      }
      if (found.length < count) break;
      // Some programs create an object with the name of the folder.
      after ||= ' ';
    }
    return files;
  }

  async #keys(prefix: string, after: string, count: number) {
    // With versioning, SeaweedFS lists a file again that it should start after, unless told this.
    const suffix = isWholeName(after) ? '~' : '';
    const start = after === '' ? {} : { 'start-after': prefix + after + suffix };
    const found = await this.#ask('cannot be listed', (client) =>
      client.listObjects('/', prefix, count, start),
    );
    if (found === null) throw targetError(this.name, 'cannot be used: there is no such bucket');
    this.#isBucketKnown = true;
    return found;
  }

  async remove(path: string): Promise<void> {
    await this.#ask(`cannot be cleaned up (${path})`, (client) =>
      client.deleteObject(this.#prefix + path),
    );
  }

  /** A store keeps nothing of an interrupted upload. */
  removeUnfinished(): Promise<void> {
    return Promise.resolve();
  }

  async #client(): Promise<S3mini> {
    const { bucketUrl, region, credentials } = this.#options;
    const { accessKey, secretKey, sessionToken } = await credentials();
    const client = new S3mini({
      accessKeyId: accessKey,
      secretAccessKey: secretKey,
      endpoint: bucketUrl,
      region,
      fetch: this.#fetch,
    });
    if (sessionToken !== '') signWithToken(client, sessionToken);
    return client;
  }

  async #ask<T>(what: string, request: (client: S3mini) => Promise<T>): Promise<T> {
    try {
      return await request(await this.#client());
    } catch (error) {
      throw targetError(this.name, `${what}: ${describe(error)}`, error);
    }
  }
}

interface Signer {
  _sign(method: string, path: string, query: object, headers: object): unknown;
}

/**
 * The token must be among the signed headers of every request. s3mini takes no headers for a list
 * or a deletion, so this extends its internal signing. Its version is pinned, and a spec checks it.
 */
function signWithToken(client: S3mini, token: string): void {
  const signer = client as unknown as Signer;
  const sign = signer._sign.bind(signer);
  signer._sign = (method, path, query, headers) =>
    sign(method, path, query, { ...headers, 'x-amz-security-token': token });
}

function describe(error: unknown): string {
  // s3mini hides the reason in the cause.
  const cause = error instanceof Error ? error.cause : undefined;
  return cause === undefined ? messageOf(error) : `${messageOf(error)} (${messageOf(cause)})`;
}
