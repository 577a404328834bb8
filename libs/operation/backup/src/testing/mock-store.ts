import { createHash } from 'node:crypto';
import { createServer } from 'node:http';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { AgedTarget } from './aged-target.ts';

export type Answer = (response: ServerResponse) => void;

/** They give a listing the size that it has in S3. */
const details =
  '<LastModified>2027-01-01T00:00:00.000Z</LastModified>' +
  `<ETag>&quot;${'0'.repeat(32)}&quot;</ETag><Size>1000</Size>`;

const inXml = (text: string) =>
  text.replace(/["&'<>]/g, (one) => `&#${one.charCodeAt(0)};`).replace(/\p{Cc}/gu, '\ufffd');

/** An answer with an error of S3. */
export function refusal(status: number, code: string, headers = {}): Answer {
  return (response) =>
    response.writeHead(status, headers).end(`<Error><Code>${code}</Code></Error>`);
}

/**
 * An S3-compatible store with the bucket `bucket` and the key `id`. It demands `Content-MD5`, as a
 * bucket with Object Lock does, and rejects newer checksums, as many other stores do.
 */
export class MockStore {
  readonly objects = new Map<string, Buffer>();
  /** The keys of the objects that are listed, but cannot be read. */
  readonly archived = new Set<string>();
  /** The keys of the objects that can be read, but are not listed. */
  readonly unlisted = new Set<string>();
  /**
   * With a set, deletions leave markers. As in SeaweedFS 4.18, they count against the limit of a
   * listing, which then claims to be complete.
   */
  markers: Set<string> | null = null;
  readonly requests: IncomingMessage[] = [];
  /** The number of keys on one page of a listing. */
  pageSize = 1000;
  /** May answer a request in place of the store. It gets the number of the request, from 1. */
  disturb: (count: number) => Answer | null = () => null;
  readonly #server = createServer((request, response) => void this.#receive(request, response));
  /** Otherwise it ignores `encoding-type`, and escapes keys only as far as XML can. */
  encodesKeys = true;
  endpoint = '';
  /** It has the bucket's files in place of `objects`. */
  history: AgedTarget | null = null;

  static async start(): Promise<MockStore> {
    const store = new MockStore();
    await new Promise<void>((resolve) => store.#server.listen(0, '127.0.0.1', resolve));
    store.endpoint = `http://127.0.0.1:${(store.#server.address() as AddressInfo).port}`;
    return store;
  }

  stop(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  async #receive(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const pieces: Buffer[] = [];
    for await (const piece of request) pieces.push(piece as Buffer);
    const count = this.requests.push(request);
    (this.disturb(count) ?? (await this.#answer(request, Buffer.concat(pieces))))(response);
  }

  async #answer({ url = '', method, headers }: IncomingMessage, body: Buffer): Promise<Answer> {
    const { pathname, searchParams } = new URL(url, this.endpoint);
    const [, bucket, ...path] = decodeURIComponent(pathname).split('/');
    const key = path.join('/');
    if (!headers.authorization?.includes('Credential=id/')) return refusal(403, 'AccessDenied');
    if (bucket !== 'bucket') return refusal(404, 'NoSuchBucket');
    if (Object.keys(headers).some((name) => /^x-amz-(?:.*checksum|trailer)/.test(name))) {
      return refusal(501, 'NotImplemented');
    }
    if (key === '') {
      const list = await this.#list(searchParams);
      return (response) => response.end(list);
    }
    if (method === 'GET') {
      if (this.archived.has(key)) return refusal(403, 'InvalidObjectState');
      const found = this.history ? await this.history.read(key) : this.objects.get(key);
      if (!found) return refusal(404, 'NoSuchKey');
      return (response) => response.setHeader('etag', '"0"').end(found);
    }
    if (headers['if-none-match'] === '*' && this.objects.has(key)) {
      return refusal(412, 'PreconditionFailed');
    }
    const checksum = createHash('md5').update(body).digest('base64');
    if (this.history)
      await (method === 'DELETE' ? this.history.remove(key) : this.history.write(key, body));
    else if (method === 'DELETE') this.objects.delete(key);
    else if (headers['content-md5'] === checksum) this.objects.set(key, body);
    else return refusal(400, 'InvalidRequest');
    this.archived.delete(key);
    if (method === 'DELETE') this.markers?.add(key);
    else this.markers?.delete(key);
    return (response) => response.writeHead(method === 'DELETE' ? 204 : 200).end();
  }

  /** The first keys with a prefix after another key. There may be more than the limit. */
  async #keys(prefix: string, after: string, limit: number): Promise<string[]> {
    if (this.history === null) {
      const keys = [...this.objects.keys(), ...(this.markers ?? [])];
      const listed = keys.filter((key) => !this.unlisted.has(key));
      return listed.filter((key) => key.startsWith(prefix) && key > after).sort();
    }
    const range = { after: after.slice(prefix.length), limit };
    return (await this.history.page(prefix.slice(0, -1), range)).map(({ name }) => prefix + name);
  }

  async #list(query: URLSearchParams): Promise<string> {
    const token = Buffer.from(query.get('continuation-token') ?? '', 'base64').toString();
    const after = token || (query.get('start-after') ?? '');
    const isEncoded = this.encodesKeys && query.get('encoding-type') === 'url';
    const limit = Math.min(this.pageSize, Number(query.get('max-keys')));
    const names = await this.#keys(query.get('prefix') ?? '', after, limit + 1);
    const scanned = names.slice(0, limit);
    const page = scanned.filter((name) => this.markers?.has(name) !== true);
    const contents = page.map((name) => {
      const kind = this.archived.has(name) ? 'GLACIER' : 'STANDARD';
      const key = isEncoded ? encodeURIComponent(name).replaceAll('%20', '+') : inXml(name);
      return `<Contents><Key>${key}</Key>${details}<StorageClass>${kind}</StorageClass></Contents>`;
    });
    const isTruncated = names.length > page.length && page.length === scanned.length;
    const next = Buffer.from(page.at(-1) ?? '').toString('base64');
    const more = isTruncated ? `<NextContinuationToken>${next}</NextContinuationToken>` : '';
    const encoding = isEncoded ? '<EncodingType>url</EncodingType>' : '';
    const content = `<IsTruncated>${isTruncated}</IsTruncated>${contents.join('')}${more}`;
    return `<ListBucketResult>${content}${encoding}</ListBucketResult>`;
  }
}
