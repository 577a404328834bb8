import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from '@jest/globals';
import { RespClient, plainReply } from '@kiwi/resp-protocol/testing';
import { freePorts, runProgram, startChild, waitUntil } from '@kiwi/test-cluster';

const root = fileURLToPath(new URL('../../../../', import.meta.url));

it('`npx nx serve kiwi-server` serves until Ctrl-C, and `npm run kiwi` reaches it', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'kiwi-serve-'));
  const [port] = (await freePorts(1)) as [number];
  // In its own process group, so that a signal reaches the whole group, like a signal from a
  // terminal.
  const nx = startChild(
    'npx',
    ['nx', 'serve', 'kiwi-server', `--port=${port}`, `--data-dir=${directory}`],
    {
      cwd: root,
      env: { ...process.env, NODE_OPTIONS: '' },
      detached: true,
    },
  );
  let output = '';
  nx.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
  nx.stderr.on('data', (chunk: Buffer) => (output += chunk.toString()));
  const group = -(nx.pid as number);
  try {
    const ready = async () => (await fetch(`http://127.0.0.1:${port}/readyz`)).ok;
    await waitUntil(() => `the server is ready:\n${output}`, ready, 50_000);
    const client = await RespClient.connect({ port });
    expect(plainReply(await client.command('SET', 'greeting', 'hello'))).toBe('OK');
    expect(plainReply(await client.command('GET', 'greeting'))).toBe('hello');
    const server = plainReply(await client.command('INFO', 'server'));
    expect(server).toContain(`node_version:${process.version}`);
    const env = { NODE_OPTIONS: '', KIWI_URL: `redis://127.0.0.1:${port}` };
    const status = await runProgram('npm', ['run', '-s', 'kiwi', 'status'], { cwd: root, env });
    expect(status).toMatchObject({ code: 0, output: expect.stringContaining(`:${port}`) });
    signal(group, 'SIGINT');
    await waitUntil(
      () => `all processes end:\n${output}`,
      () => !signal(group, 0),
    );
  } finally {
    signal(group, 'SIGKILL');
    await rm(directory, { recursive: true, force: true });
  }
});

/** Returns false if the process or group does not exist. */
function signal(pid: number, name: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, name);
  } catch {
    return false;
  }
}
