import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { ManualClock } from '@kiwi/kernel/testing';
import { MockStore, refusal } from '../testing/mock-store.ts';
import type { Answer } from '../testing/mock-store.ts';
import { httpExchange } from './http-exchange.ts';
import { S3Target } from './s3-target.ts';
import type { S3Options } from './s3-target.ts';

const stallMs = 60_000;
let store: MockStore;
let clock: ManualClock;

beforeEach(async () => {
  store = await MockStore.start();
  store.pageSize = 2;
  clock = new ManualClock();
});
afterEach(() => store.stop());

function success(body: string): Answer {
  return (response) => response.end(body);
}

/** It does not pause before a retry. */
function hasty(options: Partial<S3Options> = {}): S3Target {
  return new S3Target({
    bucket: 'bucket',
    prefix: '',
    endpoint: store.endpoint,
    region: 'us-east-1',
    credentials: () => Promise.resolve({ accessKeyId: 'id', secretAccessKey: 'secret' }),
    exchange: httpExchange(clock, stallMs),
    pauseMs: 0,
    ...options,
  });
}

it.each<[string, Answer]>([
  ['503', refusal(503, 'SlowDown')],
  ['500', refusal(500, 'InternalError')],
  ['429', refusal(429, 'TooManyRequests')],
  ['408', refusal(408, 'Timeout')],
  ['a changed upload', refusal(400, 'BadDigest')],
  ['another upload', refusal(409, 'ConditionalRequestConflict')],
  ["a proxy's 502", (response) => response.writeHead(502).end('<html><hr>Bad Gateway</html>')],
  ['an error with status 200', success('<Error><Code>InternalError</Code></Error>')],
  ['such an error in lines', success('<?xml version="1.0"?>\n<Error><Code>X</Code></Error>\n')],
  ['a well-formed page', success('<html><body>Log in</body></html>')],
  ['another page', success('\n<!DOCTYPE html><html><br>Log in')],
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

it('names the reason why it cannot connect', async () => {
  store.stop();
  await expect(hasty().list('log')).rejects.toThrow('ECONNREFUSED');
});

it('takes no part of a listing for the whole, and blames the store', async () => {
  const whole =
    '<?xml version="1.0"?><ListBucketResult><IsTruncated>false</IsTruncated>' +
    '<Contents><Key>log/1</Key></Contents><Contents><Key>log/2</Key></Contents></ListBucketResult>';
  const target = hasty();
  const withoutToken = whole.replace('false', 'true');
  const parts = Array.from(whole, (_, length) => whole.slice(0, length));
  for (const spoiled of [...parts, withoutToken]) {
    store.disturb = (count) => success(count % 2 === 1 ? spoiled : whole);
    expect(await target.list('log')).toEqual(['1', '2']);
  }
  store.disturb = () => success(whole.slice(0, -20));
  await expect(target.list('log')).rejects.toThrow(
    'cannot be listed: the store answered 200 with an incomplete or foreign document.',
  );
});

it('reads a file that looks like an error', async () => {
  const bytes = Buffer.from('<Error><Code>InternalError</Code></Error>');
  await hasty().write('x', bytes);
  expect(await hasty().read('x')).toEqual(bytes);
});

it.each<[string, Answer]>([
  ['stays silent', () => undefined],
  ['stops within its answer', (response) => response.write('x')],
])('gives up after two attempts on a store that %s', async (_, answer) => {
  store.disturb = () => (response) => {
    answer(response);
    void clock.advance(stallMs);
  };
  await expect(hasty().read('x')).rejects.toThrow('timeout: no bytes have moved for 60 s');
  expect([store.requests.length, clock.pendingTimers]).toEqual([2, 0]);
});

it('reads for as long as bytes arrive', async () => {
  let onProgress = (): unknown => undefined;
  const timers = {
    schedule: (ms: number, end: () => void) => (onProgress(), clock.schedule(ms, end)),
  };
  store.disturb = () => (response) => {
    let left = 30;
    // Each byte follows when the client has seen the last one.
    onProgress = async () => {
      await clock.advance(stallMs * 0.4);
      if (left-- > 0) response.write('x');
      else response.end();
    };
    response.flushHeaders();
  };
  expect(await hasty({ exchange: httpExchange(timers, stallMs) }).read('x')).toHaveLength(30);
  expect(store.requests).toHaveLength(1);
});

it('sends a large file with its length, and again after a refusal', async () => {
  const bytes = Buffer.alloc(300_000, 'abcdefg');
  store.disturb = (count) => (count === 1 ? refusal(503, 'SlowDown') : null);
  await hasty().write('x', bytes);
  expect(store.objects.get('x')?.equals(bytes)).toBe(true);
  expect(store.requests[1]?.headers['content-length']).toBe('300000');
});

it.each([
  ['eu-west-1', false, 'https://s3.eu-west-1.amazonaws.com/bucket/x'],
  ['eu-west-1', true, 'https://bucket.s3.eu-west-1.amazonaws.com/x'],
  ['cn-north-1', false, 'https://s3.cn-north-1.amazonaws.com.cn/bucket/x'],
])('addresses Amazon S3 in %s, with virtual hosts = %s', async (region, isVirtual, url) => {
  // This exchange opens no connection.
  const exchange: S3Options['exchange'] = ({ protocol, hostname, path }) => {
    const pieces = [Buffer.from(`${protocol}//${hostname}${path}`)];
    return Promise.resolve({ statusCode: 200, headers: {}, pieces });
  };
  const target = hasty({ endpoint: undefined, region, isVirtual, exchange });
  expect(String(await target.read('x'))).toBe(url);
});
