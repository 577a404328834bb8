import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { systemNames } from '@kiwi/kernel/names';
import type { BackupTarget } from '../backup-target.ts';
import { claimTarget, readOwner } from '../format/claim.ts';
import { MockStore, refusal } from '../testing/mock-store.ts';
import { openTarget } from './open-target.ts';
import { S3Target } from './s3-target.ts';

let store: MockStore;
let folder: string;

beforeEach(async () => {
  store = await MockStore.start();
  folder = await mkdtemp(join(tmpdir(), 'kiwi-store-'));
  store.pageSize = 2;
});
afterEach(async () => {
  jest.restoreAllMocks();
  store.stop();
  await rm(folder, { recursive: true });
});

const storeAt = (text: string, accessKey = 'id', env = {}) =>
  openTarget(text, { endpoint: store.endpoint, region: '', accessKey, secretKey: 'secret' }, env);

/** It hardly pauses before a retry. */
function hasty(timeoutMs = 60_000): S3Target {
  const place = {
    bucket: 'bucket',
    prefix: '',
    bucketUrl: `${store.endpoint}/bucket`,
    region: 'us-east-1',
  };
  const keys = { accessKey: 'id', secretKey: 'secret', sessionToken: '' };
  return new S3Target(
    { ...place, credentials: () => Promise.resolve(keys) },
    { timeoutMs, pauseMs: 1 },
  );
}

it('stores, lists, reads and removes files below its prefix', async () => {
  const target = storeAt('s3://bucket/kiwi/prod/');
  expect(target.name).toBe('s3://bucket/kiwi/prod');
  expect(await target.read('log/1')).toBeNull();
  expect(await target.list('log')).toEqual([]);
  for (const name of ['3', '1', '2']) await target.write(`log/${name}`, Buffer.from([0, 255, 10]));
  await target.write('data/x', Buffer.from('x'));
  expect([...store.objects.keys()]).toContain('kiwi/prod/log/1');
  expect(await target.list('log')).toEqual(['1', '2', '3']);
  expect(await target.read('log/1')).toEqual(Buffer.from([0, 255, 10]));
  await target.remove('log/1');
  await target.remove('log/1');
  expect(await target.list('log')).toEqual(['2', '3']);
});

it('says why the store refuses', async () => {
  await expect(storeAt('s3://missing').read('x')).rejects.toThrow(
    'The backup in s3://missing cannot be used: there is no such bucket.',
  );
  await expect(storeAt('s3://bucket', 'stranger').write('x', Buffer.from(''))).rejects.toThrow(
    'The backup in s3://bucket cannot be written (x): the store answered 403 AccessDenied.',
  );
  store.stop();
  await expect(hasty().list('log')).rejects.toThrow('ECONNREFUSED');
});

it.each<[string, ReturnType<typeof refusal>]>([
  ['503', refusal(503, 'SlowDown')],
  ['500', refusal(500, 'InternalError')],
  ['a reset', (response) => response.destroy()],
  [
    'half an answer',
    (response) =>
      response.writeHead(200, { 'content-length': 9 }).write('x', () => response.destroy()),
  ],
])('works when every other request meets %s', async (_, fault) => {
  store.disturb = (count) => (count % 2 === 1 ? fault : null);
  const target = hasty();
  for (const name of ['1', '2', '3', '4']) await target.write(`log/${name}`, Buffer.from(name));
  await target.remove('log/4');
  expect(await target.list('log')).toEqual(['1', '2', '3']);
  expect(await target.read('log/2')).toEqual(Buffer.from('2'));
});

it('gives up after six attempts, and does not repeat what cannot pass', async () => {
  store.disturb = () => refusal(503, 'SlowDown');
  await expect(hasty().read('x')).rejects.toThrow('the store answered 503 SlowDown');
  expect(store.requests).toHaveLength(6);
  store.disturb = () => refusal(400, 'ExpiredToken');
  await expect(hasty().read('x')).rejects.toThrow('a new AWS_SESSION_TOKEN');
  expect(store.requests).toHaveLength(7);
});

it('gives up on a store that stays silent', async () => {
  store.disturb = () => () => undefined;
  await expect(hasty(50).read('x')).rejects.toThrow('timeout');
});

it('names the region of the bucket', async () => {
  store.disturb = () => refusal(301, 'PermanentRedirect', { 'x-amz-bucket-region': 'eu-west-1' });
  await expect(hasty().list('log')).rejects.toThrow(
    '301 PermanentRedirect. The bucket is in the region eu-west-1, not us-east-1.',
  );
});

it('signs every request with the session token, but only for the key that it belongs to', async () => {
  const env = { AWS_ACCESS_KEY_ID: 'id', AWS_SESSION_TOKEN: 'token' };
  const target = storeAt('s3://bucket', '', env);
  await target.write('x', Buffer.from('x'));
  await Promise.all([target.read('x'), target.list('log')]);
  await target.remove('x');
  expect(store.requests).toHaveLength(4);
  for (const { headers } of store.requests) {
    expect(headers['x-amz-security-token']).toBe('token');
    expect(headers.authorization).toMatch(/SignedHeaders=\S*x-amz-security-token/);
  }
  await storeAt('s3://bucket', 'id', { ...env, AWS_ACCESS_KEY_ID: 'other' }).list('log');
  expect(store.requests.at(-1)?.headers['x-amz-security-token']).toBeUndefined();
});

it('refuses a password in the endpoint without repeating it', () => {
  const endpoint = store.endpoint.replace('//', '//ann:hidden@');
  const access = { endpoint, region: '', accessKey: 'id', secretKey: 'secret' };
  expect(() => openTarget('s3://bucket', access, {})).toThrow(/^(?!.*hidden).*name or password/);
});

it.each([
  ['s3://', 'a backup goes to a directory or to s3://bucket/prefix'],
  ['ftp://host/x', 'a backup goes to a directory or to s3://bucket/prefix'],
  ['s3://bucket', 's3://bucket needs credentials'],
])('%s without credentials is refused: %s', (text, message) => {
  const nothing = { endpoint: '', region: '', accessKey: '', secretKey: '' };
  expect(() => openTarget(text, nothing, {})).toThrow(message);
});

it('reads for as long as bytes arrive, and gives up when they stop', async () => {
  store.disturb = () => (response) => {
    let left = 30;
    const drip = setInterval(() => (left-- > 0 ? response.write('x') : response.end()), 25);
    response.on('close', () => clearInterval(drip));
  };
  expect(await hasty(500).read('x')).toHaveLength(30);
  store.disturb = () => (response) => response.write('x');
  await expect(hasty(50).read('x')).rejects.toThrow('no bytes have moved');
});

it('sends a large file with its length, and again after a refusal', async () => {
  const bytes = Buffer.alloc(300_000, 'abcdefg');
  store.disturb = (count) => (count === 1 ? refusal(503, 'SlowDown') : null);
  await hasty().write('x', bytes);
  expect(store.objects.get('x')?.equals(bytes)).toBe(true);
  expect(store.requests[1]?.headers['content-length']).toBe('300000');
});

it('names the bucket in the host on request', async () => {
  jest.spyOn(systemNames, 'addresses').mockResolvedValue(['127.0.0.1']);
  store.disturb = () => (response) => response.end('x');
  const { port } = new URL(store.endpoint);
  const access = { region: '', accessKey: 'id', secretKey: 'secret', addressing: 'virtual' };
  const at = (endpoint: string) => openTarget('s3://bucket/kiwi', { ...access, endpoint }, {});
  await at(`http://store.invalid:${port}/`).read('log/1');
  expect(store.requests[0]?.headers.host).toBe(`bucket.store.invalid:${port}`);
  expect(store.requests[0]?.url).toBe('/kiwi/log/1');
  for (const host of ['127.0.0.1', '[::1]']) expect(() => at(`http://${host}`)).toThrow('no host');
});

it.each(['a store', 'a directory'])('the first of two claims wins in %s', async (kind) => {
  const open = (): BackupTarget => storeAt(kind === 'a store' ? 's3://bucket' : folder);
  const early = open();
  const late = open();
  // The late cluster has seen an empty place when the early one claims it.
  late.write = async (...args) => {
    await claimTarget(early, { clusterId: 'early', release: '1' });
    await early.write(...args);
  };
  await expect(claimTarget(late, { clusterId: 'late', release: '1' })).rejects.toThrow(
    'holds the backup of the cluster early',
  );
  expect(await readOwner(early)).toBe('early');
});

it('writes to a store that knows no conditions', async () => {
  store.disturb = () =>
    store.requests.at(-1)?.headers['if-none-match'] ? refusal(501, 'NotImplemented') : null;
  await hasty().write('x', Buffer.from('x'), 'unless-present');
  expect(store.objects.has('x')).toBe(true);
});

it('follows a file of credentials, and keeps the last ones while it is being written', async () => {
  const file = join(folder, 'credentials');
  const access = { endpoint: store.endpoint, region: '', accessKey: '', secretKey: '' };
  const env = { AWS_SHARED_CREDENTIALS_FILE: file, AWS_PROFILE: 'kiwi' };
  const target = openTarget('s3://bucket', access, env);
  const tokenWith = async (text: string) => {
    await writeFile(file, `[default]\naws_access_key_id=x\naws_secret_access_key=y\n${text}`);
    await target.list('log');
    return store.requests.at(-1)?.headers['x-amz-security-token'];
  };
  const keys = '[kiwi]\r\naws_access_key_id = id\r\naws_secret_access_key = secret\r\n';
  await expect(target.list('log')).rejects.toThrow(`${file} gives no credentials (ENOENT`);
  await expect(tokenWith('')).rejects.toThrow('the profile [kiwi] needs');
  expect(await tokenWith(`${keys}aws_session_token = one==`)).toBe('one==');
  expect(await tokenWith('[kiwi]')).toBe('one==');
  expect(await tokenWith(`${keys}aws_session_token = two`)).toBe('two');
});

it('takes an empty profile or region as not set', async () => {
  const file = join(folder, 'credentials');
  await writeFile(file, '[default]\naws_access_key_id=id\naws_secret_access_key=secret\n');
  const access = { endpoint: '', region: '', accessKey: '', secretKey: '' };
  const empty = { AWS_PROFILE: '', AWS_REGION: '' };
  const env = { ...empty, AWS_SHARED_CREDENTIALS_FILE: file, AWS_ENDPOINT_URL: store.endpoint };
  expect(await openTarget('s3://bucket', access, env).list('log')).toEqual([]);
  expect(store.requests[0]?.headers.authorization).toContain('/us-east-1/');
});
