import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { KiwiCluster, patientFlags, runKiwi, waitUntil } from '@kiwi/test-cluster';
import { Connections } from '../shards/connections.ts';
import type { Connection } from '../shards/connections.ts';
import { operate } from '../shards/machines.ts';

const connections = new Connections();
const keys = Array.from({ length: 3000 }, (_, i) => `key${i}`);
/** The first keys are counters. */
const counters = keys.slice(0, 50);
/** When each increment of all counters was sent and answered. */
const rounds: { sentMs: number; answeredMs: number }[] = [];
let directory: string;
let cluster: KiwiCluster;
let kiwi: Connection;

async function count(): Promise<void> {
  const sentMs = Date.now();
  await kiwi.pipeline(...counters.map((key) => ['INCR', key]));
  rounds.push({ sentMs, answeredMs: Date.now() });
}

/** Returns a moment in the middle of the moves. It does not wait until emptied shards retire. */
async function reshardWhileCounting(shards: number): Promise<number> {
  const url = `http://127.0.0.1:${cluster.node(0).port}/cluster/reshard`;
  const headers = { 'content-type': 'application/json' };
  const body = JSON.stringify({ shards, force: true });
  expect(await (await fetch(url, { method: 'POST', headers, body })).text()).toContain('started');
  const moments = [Date.now()];
  for (;;) {
    await count();
    const { change } = (await (await fetch(url)).json()) as { change: { phase: string } };
    if (change.phase === 'moving') moments.push(Date.now());
    if (['retiring', 'done'].includes(change.phase)) return moments[moments.length >> 1] as number;
  }
}

async function expectRestored(timeMs: number, ...flags: string[]): Promise<void> {
  const restored = await KiwiCluster.prepared(1, []);
  try {
    const target = ['--shards=1', `--data-dir=${restored.directory}`];
    expect(await runKiwi('restore', join(directory, 'backup'), ...target, ...flags)).toEqual({
      code: 0,
      output: expect.stringContaining(`Restored ${keys.length} keys`),
    });
    await restored.launch();
    const client = await connections.open(restored.node(0).port);
    const values = ((await client('MGET', ...counters)) as string[]).map(Number);
    const answered = rounds.filter(({ answeredMs }) => answeredMs < timeMs).length;
    const sent = rounds.filter(({ sentMs }) => sentMs <= timeMs + 1).length;
    expect(values.filter((value) => value < answered || value > sent)).toEqual([]);
  } finally {
    await restored.destroy();
  }
}

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'kiwi-resharded-'));
  await mkdir(join(directory, 'backup'));
  cluster = await KiwiCluster.prepared(1, [
    ...patientFlags,
    '--shards=4',
    `--backup-target=${directory}/backup`,
  ]);
});
afterAll(async () => {
  await connections.closeAll();
  await cluster.destroy();
  await rm(directory, { recursive: true });
});

it('the backup of a node without shards goes on through four shards, three and one', async () => {
  const node = cluster.node(0);
  node.launch(['--shards=1']);
  await waitUntil('the node listens', () => node.status().then(Boolean, () => false));
  kiwi = await connections.open(node.port);
  await kiwi('MSET', ...keys.flatMap((key) => [key, '0']));
  await operate(node, 'backup');
  await count();
  const moments = [Date.now()];
  await node.stop();
  await node.start();
  kiwi = await connections.open(node.port);
  for (const shards of [4, 3, 1]) moments.push(await reshardWhileCounting(shards));
  await kiwi('FLUSHALL');
  await operate(node, 'backup');
  await node.stop();

  for (const timeMs of moments) {
    await expectRestored(timeMs, `--at=${(timeMs / 1000).toFixed(3)}`);
  }
  await expectRestored(Infinity, '--before=FLUSHALL');
});
