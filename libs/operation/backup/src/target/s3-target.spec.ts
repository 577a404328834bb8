import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { systemNames } from '@kiwi/kernel/names';
import type { BackupTarget } from '../backup-target.ts';
import { claimTarget, readOwner } from '../format/claim.ts';
import { MockStore, refusal } from '../testing/mock-store.ts';
import { openTarget } from './open-target.ts';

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
});

it('removes a missing file from a store that answers 404, but not from a missing bucket', async () => {
  for (const answer of [refusal(404, 'NoSuchKey'), refusal(404, '')]) {
    store.disturb = () => answer;
    await expect(storeAt('s3://bucket').remove('x')).resolves.toBeUndefined();
  }
  store.disturb = () => null;
  await expect(storeAt('s3://missing').remove('x')).rejects.toThrow('answered 404 NoSuchBucket');
});

it.each([true, false])(
  'takes any printable prefix, with encoded keys = %s',
  async (encodesKeys) => {
    store.encodesKeys = encodesKeys;
    const prefix = ' !"#$%&\'()*+,-.:;<=>?@[\\]^_`{|}~%41&amp;é😀//...';
    const target = storeAt(`s3://bucket/${prefix}`);
    for (const name of ['1', '2', '3']) await target.write(`log/${name}`, Buffer.from(name));
    expect(store.objects.has(`${prefix}/log/1`)).toBe(true);
    expect(await target.list('log')).toEqual(['1', '2', '3']);
    expect(await target.page?.('log', { after: '2', limit: 5 })).toMatchObject([{ name: '3' }]);
    expect(await target.read('log/2')).toEqual(Buffer.from('2'));
  },
);

it.each([
  ['./a', 'the folder "."'],
  ['a/../b', 'the folder ".."'],
  ['a\n', 'the character U+000A'],
  ['a\x01b', 'the character U+0001'],
  ['a\uffff', 'the character U+FFFF'],
  ['a\ud800', 'the character U+D800'],
])('refuses the prefix %j, and names %s', (prefix, what) => {
  expect(() => storeAt(`s3://bucket/${prefix}`)).toThrow(`must not have ${what}`);
});

it("lists past another program's key that XML cannot carry", async () => {
  const names = ['1', '1\x01', '12', '2'];
  for (const name of names) store.objects.set(`log/${name}`, Buffer.of(1));
  expect(await storeAt('s3://bucket').list('log')).toEqual(names);
});

it('refuses a store that lists keys under another prefix', async () => {
  const content = '<IsTruncated>false</IsTruncated><Contents><Key>a/b/log/1</Key></Contents>';
  store.disturb = () => (response) => response.end(`<List>${content}</List>`);
  await expect(storeAt('s3://bucket/a//b').list('log')).rejects.toThrow('changes its prefix');
});

it('keeps an answer that repeats the credentials out of its error', async () => {
  const fields = '<Code>InvalidToken</Code><Message>hidden</Message><Token-0>hidden</Token-0>';
  store.disturb = () => (response) => response.writeHead(400).end(`<Error>${fields}</Error>`);
  const error = await storeAt('s3://bucket')
    .read('x')
    .catch((thrown: unknown) => thrown);
  expect(inspect(error, { depth: 9, showHidden: true })).toMatch(/^(?![^]*hidden).*InvalidToken/);
});

it('signs for a region of any name', async () => {
  await storeAt('s3://bucket', 'id', { AWS_REGION: 'eu_west' }).list('log');
  expect(store.requests[0]?.headers.authorization).toContain('/eu_west/s3/');
});

it('names the region of the bucket', async () => {
  store.disturb = () => refusal(301, 'PermanentRedirect', { 'x-amz-bucket-region': 'eu-west-1' });
  await expect(storeAt('s3://bucket').list('log')).rejects.toThrow(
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
  await storeAt('s3://bucket').write('x', Buffer.from('x'), 'unless-present');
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
