import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { inspect } from 'node:util';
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
    const isSts = query.get('RoleArn') === 'arn';
    const denial = '<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>';
    if (token === 'revoked')
      return response.writeHead(403).end(isSts ? denial : '{"Code":"AccessDenied"}');
    const Expiration = new Date(Date.now() + hourMs).toISOString();
    const fields = { AccessKeyId: 'id', SecretAccessKey: 'a/b+c', Expiration };
    const json = JSON.stringify({ ...fields, Token: token });
    const all = Object.entries({ ...fields, SessionToken: token });
    const xml = ['Credentials', 'AssumeRoleWithWebIdentityResult', 'Response'].reduce(
      (content, name) => `<${name}>${content}</${name}>`,
      all.map(([name, value]) => `<${name}>${value}</${name}>\n`).join(''),
    );
    const answer = isSts ? xml : json;
    return response.end(token === 'garbled' ? answer.slice(answer.indexOf('a/b+c')) : answer);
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
    await expect(sessionAt(2, 'revoked')).rejects.toThrow('403 AccessDenied');
    expect((await sessionAt(2, 'third'))[0]).toBe('third');
  });

  it('keeps an answer that it cannot read out of its error', async () => {
    await writeFile(file(), 'garbled');
    const env = { ...variables(), AWS_ENDPOINT_URL_S3: store.endpoint };
    const error = await openTarget('s3://bucket', access, env)
      .read('a')
      .catch((one: unknown) => one);
    expect(inspect(error, { depth: 9, showHidden: true })).toMatch(/^(?![^]*a\/b\+c).*answered/);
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

// These targets are only opened, which sends no request.
it("prefers a path at ECS's agent to a URL, but never takes a host from it", () => {
  const open = (path: string) => () =>
    openTarget('s3://bucket', access, {
      AWS_CONTAINER_CREDENTIALS_FULL_URI: 'no URL',
      AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: path,
    });
  expect(open('')).toThrow('AWS_CONTAINER_CREDENTIALS_FULL_URI is a URL');
  expect(open('/v2/credentials/id')).not.toThrow();
  expect(open('.invalid/')).toThrow('must begin with a slash');
});

describe('The settings of other tools of AWS', () => {
  /** It stands for the metadata service, and for every endpoint that Kiwi was not given. */
  let other: MockStore;
  const before = { ...process.env };
  const settings = () => ({
    AWS_EC2_METADATA_SERVICE_ENDPOINT: other.endpoint,
    AWS_ENDPOINT_URL: other.endpoint,
    AWS_CONFIG_FILE: join(folder, 'config'),
    AWS_DEFAULTS_MODE: 'auto',
    AWS_USE_FIPS_ENDPOINT: 'true',
    AWS_USE_DUALSTACK_ENDPOINT: 'true',
    AWS_REQUEST_CHECKSUM_CALCULATION: 'WHEN_SUPPORTED',
    AWS_MAX_ATTEMPTS: 'many',
  });
  beforeAll(async () => {
    other = await MockStore.start();
    Object.assign(process.env, settings());
  });
  afterAll(() => {
    for (const name of Object.keys(settings())) delete process.env[name];
    Object.assign(process.env, before);
    other.stop();
  });

  it.each([webIdentity, container])('change no request', async (variables) => {
    await writeFile(file(), 'token');
    const env = { ...variables(), AWS_ENDPOINT_URL_S3: store.endpoint };
    await openTarget('s3://bucket', access, env).write('a', Buffer.of(1));
    expect(other.requests).toEqual([]);
  });

  it.each([
    'role_arn = arn\ncredential_source = Ec2InstanceMetadata',
    'role_arn = arn\nweb_identity_token_file = FOLDER/token',
    'credential_process = touch FOLDER/ran',
    'sso_start_url = http://127.0.0.1\nsso_account_id = 1\nsso_region = a\nsso_role_name = b',
  ])('give no credentials through a profile with %j', async (lines) => {
    const profiles = join(folder, 'credentials');
    await writeFile(profiles, `[default]\n${lines.replace('FOLDER', folder)}\n`);
    const env = { AWS_SHARED_CREDENTIALS_FILE: profiles, AWS_ENDPOINT_URL_S3: store.endpoint };
    await expect(openTarget('s3://bucket', access, env).read('a')).rejects.toThrow(
      'the profile [default] needs aws_access_key_id',
    );
    expect([other.requests, existsSync(join(folder, 'ran'))]).toEqual([[], false]);
  });
});
