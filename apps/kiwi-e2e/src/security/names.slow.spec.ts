import { get } from 'node:http';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { KiwiCluster, runKiwi } from '@kiwi/test-cluster';
import { Redis } from 'ioredis';

const basic = (login: string) => ({ authorization: `Basic ${btoa(login)}` });

describe('a node with a password, two shards and data on disk', () => {
  let cluster: KiwiCluster;
  let admin: Redis;
  let reader: Redis;
  let port: number;
  const permitted = ['app:1', 'app:2', 'app:3', 'app:4'];

  beforeAll(async () => {
    cluster = await KiwiCluster.start(1, [
      '--requirepass=pw',
      '--shards=2',
      '--storage-memory-bytes=1mb',
    ]);
    ({ port } = cluster.node(0));
    admin = new Redis(port, { password: 'pw' });
    const tokens = Array.from({ length: 3000 }, (_, i) => `session:tok_${i}`);
    await admin.mset([...permitted, ...tokens].flatMap((key) => [key, 'v'.repeat(1000)]));
    await admin.call(
      'ACL',
      'SETUSER',
      'reader',
      'on',
      '>r',
      '~app:*',
      '+@read',
      '+@connection',
      '+info',
    );
    reader = new Redis(port, { username: 'reader', password: 'r' });
  });
  afterAll(async () => {
    for (const one of [admin, reader]) one.disconnect();
    await cluster.destroy();
  });

  const http = (path: string, headers = {}) =>
    new Promise<string>((resolve, reject) => {
      const options = { host: '127.0.0.1', port, path, headers, agent: false };
      get(options, (response) => resolve(text(response))).on('error', reject);
    });

  it('shows a user only the names of its keys, also in the console', async () => {
    expect((await reader.keys('*')).sort()).toEqual(permitted);
    const pages = (await reader.scanStream({ count: 100 }).toArray()) as string[][];
    expect(pages.flat().sort()).toEqual(permitted);
    expect(permitted).toContain(await reader.randomkey());
    const response = await fetch(`http://127.0.0.1:${port}/console/commands`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...basic('reader:r') },
      body: JSON.stringify({ commands: [['SCAN', '0', 'MATCH', 'session:*', 'COUNT', '9999']] }),
    });
    expect(await response.json()).toEqual({ replies: [['0', []]] });
  });

  it('is not imported as complete through such a user', async () => {
    const source = `redis://reader:r@127.0.0.1:${port}`;
    const target = await KiwiCluster.start(1);
    try {
      const address = `127.0.0.1:${target.node(0).port}`;
      expect(await runKiwi('import', source, '--address', address)).toMatchObject({
        code: 1,
        output: expect.stringMatching(/Imported 4 keys[^]*the keys of database 0 that SCAN hides/),
      });
    } finally {
      await target.destroy();
    }
  });

  it('shows text of users over HTTP only after a login, under a known host name', async () => {
    await expect(admin.eval("return {err='ann@example.com'}", 0)).rejects.toThrow('ann@');
    await admin.call('FT.CREATE', 'patients', 'PREFIX', '1', 'p:', 'SCHEMA', 'name', 'TEXT');
    await admin.call('FEED', 'CREATE', 'payments');
    const names = /ann@example\.com|patients|payments/g;
    const login = basic('default:pw');
    const foreign = { ...login, host: 'foreign.example' };
    expect(new Set((await http('/metrics', login)).match(names)).size).toBe(3);
    for (const headers of [{}, basic('default:wrong'), foreign]) {
      const metrics = await http('/metrics', headers);
      expect(metrics).toContain('kiwi_error_replies_total{prefix="other"');
      expect(metrics + (await http('/cluster/status', headers))).not.toMatch(names);
    }
    expect(await http('/cluster/status', login)).toContain('patients');
    expect(await http('/cluster/settings', foreign)).toContain('does not know the host name');

    // Without a password, anybody can be `default`, so its permissions decide.
    await admin.call('CONFIG', 'SET', 'requirepass', '');
    expect(await http('/metrics')).toContain('payments');
    await admin.call('ACL', 'SETUSER', 'default', 'resetkeys', '~app:*');
    expect(await http('/metrics')).not.toMatch(names);
  });
});
