// Draws docs/images/console.png from three nodes under a light load: npm run picture:console.
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { killChildren, KiwiCluster, KiwiProcess, memberFlags } from '@kiwi/test-cluster';
import { Redis } from 'ioredis';
import { launchBrowser } from './console/browser.ts';
import { root } from './docs/repository-files.ts';
import { exitAtSignals } from './harness/command-line.ts';

/** The picture shows the ports of the README's tour. */
const ports = [7379, 7380, 7381];
const loadMs = 150_000;

async function load(port: number): Promise<void> {
  const redis = new Redis(port);
  const startMs = performance.now();
  for (let n = 0; performance.now() < startMs + loadMs; n++) {
    const key = `book:${port}:${n}`;
    await redis.hset(key, { title: `Volume ${n}`, year: 1900 + (n % 125) });
    await Promise.all([redis.hgetall(key), redis.hgetall(`book:${port}:${n >> 1}`)]);
    await sleep(40 + 25 * Math.sin((performance.now() - startMs) / 8000));
  }
  redis.disconnect();
}

exitAtSignals(killChildren);
const directory = mkdtempSync(join(tmpdir(), 'kiwi-picture-'));
const nodes = ports.map((port, i) => new KiwiProcess(port, memberFlags(i + 1, ports, directory)));
const cluster = new KiwiCluster(nodes, directory);
const browser = await launchBrowser();
try {
  await cluster.launch();
  const page = await browser.newPage({ viewport: { width: 1280, height: 600 } });
  await page.goto(`http://127.0.0.1:${ports[0]}/`);
  const picture = sleep(loadMs - 3000).then(() =>
    page.screenshot({ path: join(root, 'docs/images/console.png') }),
  );
  await Promise.all([picture, ...ports.map(load)]);
} finally {
  await browser.close();
  await cluster.destroy();
}
