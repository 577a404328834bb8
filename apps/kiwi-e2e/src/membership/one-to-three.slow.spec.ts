import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import {
  ask,
  freePorts,
  killChildren,
  runKiwi,
  serverProgram,
  startChild,
  waitUntil,
} from '@kiwi/test-cluster';
import { root } from '../docs/repository-files.ts';

const manual = readFileSync(join(root, 'docs/operating/members.md'), 'utf8');
const section = /^## From one node to three$[^]*?^## /m.exec(manual)?.[0] ?? '';
const [alone = '', first = '', second = '', third = '', members = '', ...later] =
  section.match(/(?<=^ {4}kiwi ).*/gm) ?? [];
const [firstAgain = '', ...untested] = later;

let parent = '';
let ports: number[] = [];
beforeEach(async () => {
  parent = mkdtempSync(join(tmpdir(), 'kiwi-grow-'));
  ports = await freePorts(3, 2);
});
afterEach(async () => {
  await killChildren();
  rmSync(parent, { recursive: true, maxRetries: 10 });
});

/** Each machine of the manual becomes a port and a folder. */
const wordsOf = (line: string) =>
  line
    .replaceAll(/10\.0\.0\.(\d):7379/g, (_, id) => `127.0.0.1:${ports[id - 1]}`)
    .replaceAll(/10\.0\.0\.\d/g, '127.0.0.1')
    .split(' ');

function start(id: number, line: string, flags: readonly string[]) {
  const cwd = join(parent, String(id));
  const port = ports[id - 1] as number;
  mkdirSync(cwd, { recursive: true });
  const env = line === alone ? {} : { KIWI_CLUSTER_SECRET: 'the-secret-of-all-three-nodes' };
  const own = [`--port=${port}`, '--server-cluster-port=0', '--server-replica-port=0', ...flags];
  const child = startChild(process.execPath, [serverProgram, ...wordsOf(line), ...own], {
    cwd,
    env,
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk) => (output += chunk));
  const ended = once(child, 'close').then(() => output);
  return {
    port,
    ended,
    /** Waits until the node replies to a command with this. */
    replies: (command: string, expected: string) =>
      waitUntil(
        () => output,
        async () => String(await ask({ port }, ...command.split(' '))) === expected,
      ),
    async stop(signal: NodeJS.Signals) {
      child.kill(signal);
      await ended;
    },
  };
}

it.each([
  { shards: 1, settings: ['--cluster-log-engine=leveldb', '--storage-memory-bytes=0'] },
  { shards: 2, settings: [] },
])(
  'a standalone node with $shards shards grows to three as the manual says',
  async ({ shards, settings }) => {
    expect(untested).toEqual([]);
    const backup = join(parent, 'backup');
    mkdirSync(backup);
    const flags = [`--shards=${shards}`, `--backup-target=${backup}`, ...settings];
    const standalone = start(1, alone, flags);
    await standalone.replies('MSET a 1 b 2', 'OK');
    await standalone.stop('SIGTERM');

    // Its address for peers changes, as it does from the loopback to that of its machine.
    ports[0] = (await freePorts(1, 2))[0] as number;
    const founder = start(1, first, flags);
    await founder.replies('MGET a b', '1,2');
    const list = '--cluster-members=1:10.0.0.1:7379,2:10.0.0.2:7379,3:10.0.0.3:7379';
    const rival = start(2, second.replace(/--cluster-join=\S+/, list), flags);
    expect(await rival.ended).toContain('cluster.join instead of cluster.members');
    rmSync(join(parent, '2'), { recursive: true });

    const others = [start(2, second, flags), start(3, third, flags)];
    for (const node of others) await node.replies('MGET a b', '1,2');
    if (shards > 1) {
      // A machine is ready once it has its copies.
      for (const { port } of others) {
        const isReady = async () => (await fetch(`http://127.0.0.1:${port}/readyz`)).ok;
        await waitUntil('the new machine is ready', isReady);
      }
    } else {
      const shown = async () => (await runKiwi(...wordsOf(members))).output;
      await waitUntil('three voters', async () => !(await shown()).includes('learner'));
    }
    await founder.stop('SIGKILL');
    for (const node of others) {
      await node.replies('MSET c 3 d 4', 'OK');
      expect(await ask(node, 'MGET', 'a', 'b', 'c', 'd')).toEqual(['1', '2', '3', '4']);
    }
    let attempt = 0;
    let output = '';
    await waitUntil(
      () => output,
      async () => {
        ({ output } = await runKiwi(
          'restore',
          backup,
          `--data-dir=${parent}/restored-${attempt++}`,
        ));
        return output.includes('4 keys');
      },
    );
    rmSync(join(parent, '1'), { recursive: true });
    await start(1, firstAgain, flags).replies('MGET a b c d', '1,2,3,4');
  },
);
