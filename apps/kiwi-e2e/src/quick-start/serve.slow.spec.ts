import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { ask, findLeader, freePorts, runProgram, startChild, waitUntil } from '@kiwi/test-cluster';
import { root } from '../docs/repository-files.ts';
import { ExampleProcess } from '../examples/example-process.ts';

const jobs = 300;

let directory: string;
const started: ReturnType<typeof start>[] = [];
const examples: ExampleProcess[] = [];

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'kiwi-serve-'));
  // Nx shows nothing after Ctrl-C, so each node notes how it has ended.
  await writeFile(
    join(directory, 'note.cjs'),
    `if (/kiwi-server.dist.main/.test(process.argv[1]) && require('worker_threads').isMainThread)
      process.on('exit', (code) => require('fs').writeFileSync(__dirname + '/' + process.pid, '' + code));`,
  );
});

afterEach(async () => {
  await Promise.all(examples.splice(0).map((example) => example.end()));
  await Promise.all(started.splice(0).map((command) => command.interrupt()));
  await rm(directory, { recursive: true, force: true });
});

it('three `npx nx serve kiwi-server` at once serve BullMQ through a killed leader', async () => {
  const ports = await freePorts(3);
  const members = ports.map((port, i) => `"${i + 1}:127.0.0.1:${port}"`).join(', ');
  for (const [i, port] of ports.entries()) {
    const file = join(directory, `cluster${i + 1}.conf`);
    await writeFile(
      file,
      `[server]
      port = ${port}
      [cluster]
      enabled = true
      node_id = ${i + 1}
      members = [${members}]
      data_dir = "${directory}"`,
    );
    started.push(start('npx', 'nx', 'serve', 'kiwi-server', '--config', file));
  }
  await untilReady(ports);
  const leader = (await waitUntil('a leader', () => findLeader(ports))).node_id - 1;
  const pids = await Promise.all(ports.map(pidAt));
  const [first = 0, second = 0] = ports.toSpliced(leader, 1);

  const worker = new ExampleProcess('bullmq/worker.mjs', first);
  const producer = new ExampleProcess('bullmq/produce.mjs', second, { args: [String(jobs)] });
  examples.push(worker, producer);
  await worker.printed(/sent (email-\d+)/);
  process.kill(pids[leader] as number, 'SIGKILL');
  expect(await started[leader]?.exited).toBe(1);
  expect(await producer.exited()).toBe(0);
  const isDone = async () =>
    (await ask({ port: first }, 'ZCARD', 'bull:emails:completed')) === jobs;
  await waitUntil(() => `all jobs are completed:\n${worker.output}`, isDone);
  expect(await ask({ port: second }, 'HLEN', 'emails:sent')).toBe(jobs);

  const env = { KIWI_URL: `redis://127.0.0.1:${first}` };
  const status = await runProgram('npm', ['run', '-s', 'kiwi', 'status'], { cwd: root, env });
  expect(status.output).toContain(`:${second}`);

  await Promise.all(started.map((command) => command.interrupt()));
  expect(await Promise.all(pids.toSpliced(leader, 1).map(exitCodeOf))).toEqual(['0', '0']);
});

it('`npm run serve` beside a running node starts another, and fails with it', async () => {
  const [port = 0] = await freePorts(1);
  const flags = (name: string) => [`--port=${port}`, `--data-dir=${join(directory, name)}`];
  started.push(start('npm', 'run', 'serve', '--', ...flags('first')));
  await untilReady([port]);
  const second = start('npm', 'run', 'serve', '--', ...flags('second'));
  started.push(second);
  expect(await second.exited).toBe(1);
  expect(second.output()).toMatch(/EADDRINUSE/);
  expect(await ask({ port }, 'PING')).toBe('PONG');
});

/** Starts a command in its own process group, as a shell does. */
function start(program: string, ...args: string[]) {
  const env = { ...process.env, NODE_OPTIONS: `--require ${join(directory, 'note.cjs')}` };
  const child = startChild(program, args, { cwd: root, env, detached: true });
  let output = '';
  child.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
  child.stderr.on('data', (chunk: Buffer) => (output += chunk.toString()));
  const group = -(child.pid as number);
  return {
    output: () => output,
    exited: new Promise((resolve) => child.once('close', resolve)),
    /** Presses Ctrl-C. */
    async interrupt(): Promise<void> {
      signal(group, 'SIGINT');
      await waitUntil(
        () => `all processes end:\n${output}`,
        () => !signal(group, 0),
      );
    },
  };
}

async function untilReady(ports: readonly number[]): Promise<void> {
  for (const port of ports) {
    await waitUntil(
      () => `the node at ${port} is ready:\n${started.map((one) => one.output()).join('\n')}`,
      async () => (await fetch(`http://127.0.0.1:${port}/readyz`)).ok,
    );
  }
}

async function pidAt(port: number): Promise<number> {
  const info = String(await ask({ port }, 'INFO', 'server'));
  expect(info).toContain(`node_version:${process.version}`);
  return Number(/process_id:(\d+)/.exec(info)?.[1]);
}

const exitCodeOf = (pid: number) => readFile(join(directory, String(pid)), 'utf8');

/** Returns false if the process or group does not exist. */
function signal(pid: number, name: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(pid, name);
  } catch {
    return false;
  }
}
