import { mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { freePorts, KiwiProcess, patientFlags, waitUntil } from '@kiwi/test-cluster';
import { Connections } from './connections.ts';
import { layoutOf } from './machines.ts';

const directory = mkdtempSync(join(tmpdir(), 'kiwi-e2e-'));
const connections = new Connections();
let machines: KiwiProcess[] = [];
afterAll(async () => {
  await connections.closeAll();
  await Promise.all(machines.map((machine) => machine.kill()));
  await rm(directory, { recursive: true, force: true });
});

/** Starts both machines on new ports. The first knows only itself, and the second joins it. */
async function launch(): Promise<[KiwiProcess, KiwiProcess]> {
  const [first = 0, second = 0] = await freePorts(2, 2);
  const machine = (id: number, port: number, how: string) =>
    new KiwiProcess(port, [
      ...['--cluster-enabled=true', '--shards=2', '--cluster-secret=a-secret-of-this-test'],
      ...[`--port=${port}`, `--node-id=${id}`, `--data-dir=${directory}`, how],
      ...patientFlags,
    ]);
  const both: [KiwiProcess, KiwiProcess] = [
    machine(1, first, `--cluster-members=1:127.0.0.1:${first}`),
    machine(2, second, `--cluster-join=127.0.0.1:${first}`),
  ];
  machines = both;
  for (const one of both) one.launch();
  await Promise.all(both.map((one) => one.ready()));
  return both;
}

it('a cluster that grew by joining serves again after all its addresses have changed', async () => {
  const [founder] = await launch();
  expect((await layoutOf(founder)).shards.map(({ members }) => members.length)).toEqual([2, 2]);
  const before = await connections.open(founder.port);
  for (const key of ['a', 'b']) await before('SET', key, '1');
  await Promise.all(machines.map((machine) => machine.kill()));

  const [first, second] = await launch();
  const after = await connections.open(second.port);
  expect([await after('INCR', 'a'), await after('INCR', 'b')]).toEqual([2, 2]);
  for (const shard of [0, 1]) {
    const wanted = [first, second].map(({ port }) => `127.0.0.1:${port + shard}`).join();
    const isRecorded = async () => {
      const response = await fetch(`http://127.0.0.1:${first.port + shard}/cluster/members`);
      const members = (await response.json()) as { address: string }[];
      return members.map(({ address }) => address).join() === wanted;
    };
    await waitUntil(`the log of shard ${shard} has the new addresses`, isRecorded);
  }
});
