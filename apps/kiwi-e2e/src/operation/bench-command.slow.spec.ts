import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { KiwiCluster, runKiwi } from '@kiwi/test-cluster';

let cluster: KiwiCluster;
afterEach(() => cluster.destroy());

it('kiwi bench measures SET and GET, and leaves no keys behind', async () => {
  cluster = await KiwiCluster.start(1);
  const { port } = cluster.node(0);
  const client = await RespClient.connect({ port });
  await client.command('SET', 'own', 'key');
  const options = ['--address', `127.0.0.1:${port}`, '--json', '--seconds', '1', '--clients', '3'];
  const { code, output } = await runKiwi('bench', ...options);
  expect(code).toBe(0);
  const figures = JSON.parse(output) as Record<string, { perSecond: number; p50Ms: number }>;
  expect(Object.keys(figures)).toEqual(['SET', 'GET']);
  for (const { perSecond, p50Ms } of Object.values(figures)) {
    expect(perSecond).toBeGreaterThan(0);
    expect(p50Ms).toBeGreaterThan(0);
  }
  expect(plainReply(await client.command('KEYS', '*'))).toEqual(['own']);
  await client.close();
});

it('import and bench find a node with a password by its configuration', async () => {
  cluster = await KiwiCluster.start(1, ['--requirepass=secret-1']);
  const file = (name: string): string => join(cluster.directory, name);
  const { port } = cluster.node(0);
  await writeFile(file('kiwi.conf'), `[server]\nport = ${port}\nrequirepass = "secret-1"\n`);
  await writeFile(file('appendonly.aof'), 'SET own key\r\n');
  const run = (...args: string[]) => runKiwi(...args, '--config', file('kiwi.conf'));
  expect((await run('import', file('appendonly.aof'))).output).toMatch(/^Imported 1 key /m);
  expect((await run('bench', '--seconds', '1', '--clients', '1')).code).toBe(0);
  const twice = await run('bench', '--address', 'localhost');
  expect(twice).toMatchObject({ code: 1, output: expect.stringContaining('Use one of them') });
});
