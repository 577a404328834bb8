import { cpSync, existsSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { KiwiCluster, runProgram, serverProgram, waitUntil } from '@kiwi/test-cluster';
import { root } from '../docs/repository-files.ts';

const folder = mkdtempSync(join(tmpdir(), 'kiwi-installation-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Copies the built program without its caches, which the servers of other specs write. */
function install(): string {
  const filter = (path: string) => !path.endsWith(join('script', 'cache'));
  cpSync(dirname(serverProgram), join(folder, 'dist'), { recursive: true, filter });
  for (const name of ['node_modules', 'package.json', 'proto']) {
    symlinkSync(join(root, name), join(folder, name));
  }
  return join(folder, 'dist/main.js');
}

function cacheCount(): number {
  const caches = join(folder, 'dist/script/cache');
  return existsSync(caches) ? readdirSync(caches).filter((name) => /-\d+$/.test(name)).length : 0;
}

it('the first command and the first node each store a code cache for later starts', async () => {
  const program = install();
  expect(await runProgram(process.execPath, [program, 'status', '--help'])).toMatchObject({
    code: 0,
  });
  expect(cacheCount()).toBe(1);
  const cluster = await KiwiCluster.prepared(1);
  cluster.node(0).program = program;
  try {
    await cluster.launch();
    await waitUntil('the node has stored its cache', () => cacheCount() === 2);
  } finally {
    await cluster.destroy();
  }
});
