import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { OracleServer } from '@kiwi/redis-oracle';
import { ask, KiwiCluster, runKiwi, waitUntil, withClient } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';
import { accessibilityFaults, launchBrowser, watchFaults } from '../console/browser.ts';
import { ExampleProcess } from '../examples/example-process.ts';

const say = (node: KiwiProcess, line: string) => ask(node, ...line.split(' '));
const address = ({ port }: KiwiProcess) => `--address=127.0.0.1:${port}`;
const findGrace = 'FT.SEARCH people grace NOCONTENT';

describe('search and the backup', () => {
  it('undoes FT.DROPINDEX with all documents that DD has deleted', async () => {
    const backup = await mkdtemp(join(tmpdir(), 'kiwi-backup-'));
    const cluster = await KiwiCluster.start(1, [`--backup-target=${backup}`]);
    try {
      const node = cluster.node(0);
      // The backup begins with a checkpoint, which must be from before the drop.
      await runKiwi('backup', address(node));
      await say(node, 'FT.CREATE users SCHEMA n NUMERIC');
      // These are more than one log entry deletes.
      const writes = Array.from({ length: 1200 }, (_, i) => ['HSET', `user:${i}`, 'n', '1']);
      await withClient(node, (client) => client.pipeline(writes));
      expect(await say(node, 'FT.DROPINDEX users DD')).toBe('OK');
      await runKiwi('backup', address(node));
      await node.kill();
      await rm(cluster.directory, { recursive: true });
      const place = `--data-dir=${cluster.directory}`;
      const plan = await runKiwi('restore', backup, place, '--dry-run');
      expect(plan.output).toContain('FT.DROPINDEX users DD');
      const restored = await runKiwi('restore', backup, place, '--before=FT.DROPINDEX users');
      expect(restored.output).toContain('Restored 1200 keys');
      node.launch(['--backup-target=']);
      await node.ready();
      expect(await say(node, 'FT.SEARCH users * LIMIT 0 0')).toEqual([1200]);
    } finally {
      await cluster.destroy();
      await rm(backup, { recursive: true });
    }
  });
});

describe('search on three nodes', () => {
  let cluster: KiwiCluster;
  let other: KiwiCluster;
  let node: KiwiProcess;
  beforeAll(async () => {
    [cluster, other] = await Promise.all([KiwiCluster.start(3), KiwiCluster.start(1)]);
    node = (await cluster.followers())[0] as KiwiProcess;
    await say(node, 'FT.CREATE users PREFIX 1 user: SCHEMA name TEXT born NUMERIC');
    await say(node, 'FT.ALIASADD people users');
    await say(node, 'HSET user:1 name <b>Ada</b> born 1815');
    await say(node, 'HSET user:2 name Grace born 1906');
    await say(node, 'HSET user:3 name Nobody born never');
  });
  afterAll(() => Promise.all([cluster.destroy(), other.destroy()]));

  it('shows in the status and the metrics', async () => {
    for (const one of cluster.nodes) await say(one, 'FT.INFO users');
    const { output } = await runKiwi('status', address(node));
    expect(output).toMatch(/^users +ready +2 +1 +[\d.]+ MiB$/m);
    const metrics = await (await fetch(`http://127.0.0.1:${node.port}/metrics`)).text();
    expect(metrics).toMatch(/^kiwi_index_unindexed_documents\{index="users".*\} 1$/m);
  });

  it('moves to another Kiwi by a file, by an import and by REPLICAOF', async () => {
    const target = other.node(0);
    const file = join(other.directory, 'export.rdb');
    await say(node, 'FT.SYNUPDATE users g admiral');
    await say(node, 'FT.SUGADD names Grace 1');
    const hasArrived = async () => {
      expect(await say(target, 'FT.SYNDUMP users')).toEqual(['admiral', ['g']]);
      expect(await say(target, 'FT.SUGGET names g')).toEqual(['Grace']);
      expect(await say(target, findGrace)).toEqual([1, 'user:2']);
      return true;
    };
    expect((await runKiwi('export', file, address(node))).output).toContain(
      '  FT.CREATE users PREFIX 1 user: SCHEMA name TEXT born NUMERIC\n  FT.SYNUPDATE users g admiral\n  FT.ALIASADD people users\n',
    );
    for (const source of [file, `redis://127.0.0.1:${node.port}`]) {
      const { output } = await runKiwi('import', source, address(target));
      expect(output).toContain('Created 1 search index.');
      await hasArrived();
      await say(target, 'FLUSHALL');
    }
    await say(target, `REPLICAOF 127.0.0.1 ${node.port}`);
    await waitUntil('the copy has the index', hasArrived);
    await say(node, 'DEL names');
    await say(node, 'FT.ALIASADD later users');
    await waitUntil('it has the alias', async () =>
      Array.isArray(await say(target, 'FT.INFO later')),
    );
  });

  needs(it, 'redis-server-7.2')(
    'does not disturb a Redis without search that follows',
    async () => {
      const redis = await OracleServer.start({ 'propagation-error-behavior': 'panic' });
      try {
        await ask(redis, 'REPLICAOF', '127.0.0.1', `${node.port}`);
        await waitUntil('it has the keys', async () => (await ask(redis, 'DBSIZE')) === 3);
        for (const line of ['FT.CREATE brief SCHEMA a TAG', 'FT.DROPINDEX brief', 'SET after 1']) {
          expect(await say(node, line)).toBe('OK');
        }
        await waitUntil('it has the write', async () => (await ask(redis, 'GET', 'after')) === '1');
        expect(await ask(redis, 'INFO', 'stats')).toContain('unexpected_error_replies:0');
      } finally {
        await redis.stop();
      }
    },
  );

  needs(it, 'chromium')('has a view in the console', async () => {
    const browser = await launchBrowser();
    try {
      const page = await (await browser.newContext()).newPage();
      page.setDefaultTimeout(120_000);
      const faults = watchFaults(page);
      await page.goto(`http://127.0.0.1:${node.port}/#/search`);
      await page.getByText('Found 2 of 2. Not indexed: 1.').waitFor();
      await page.getByLabel('Query').fill('@born:[1800');
      await page.keyboard.press('Enter');
      await page
        .getByRole('alert')
        .getByText(/offset/)
        .waitFor();
      await page.getByLabel('Query').fill('@born:[1800 1900]');
      await page.keyboard.press('Enter');
      await page.getByText('Found 1 of 2.').waitFor();
      await page.getByText('name: <b>Ada</b>').waitFor();
      expect([...faults, ...(await accessibilityFaults(page))]).toEqual([]);
      await page.getByRole('link', { name: 'user:1' }).click();
      await page.getByRole('heading', { name: 'user:1' }).waitFor();
    } finally {
      await browser.close();
    }
  });

  it('runs the example while the leader is killed', async () => {
    const [one, two] = (await cluster.followers()) as [KiwiProcess, KiwiProcess];
    await (await cluster.leader()).kill();
    const env = { KIWI_READ_URL: `redis://127.0.0.1:${two.port}` };
    const example = new ExampleProcess('search/catalogue.mjs', one.port, { env });
    expect([await example.exited(), ...example.output.trim().split('\n')]).toEqual([
      0,
      'For a run: Blue running shoes, Red running shoes',
      'Reddest below 80: Orange rain jacket',
      'After the price cut: Red running shoes',
    ]);
  });
});
