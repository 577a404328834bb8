import { writeFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { ask, KiwiCluster, runProgram, serverProgram, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';

let cluster: KiwiCluster;
let node: KiwiProcess;
beforeEach(async () => {
  cluster = await KiwiCluster.prepared(1);
  node = cluster.node(0);
});
afterEach(() => cluster.destroy());

function script(name: string, text: string): string {
  const path = join(cluster.directory, name);
  writeFileSync(path, text);
  return path;
}

it('refuses writes in time when Node.js overrides the size of the heap', async () => {
  const flag = '--max-old-space-size-percentage';
  const memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  // Older releases lack that flag. There, a script shows Kiwi a size that V8 has not got.
  const pretence = `if (process.execArgv.length > 0) process.execArgv.push('--max-old-space-size=9000');`;
  const NODE_OPTIONS = process.allowedNodeEnvironmentFlags.has(flag)
    ? `${flag}=${(100 * 120 * 2 ** 20) / memoryBytes}`
    : `--max-old-space-size=120 --require ${script('pretence.cjs', pretence)}`;
  node.variables = { NODE_OPTIONS };
  await node.start();
  let reply: unknown = 'OK';
  let count = 0;
  while (reply === 'OK' && count < 1_000) {
    reply = await ask(node, 'SET', `key:${count++}`, 'x'.repeat(200_000));
  }
  expect(reply).toMatchObject({ line: expect.stringMatching(/^OOM command not allowed/) });
  expect(count).toBeGreaterThan(200);
});

it('gives its threads a small young generation, whatever the main thread has', async () => {
  const tell = script(
    'tell.cjs',
    `const tell = (name, heap) => console.log(name, heap.heap_size_limit / 2 ** 20 - 300);
    process.on('worker', (thread) => thread.once('online', async () => {
      tell('main', require('node:v8').getHeapStatistics());
      tell('thread', await thread.getHeapStatistics());
    }));`,
  );
  node.variables = {
    NODE_OPTIONS: `--max-old-space-size=300 --require ${tell}`,
    KIWI_IO_THREADS: '2',
  };
  await node.start();
  const youngMebibytes = (name: string) =>
    [...node.output.matchAll(new RegExp(`^${name} ([\\d.]+)$`, 'gm'))].map(([, n]) => Number(n));
  await waitUntil('the watchdog and the I/O thread run', () => youngMebibytes('thread').length > 1);
  const [watchdog, io] = youngMebibytes('thread').sort((a, b) => a - b);
  expect(watchdog).toBeLessThanOrEqual(3);
  expect(io).toBeLessThanOrEqual(6);
  expect(youngMebibytes('main')[0]).toBe(3 * 8);
});

it('keeps inherited pipes and files when it restarts Node.js', async () => {
  const line = 'echo aclfile /dev/fd/4 | "$0" "$1" --check-config /dev/fd/3 3<&0 4<"$2"';
  const args = ['-c', line, process.execPath, serverProgram, script('users', 'user app onn')];
  const { output } = await runProgram('sh', args);
  expect(output).toContain('/dev/fd/4:1: Syntax error');
});

describe('A node whose parent has an IPC channel', () => {
  /** Like pm2, the parent starts a wrapper that imports Kiwi. Returns the flags of the child. */
  async function flagsAfter(fork: string): Promise<string> {
    const wrapper = script(
      'wrapper.cjs',
      `process.on('message', () => process.send(process.execArgv));
      process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'));
      import(${JSON.stringify(serverProgram)});`,
    );
    node.program = script(
      'parent.cjs',
      `const [{ fork }, cluster] = [require('node:child_process'), require('node:cluster')];
      const [exec, args] = [${JSON.stringify(wrapper)}, process.argv.slice(2)];
      cluster.setupPrimary({ exec, args });
      const child = ${fork};
      child.on('message', (flags) => console.log('flags:', ...flags));
      process.on('SIGUSR2', () => child.send('Which flags?'));`,
    );
    await node.start();
    node.signal('SIGUSR2');
    return waitUntil('the child answers', () => /^flags:.*\n/m.exec(node.output)?.[0] ?? null);
  }

  it.each(['json', 'advanced'])('gets its flags, and keeps a channel for %s', async (mode) => {
    const flags = await flagsAfter(`fork(exec, args, { serialization: '${mode}' })`);
    const isLinux = process.platform === 'linux';
    expect(flags.includes('--max-old-space-size')).toBe(isLinux);
    expect(node.output.includes('engine_flags_missing')).toBe(!isLinux);
  });

  it('warns if it is a worker of node:cluster', async () => {
    expect(await flagsAfter('cluster.fork()')).toBe('flags:\n');
    expect(node.output).toContain('engine_flags_missing');
  });
});
