import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { KiwiCluster } from '@kiwi/test-cluster';
import { Redis } from 'ioredis';

const password = 'correct horse';
const basic = (user: string, secret: string): string =>
  `Basic ${Buffer.from(`${user}:${secret}`).toString('base64')}`;
const admin = basic('default', password);

describe('the web console of a node with a password', () => {
  let cluster: KiwiCluster;
  let redis: Redis;
  beforeAll(async () => {
    cluster = await KiwiCluster.start(1, [`--requirepass=${password}`]);
    redis = new Redis(cluster.node(0).port, { password });
    await redis.call('ACL', 'SETUSER', 'reader', 'on', '>pass', '~app:*', '+get', '+set');
  });
  afterAll(async () => {
    redis.disconnect();
    await cluster.destroy();
  });

  const url = (path: string): string => `http://127.0.0.1:${cluster.node(0).port}${path}`;
  const get = (path: string, headers: Record<string, string> = {}): Promise<Response> =>
    fetch(url(path), { headers, redirect: 'manual' });
  const post = (body: unknown, headers: Record<string, string> = {}): Promise<Response> =>
    fetch(url('/console/commands'), {
      method: 'POST',
      headers: { 'content-type': 'application/json', authorization: admin, ...headers },
      body: typeof body === 'string' ? body : JSON.stringify(body),
    });
  const run = async (commands: readonly string[][], user = admin): Promise<unknown> => {
    const response = await post({ commands }, { authorization: user });
    return ((await response.json()) as { replies: unknown }).replies;
  };

  it('does not run a repeated request again', async () => {
    const send = async (id: string) => (await post({ id, commands: [['INCR', 'typed']] })).json();
    expect(await send('a')).toEqual({ replies: [1] });
    expect(await send('a')).toEqual({
      replies: [{ error: expect.stringMatching(/^INDETERMINATE/) }],
    });
    expect(await send('b')).toEqual({ replies: [2] });
    expect(await run([['GETDEL', 'typed']])).toEqual(['2']);
  });

  it('runs no write that was meant for another process, which may have run it', async () => {
    const session = await get('/console/session', { authorization: admin });
    const { process: own } = (await session.json()) as { process: string };
    const send = async (process: string) =>
      (await post({ id: 'c', process, commands: [['INCR', 'sent']] })).json();
    expect(await send('another')).toEqual({
      replies: [{ error: expect.stringMatching(/^INDETERMINATE .*sticky sessions/) }],
    });
    expect(await send(own)).toEqual({ replies: [1] });
  });

  it('serves its page to browsers, and nothing from elsewhere', async () => {
    const page = await get('/', { accept: 'text/html' });
    expect(page.headers.get('content-type')).toBe('text/html; charset=utf-8');
    expect(page.headers.get('content-security-policy')).toContain("script-src 'self'");
    const html = await page.text();
    const files = [...html.matchAll(/(?:src|href)="(\/[^"]+)"/g)].map(([, path = '']) => path);
    expect(files).toContain('/console/main.js');
    for (const file of files) expect([file, (await get(file)).status]).toEqual([file, 200]);
    expect(html).not.toMatch(/https?:/);
    expect((await get('/console/../package.json')).status).toBe(401);
    expect((await get('/console/../package.json', { authorization: admin })).status).toBe(404);
    expect((await fetch(url('/'))).headers.get('content-type')).toContain('application/json');
  });

  it('tells nothing without a password', async () => {
    for (const path of ['/console/session', '/console/stream']) {
      const refused = await get(path);
      expect([path, refused.status]).toEqual([path, 401]);
      expect(refused.headers.get('www-authenticate')).toBe('Basic realm="kiwi"');
    }
    const wrong = basic('default', 'wrong');
    expect((await post({ commands: [['PING']] }, { authorization: wrong })).status).toBe(401);
  });

  it('runs commands as their user, byte for byte', async () => {
    expect(
      await run([
        ['SET', 'app:1', '\x00\xff'],
        ['GET', 'app:1'],
        ['ACL', 'WHOAMI'],
      ]),
    ).toEqual(['OK', '\x00\xff', 'default']);
    const reader = basic('reader', 'pass');
    expect(await run([['GET', 'app:1'], ['GET', 'other'], ['FLUSHALL']], reader)).toEqual([
      '\x00\xff',
      { error: expect.stringMatching(/^NOPERM /) },
      { error: expect.stringMatching(/^NOPERM /) },
    ]);
    const session = await (await get('/console/session', { authorization: reader })).json();
    expect(session).toMatchObject({ user: 'reader', commands: ['set'], databases: 16 });
    const [refusal] = (await redis.call('ACL', 'LOG', '1')) as string[][];
    expect(refusal?.join(' ')).toContain('name=kiwi-console');
  });

  it('leaves no connection behind', async () => {
    expect(await run([['SUBSCRIBE', 'news'], ['PING']])).toHaveLength(2);
    expect(String(await redis.client('LIST'))).not.toContain('kiwi-console');
  });

  it.each([
    ['{"commands":', 400],
    [{}, 400],
    [{ commands: [] }, 400],
    [{ commands: [[]] }, 400],
    [{ commands: [['GET', 1]] }, 400],
    [{ commands: [['GET', '€']] }, 400],
    [{ commands: [['PING']], database: -1 }, 400],
    [{ commands: new Array(1_001).fill(['PING']) }, 400],
  ])('refuses %.60j', async (body, status) => {
    const response = await post(body);
    const answer = (await response.json()) as { error: { message: string } };
    expect([response.status, typeof answer.error.message]).toEqual([status, 'string']);
  });

  it('runs nothing for a page of another origin', async () => {
    const body = { commands: [['SET', 'app:1', 'changed']] };
    expect((await post(body, { origin: 'http://evil.example' })).status).toBe(403);
    expect((await post(body, { 'content-type': 'text/plain' })).status).toBe(415);
    expect(await redis.get('app:1')).not.toBe('changed');
  });

  it('asks browsers for another user until they send one', async () => {
    const leave = '/console/login?leave=default';
    expect((await get(leave)).status).toBe(401);
    expect((await get(leave, { authorization: admin })).status).toBe(401);
    const other = await get(leave, { authorization: basic('reader', 'pass') });
    expect([other.status, other.headers.get('location')]).toEqual([303, '/']);
  });

  it('ends the stream of a user who was deleted, and all streams when the node stops', async () => {
    await redis.call('ACL', 'SETUSER', 'guest', 'on', '>pass');
    // The headers arrive once a stream is admitted, and its text once it has ended.
    const guest = await get('/console/stream', { authorization: basic('guest', 'pass') });
    const stays = await get('/console/stream', { authorization: admin });
    await redis.call('ACL', 'DELUSER', 'guest');
    expect(await guest.text()).toMatch(/^: kiwi\n\n/);
    const stopped = cluster.node(0).stop();
    expect(await stays.text()).toMatch(/^: kiwi\n\ndata: \{.*"isFirst":true/);
    expect(await stopped).toBe(0);
  });
});
