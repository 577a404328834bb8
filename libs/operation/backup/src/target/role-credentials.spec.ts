import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { MockStore } from '../testing/mock-store.ts';
import { checkTarget, openTarget } from './open-target.ts';

const hourMs = 3_600_000;
const access = { endpoint: '', region: '', accessKey: '', secretKey: '' };
/** It stands for both STS and a container's agent, and makes a session of each token. */
const issuer = createServer((request, response) => {
  void text(request).then((body) => {
    const query = new URLSearchParams(body);
    const token = request.headers.authorization ?? query.get('WebIdentityToken');
    asked++;
    if (token === 'revoked') return response.writeHead(403).end('<Code>AccessDenied</Code>');
    const Expiration = new Date(Date.now() + hourMs).toISOString();
    const fields = { AccessKeyId: 'id', SecretAccessKey: 'a/b+c', Expiration };
    if (query.get('RoleArn') !== 'arn')
      return response.end(JSON.stringify({ ...fields, Token: token }));
    const all = Object.entries({ ...fields, SessionToken: token });
    return response.end(all.map(([name, value]) => `<${name}>${value}</${name}>\n`).join(''));
  });
});
let asked = 0;
let store: MockStore;
let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kiwi-role-'));
  store = await MockStore.start();
  await once(issuer.listen(0, '127.0.0.1'), 'listening');
});
afterEach(() => void jest.restoreAllMocks());
afterAll(async () => {
  store.stop();
  issuer.close().closeAllConnections();
  await rm(folder, { recursive: true });
});

const url = () => `http://127.0.0.1:${(issuer.address() as AddressInfo).port}`;
const file = () => join(folder, 'token');
const container = () => ({
  AWS_CONTAINER_CREDENTIALS_FULL_URI: url(),
  AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: file(),
});
const webIdentity = () => ({
  AWS_ENDPOINT_URL_STS: url(),
  AWS_WEB_IDENTITY_TOKEN_FILE: file(),
  AWS_ROLE_ARN: 'arn',
});

describe.each([
  ['web identity', webIdentity],
  ['a container', container],
])('A role of %s', (_, variables) => {
  it('is renewed before it expires, and outlasts a failure of its issuer until then', async () => {
    const env = { ...variables(), AWS_ENDPOINT_URL_S3: store.endpoint };
    const target = openTarget('s3://bucket', access, env);
    const startMs = Date.now();
    const sessionAt = async (hours: number, token: string) => {
      await writeFile(file(), `${token}\n`);
      jest.spyOn(Date, 'now').mockReturnValue(startMs + hours * hourMs);
      await Promise.all([target.write('a', Buffer.of(1)), target.write('b', Buffer.of(1))]);
      return [store.requests.at(-1)?.headers['x-amz-security-token'], asked];
    };
    asked = 0;
    expect([await checkTarget('s3://bucket', access, env), asked]).toEqual([[], 0]);
    expect(await sessionAt(0, 'first')).toEqual(['first', 1]);
    expect(await sessionAt(0.9, 'second')).toEqual(['first', 1]);
    expect(await sessionAt(0.95, 'second')).toEqual(['second', 2]);
    expect(await sessionAt(1.9, 'revoked')).toEqual(['second', 3]);
    await expect(sessionAt(2, 'revoked')).rejects.toThrow('answered 403 AccessDenied');
    expect((await sessionAt(2, 'third'))[0]).toBe('third');
  });
});

it('never falls back to another identity', async () => {
  await writeFile(file(), 'token');
  const env = { ...container(), ...webIdentity(), AWS_ENDPOINT_URL_S3: store.endpoint };
  const lost = { ...env, AWS_WEB_IDENTITY_TOKEN_FILE: join(folder, 'missing') };
  await expect(openTarget('s3://bucket', access, lost).read('a')).rejects.toThrow('ENOENT');
  const open = (more: object) => () => openTarget('s3://bucket', access, { ...env, ...more });
  expect(open({ AWS_ROLE_ARN: '' })).toThrow('needs AWS_ROLE_ARN');
  expect(open({ AWS_ACCESS_KEY_ID: 'id' })).toThrow('needs credentials');
});

it('refuses at once to send a token to another host without TLS', () => {
  const env = { AWS_CONTAINER_CREDENTIALS_FULL_URI: 'http://127.0.0.1.invalid/role' };
  expect(() => openTarget('s3://bucket', access, env)).toThrow('needs https');
});
