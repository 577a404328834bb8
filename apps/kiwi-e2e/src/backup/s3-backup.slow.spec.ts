import { afterEach, expect, it } from '@jest/globals';
import {
  ask,
  freePorts,
  KiwiCluster,
  runKiwi,
  runProgram,
  serverProgram,
  startChild,
  waitUntil,
} from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';

const withMoto = needs(it, 'moto_server');
const target = 's3://backups/kiwi';
const env = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret' };
const clusters: KiwiCluster[] = [];

afterEach(async () => {
  await Promise.all(clusters.splice(0).map((cluster) => cluster.destroy()));
});

withMoto(
  'a backup in an S3 store outlasts a missing bucket and a silent store, and can be restored',
  async () => {
    const [port] = await freePorts(1);
    const endpoint = `http://127.0.0.1:${port}`;
    const store = startChild('moto_server', ['-H', '127.0.0.1', '-p', String(port)], {});
    store.stdout.resume();
    store.stderr.resume();
    await waitUntil('the store answers', async () => (await fetch(endpoint)).ok, 60_000);
    const cluster = await KiwiCluster.start(1, [
      ...[`--backup-target=${target}`, `--backup-endpoint=${endpoint}`, '--backup-interval-ms=100'],
      `--backup-access-key=${env.AWS_ACCESS_KEY_ID}`,
      `--backup-secret-key=${env.AWS_SECRET_ACCESS_KEY}`,
    ]);
    clusters.push(cluster);
    const node = cluster.node(0);
    const address = `--address=127.0.0.1:${node.port}`;
    const metric = async (name: string): Promise<number> => {
      const text = await (await fetch(`http://127.0.0.1:${node.port}/metrics`)).text();
      return Number(new RegExp(`^kiwi_backup_${name}\\S* (.*)`, 'm').exec(text)?.[1]);
    };

    await waitUntil('the backup fails', async () => (await metric('failing')) === 1);
    await waitUntil('the log says why', () => node.output.includes('there is no such bucket'));
    expect(await ask(node, 'SET', 'without-bucket', 'one')).toBe('OK');
    await fetch(`${endpoint}/backups`, { method: 'PUT' });
    expect(await runKiwi('backup', address)).toMatchObject({ code: 0 });

    store.kill('SIGSTOP');
    expect(await ask(node, 'SET', 'during-silence', 'two')).toBe('OK');
    await waitUntil('the backup lags', async () => (await metric('lag_seconds')) >= 1);
    expect(await ask(node, 'FLUSHALL')).toBe('OK');
    store.kill('SIGCONT');
    expect(await runKiwi('backup', address)).toMatchObject({ code: 0 });

    const restored = await KiwiCluster.prepared(1);
    clusters.push(restored);
    const options = [
      '--before=FLUSHALL',
      `--endpoint=${endpoint}`,
      `--data-dir=${restored.directory}`,
    ];
    const command = [serverProgram, 'restore', target, ...options];
    expect(await runProgram(process.execPath, command, { env })).toMatchObject({ code: 0 });
    await restored.launch();
    const values = await ask(restored.node(0), 'MGET', 'without-bucket', 'during-silence');
    expect(values).toEqual(['one', 'two']);
  },
  120_000,
);
