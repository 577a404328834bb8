import { setTimeout as pause } from 'node:timers/promises';
import { messageOf } from '@kiwi/kernel';
import { S3mini } from 's3mini';
import type { BackupTarget, Listing } from '../backup-target.ts';
import { targetError } from '../errors.ts';
import { digest } from '../format/digest.ts';

export interface S3Options {
  readonly bucket: string;
  /** Without slashes at its ends; may be empty. */
  readonly prefix: string;
  /** `https://host` of the service, without the bucket. */
  readonly endpoint: string;
  readonly region: string;
  readonly accessKey: string;
  readonly secretKey: string;
  /** Only temporary credentials have a token. Otherwise it is empty. */
  readonly sessionToken: string;
}

/** Files of these storage classes are listed, but cannot be read at once. */
const archiveClasses = ['GLACIER', 'DEEP_ARCHIVE'];

/** A backup in an S3-compatible store. */
export class S3Target implements BackupTarget {
  readonly name: string;
  readonly #client: S3mini;
  readonly #prefix: string;
  #isBucketKnown = false;

  constructor(options: S3Options, retryPolicy = defaultRetryPolicy) {
    const { bucket, prefix, endpoint, region, accessKey, secretKey } = options;
    this.name = `s3://${[bucket, prefix].filter((part) => part !== '').join('/')}`;
    this.#prefix = prefix === '' ? '' : `${prefix}/`;
    this.#client = new S3mini({
      accessKeyId: accessKey,
      secretAccessKey: secretKey,
      endpoint: `${endpoint.replace(/\/+$/, '')}/${bucket}`,
      region,
      fetch: storeFetch(region, retryPolicy),
    });
    if (options.sessionToken !== '') signWithToken(this.#client, options.sessionToken);
  }

  async read(path: string): Promise<Buffer | null> {
    const found = await this.#ask(`cannot be read (${path})`, () =>
      this.#client.getObjectArrayBuffer(this.#prefix + path),
    );
    if (found !== null) return Buffer.from(found);
    // A missing bucket gives the same answer as a missing object.
    if (!this.#isBucketKnown) await this.list('');
    return null;
  }

  async write(path: string, bytes: Uint8Array): Promise<void> {
    // The store verifies the upload with it, and a bucket with Object Lock demands it.
    const checksum: object = { 'content-md5': (await digest('md5', bytes)).toString('base64') };
    await this.#ask(`cannot be written (${path})`, () =>
      this.#client.putObject(this.#prefix + path, bytes, undefined, undefined, { ...checksum }),
    );
  }

  async list(folder: string, listing: Listing = 'all'): Promise<readonly string[]> {
    const prefix = folder === '' ? this.#prefix : `${this.#prefix}${folder}/`;
    const found = await this.#ask('cannot be listed', () =>
      this.#client.listObjects('/', prefix, folder === '' ? 1 : undefined),
    );
    if (found === null) throw targetError(this.name, 'cannot be used: there is no such bucket');
    this.#isBucketKnown = true;
    return found
      .filter(({ StorageClass }) => listing === 'all' || !archiveClasses.includes(StorageClass))
      .map(({ Key }) => Key.slice(prefix.length))
      .filter((name) => name !== '' && !name.includes('/'))
      .sort();
  }

  async remove(path: string): Promise<void> {
    await this.#ask(`cannot be cleaned up (${path})`, () =>
      this.#client.deleteObject(this.#prefix + path),
    );
  }

  /** A store keeps nothing of an interrupted upload. */
  removeUnfinished(): Promise<void> {
    return Promise.resolve();
  }

  async #ask<T>(what: string, request: () => Promise<T>): Promise<T> {
    try {
      return await request();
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
  // `fetch` hides the reason in the cause.
  const cause = error instanceof Error ? error.cause : undefined;
  return cause === undefined ? messageOf(error) : `${messageOf(error)} (${messageOf(cause)})`;
}

/** How long a request to a store may take. */
interface RetryPolicy {
  /** The time limit of one attempt. The largest one carries a few MiB. */
  readonly timeoutMs: number;
  /** The pause before the first retry. Each further pause is twice as long. */
  readonly pauseMs: number;
}

const defaultRetryPolicy: RetryPolicy = { timeoutMs: 60_000, pauseMs: 200 };

const attemptsMax = 6;
const passingStatuses = [408, 429, 500, 502, 503, 504];
/** The upload was too slow, or changed on its way. */
const passingCodes = ['RequestTimeout', 'BadDigest'];

const advice: Readonly<Record<string, string>> = {
  ExpiredToken: 'Start Kiwi again with a new AWS_SESSION_TOKEN, or use a key that does not expire',
  InvalidObjectState: 'The store has archived this file. Bring it back from the archive first',
};

/** An answer of the store that is no success. */
class Refusal extends Error {
  readonly isPassing: boolean;

  constructor({ status, headers }: Response, body: string, ownRegion: string) {
    const code = /<Code>(\w+)<\/Code>/.exec(body)?.[1] ?? '';
    const region = headers.get('x-amz-bucket-region') ?? /<Region>([\w-]+)</.exec(body)?.[1];
    const hint =
      region !== undefined && region !== ownRegion
        ? `The bucket is in the region ${region}, not ${ownRegion}. Set backup.region or AWS_REGION`
        : advice[code];
    super(`the store answered ${status} ${code}`.trim() + (hint === undefined ? '' : `. ${hint}`));
    this.isPassing = passingStatuses.includes(status) || passingCodes.includes(code);
  }
}

/**
 * A `fetch` for a store. It retries what may pass, which is safe because all requests of a backup
 * are idempotent. It rejects every answer other than a success and 404.
 */
function storeFetch(region: string, { timeoutMs, pauseMs }: RetryPolicy): typeof fetch {
  return async (url, init) => {
    const deadlineMs = performance.now() + 2 * timeoutMs;
    for (let attempt = 1; ; attempt++) {
      try {
        const signal = AbortSignal.timeout(timeoutMs);
        // A redirect would carry the session token to another host.
        const response = await fetch(url, { ...init, signal, redirect: 'manual' });
        const { ok, status, headers } = response;
        if (!ok && status !== 404) throw new Refusal(response, await response.text(), region);
        // The connection may also break within the body.
        const body = await response.arrayBuffer();
        return new Response(body.byteLength === 0 ? null : body, { status, headers });
      } catch (error) {
        const isPassing = !(error instanceof Refusal) || error.isPassing;
        if (!isPassing || attempt === attemptsMax || performance.now() >= deadlineMs) throw error;
      }
      // The shards of a cluster should not all return at the same moment.
      await pause(pauseMs * 2 ** (attempt - 1) * (0.75 + Math.random() / 2));
    }
  };
}
