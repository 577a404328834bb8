import { unescape } from 'node:querystring';
import type { Readable } from 'node:stream';
import type { S3Client } from '@aws-sdk/client-s3';
import { messageOf } from '@kiwi/kernel';
import type { BackupTarget, ListedFile, Listing, NameRange, WriteMode } from '../backup-target.ts';
import { targetError } from '../errors.ts';
import { digest } from '../format/digest.ts';
import { answerFiles, isWithin } from '../format/listing.ts';
import { sdk } from './aws-sdk.ts';
import { codeOf, describeRefusal, statusOf } from './refusal.ts';
import type { SdkError } from './refusal.ts';
import { storeClient } from './store-client.ts';
import type { StoreOptions } from './store-client.ts';

export interface S3Options extends StoreOptions {
  readonly bucket: string;
  /** Without slashes at its ends; may be empty. */
  readonly prefix: string;
}

/** Files of these storage classes are listed, but cannot be read at once. */
const archiveClasses = ['GLACIER', 'DEEP_ARCHIVE'];

/** No other name of a backup begins with such a one. */
const isWholeName = (name: string) => /\.(?:gz|json)$|^[\da-f]{64}$/.test(name);

/** A backup in an S3-compatible store. */
export class S3Target implements BackupTarget {
  readonly name: string;
  readonly mayKeepVersions = true;
  readonly #s3 = sdk('@aws-sdk/client-s3');
  readonly #client: S3Client;
  readonly #bucket: string;
  readonly #prefix: string;
  readonly #region: string;
  #isBucketKnown = false;

  constructor(options: S3Options) {
    const { bucket, prefix, region } = options;
    this.name = `s3://${[bucket, prefix].filter((part) => part !== '').join('/')}`;
    this.#client = storeClient(options);
    this.#bucket = bucket;
    this.#prefix = prefix === '' ? '' : `${prefix}/`;
    this.#region = region;
  }

  async read(path: string): Promise<Buffer | null> {
    const found = await this.#client
      .send(new this.#s3.GetObjectCommand(this.#object(path)))
      .catch((error: SdkError) =>
        statusOf(error) === 404 ? null : this.#fail(`cannot be read (${path})`, error),
      );
    if (found !== null) return Buffer.concat(await (found.Body as Readable).toArray());
    // A missing bucket may give the same answer as a missing object.
    if (!this.#isBucketKnown) await this.#files(this.#prefix, '', 1);
    return null;
  }

  async write(path: string, bytes: Uint8Array, mode?: WriteMode): Promise<void> {
    // The store verifies the upload with it, and a bucket with Object Lock demands it.
    const ContentMD5 = (await digest('md5', bytes)).toString('base64');
    const upload = { ...this.#object(path), Body: bytes, ContentMD5 };
    const put = (IfNoneMatch?: string) =>
      this.#client.send(new this.#s3.PutObjectCommand({ ...upload, IfNoneMatch }));
    const putUnlessPresent = () =>
      put('*').catch((error: SdkError) => {
        const status = statusOf(error);
        if (status === 412) return null;
        // Some stores know no conditions.
        if (status === 400 || status === 501) return put();
        throw error;
      });
    await (mode === 'unless-present' ? putUnlessPresent() : put()).catch((error: SdkError) =>
      this.#fail(`cannot be written (${path})`, error),
    );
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
      const found = await this.#files(prefix, after, count);
      for (const file of found) {
        const { name } = file;
        if (name === '') continue;
        if (Buffer.compare(Buffer.from(name), Buffer.from(after)) <= 0) {
          throw targetError(this.name, 'cannot be used: the store does not list keys in order');
        }
        if (!isWithin(name, { ...range, after: '' })) return files;
        after = name;
        if (!name.includes('/')) files.push(file);
      }
      if (found.length < count) break;
      // Some programs create an object with the name of the folder.
      after ||= ' ';
    }
    return files;
  }

  /** Fewer than `count` only at the end, although a store may give fewer in any answer. */
  async #files(prefix: string, after: string, count: number): Promise<ListedFile[]> {
    // With versioning, SeaweedFS lists a file again that it should start after, unless told this.
    const suffix = isWholeName(after) ? '~' : '';
    const files: ListedFile[] = [];
    let token: string | undefined;
    do {
      const command = new this.#s3.ListObjectsV2Command({
        Bucket: this.#bucket,
        Prefix: prefix,
        StartAfter: after === '' ? undefined : prefix + after + suffix,
        ContinuationToken: token,
        MaxKeys: count - files.length,
        // XML cannot carry every character of a key.
        EncodingType: 'url',
      });
      const answer = await this.#client.send(command).catch((error: SdkError) => {
        if (statusOf(error) !== 404) return this.#fail('cannot be listed', error);
        throw targetError(this.name, 'cannot be used: there is no such bucket');
      });
      for (const { Key = '', StorageClass = '' } of answer.Contents ?? []) {
        const key = answer.EncodingType === 'url' ? unescape(Key.replaceAll('+', ' ')) : Key;
        if (!key.startsWith(prefix)) {
          throw targetError(this.name, 'cannot be used: the store changes its prefix in listings');
        }
        // A slice would keep the whole answer in memory.
        const name = Buffer.from(key.slice(prefix.length)).toString();
        files.push({ name, isArchived: archiveClasses.includes(StorageClass) });
      }
      token = answer.IsTruncated === true ? answer.NextContinuationToken : undefined;
    } while (token !== undefined && files.length < count);
    this.#isBucketKnown = true;
    return files;
  }

  async remove(path: string): Promise<void> {
    await this.#client
      .send(new this.#s3.DeleteObjectCommand(this.#object(path)))
      .catch((error: SdkError) => {
        // For a missing file, Amazon answers 204, and Google Cloud Storage 404.
        if (statusOf(error) === 404 && codeOf(error) !== 'NoSuchBucket') return;
        this.#fail(`cannot be cleaned up (${path})`, error);
      });
  }

  /** A store keeps nothing of an interrupted upload. */
  removeUnfinished(): Promise<void> {
    return Promise.resolve();
  }

  #object(path: string) {
    return { Bucket: this.#bucket, Key: this.#prefix + path };
  }

  #fail(what: string, error: SdkError): never {
    // An answer may repeat the session token, so it does not become the cause.
    if (statusOf(error) !== 0) {
      throw targetError(this.name, `${what}: ${describeRefusal(error, this.#region)}`);
    }
    const reason = error.cause === undefined ? '' : ` (${messageOf(error.cause)})`;
    throw targetError(this.name, `${what}: ${error.message}${reason}`, error);
  }
}
