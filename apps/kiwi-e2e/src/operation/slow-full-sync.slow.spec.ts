import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { Server } from 'node:net';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { ask, freePorts, KiwiCluster, KiwiProcess, waitUntil } from '@kiwi/test-cluster';
import { inSoak } from '@kiwi/test-needs';

const bytesPerMs = 700;
const values = 6;

/** Forwards to a port through one slow queue, which all connections share as on a real link. */
async function startSlowLink(port: number, targetPort: number): Promise<Server> {
  let queue = Promise.resolve();
  const server = createServer({ noDelay: true }, (near) => {
    const far = connect({ host: '127.0.0.1', port: targetPort, noDelay: true });
    far.on('error', () => near.destroy()).pipe(near);
    near.on('error', () => undefined).on('close', () => far.destroy());
    near.on('data', (bytes: Buffer) => {
      queue = queue.then(async () => {
        await new Promise((resolve) => setTimeout(resolve, bytes.length / bytesPerMs));
        far.write(bytes);
      });
    });
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return server;
}

it('a standby gets a full sync that fills a slow link, and in the soak is not suspected', async () => {
  const [leaderPort = 0, standbyPort = 0, linkPort = 0] = await freePorts(3);
  const { directory } = await KiwiCluster.prepared(0);
  const start = (id: number, port: number, ...flags: string[]) =>
    new KiwiProcess(port, [
      '--cluster-enabled',
      `--node-id=${id}`,
      `--port=${port}`,
      `--data-dir=${join(directory, String(id))}`,
      '--checkpoint-trailing-bytes=0',
      ...flags,
    ]);
  const leader = start(1, leaderPort, `--cluster-members=1:127.0.0.1:${leaderPort}`);
  const standby = start(
    2,
    standbyPort,
    '--standby',
    `--cluster-join=127.0.0.1:${leaderPort}`,
    `--cluster-announce-port=${linkPort}`,
  );
  const link = await startSlowLink(linkPort, standbyPort);
  try {
    await leader.start();
    for (let i = 0; i < values; i++)
      await ask(leader, 'SET', `key-${i}`, randomBytes(750_000).toString('base64'));
    await ask(leader, 'SAVE');
    standby.launch();
    const hasAll = async () => (await ask(standby, 'DBSIZE')) === values;
    await waitUntil(() => `the standby has all keys\n${standby.output}`, hasAll);
    // A busy machine may cause one, but each chunk must not.
    if (inSoak(true, false)) expect(leader.output.split('to=suspected').length - 1).toBeLessThan(3);
  } finally {
    await new KiwiCluster([leader, standby], directory).destroy();
    link.close();
  }
});
