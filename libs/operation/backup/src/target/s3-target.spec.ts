import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { MockStore, refusal } from '../testing/mock-store.ts';
import { openTarget } from './open-target.ts';
import { S3Target } from './s3-target.ts';

let store: MockStore;

beforeEach(async () => {
  store = await MockStore.start();
  store.pageSize = 2;
});
afterEach(() => store.stop());

const storeAt = (text: string, accessKey = 'id', env = {}) =>
  openTarget(text, { endpoint: store.endpoint, region: '', accessKey, secretKey: 'secret' }, env);

/** It hardly pauses before a retry. */
function hasty(timeoutMs = 60_000): S3Target {
  const place = { bucket: 'bucket', prefix: '', endpoint: store.endpoint, region: 'us-east-1' };
  const keys = { accessKey: 'id', secretKey: 'secret', sessionToken: '' };
  return new S3Target({ ...place, ...keys }, { timeoutMs, pauseMs: 1 });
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
