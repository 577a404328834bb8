import { once } from 'node:events';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it } from '@jest/globals';
import { freePorts, killChildren, sleep, waitUntil } from '@kiwi/test-cluster';
import type { RunningProgram } from '@kiwi/test-cluster';
import { EmptyProject, pack, root } from '../../package/empty-project.ts';

const kills = Number(process.env['REPLICA_KILLS'] ?? 2);
const timeoutMs = 600_000 + 10_000 * kills;
/** After two snapshots, the log has lost its beginning, so a new member needs a snapshot. */
const compactedAfterBytes = 40 * 1024 * 1024;
const read = (file: string) => readFileSync(join(root, file), 'utf8');
const [machine = '', server = '', typedMachine = '', machineTest = '', diskMachine = ''] =
  read('docs/using/replica.md').match(/(?<=^```[jt]s\n).*?(?=^```$)/gms) ?? [];

let project: EmptyProject;
beforeAll(async () => {
  project = await EmptyProject.create();
  const tarballs = pack(['replica'], project.folder);
  expect(tarballs).toHaveLength(1);
  await project.install(tarballs, [
    ...['@grpc/grpc-js', '@grpc/proto-loader', '@grpc/reflection', 'grpc-health-check'],
    ...['koffi', 'level', 'msgpackr', 'smol-toml'],
  ]);
});
afterEach(async () => {
  await killChildren();
  rmSync(join(project.folder, ledger.folder), { recursive: true, force: true });
});
afterAll(() => project.remove());

/** Each write counts one up under a key of its own. */
interface Service {
  readonly folder: string;
  readonly command: (key: string) => object;
  readonly result: Record<string, number>;
  readonly counts: (body: string) => unknown;
}

const ledger: Service = {
  folder: 'kiwi-data-ledger',
  command: (account) => ({ account, amount: 1 }),
  result: { balance: 1 },
  counts: JSON.parse,
};

it('the manual shows the examples, and the ledger has at most 40 lines', () => {
  const files = ['ledger/machine', 'ledger/server', 'level-store/machine'];
  expect([machine, server, diskMachine]).toEqual(files.map((it) => read(`examples/${it}.mjs`)));
  expect((machine + server).split('\n').length).toBeLessThanOrEqual(40);
});

it(
  'the ledger in JavaScript keeps exactly the acknowledged writes',
  async () => {
    await project.write('machine.mjs', machine);
    await project.write('server.mjs', server);
    await trial(ledger);
  },
  timeoutMs,
);

it(
  'the ledger in TypeScript passes its test, and does the same',
  async () => {
    // The compilation fails unless the types refuse a payment without an amount.
    const wrong = "// @ts-expect-error\nvoid (() => ledger.submit({ account: 'ann' }));\n";
    await project.write('machine.mts', typedMachine);
    await project.write('server.mts', server + wrong);
    await project.write('test.mts', machineTest);
    await project.compile('server.mts', 'test.mts');
    project.node('test.mjs');
    await trial(ledger);
  },
  timeoutMs,
);

it(
  'the store in LevelDB does the same',
  async () => {
    await project.write('machine.mjs', diskMachine);
    await project.write('server.mjs', read('examples/level-store/server.mjs'));
    const versionOf = ([key, { version }]: [string, { version: number }]) => [key, version];
    await trial({
      folder: 'kiwi-data-store',
      command: (key) => ({ key, value: 'text' }),
      result: { version: 1 },
      counts: (body) => Object.fromEntries(JSON.parse(body).map(versionOf)),
    });
  },
  timeoutMs,
);

/** Under eight writers, it kills leaders, adds a fourth member, and kills all. */
async function trial(service: Service): Promise<void> {
  const ports = await freePorts(8);
  const addressOf = (i: number) => `127.0.0.1:${ports[4 + i]}`;
  const urlOf = (i: number) => `http://127.0.0.1:${ports[i]}`;
  const children: RunningProgram[] = [];
  const acknowledged = new Map<string, string>();
  let leader = 0;
  let starting = 0;
  let paddingBytes = 20_000;
  let writtenBytes = 0;
  let errors = '';
  let phase: 'writing' | 'finishing' | 'over' = 'writing';

  async function start(i: number): Promise<void> {
    const child = project.start('server.mjs', [`m${i}`, addressOf(i), `${ports[i]}`, addressOf(0)]);
    let isReady = false;
    children[i] = child;
    starting++;
    child.stderr.on('data', (text) => (errors += text));
    child.stdout.on('data', (text: Buffer) => {
      if (text.includes('leads')) leader = i;
      isReady ||= text.includes('ready');
    });
    await waitUntil(
      () => `m${i} is ready\n${errors}`,
      () => isReady,
    );
    starting--;
  }
  async function restart(...members: number[]): Promise<void> {
    const killed = children.filter((_, i) => members.includes(i));
    for (const child of killed) expect(child.kill('SIGKILL') || errors).toBe(true);
    await Promise.all(killed.map((child) => once(child, 'exit')));
    await Promise.all(members.map(start));
    await writesGoOn();
  }
  async function writesGoOn(): Promise<void> {
    const before = acknowledged.size;
    await waitUntil(
      () => `writes go on\n${errors}`,
      () => acknowledged.size > before + 16,
    );
  }
  async function write(writer: number): Promise<void> {
    for (let n = 0; phase === 'writing'; n++) {
      const key = `${writer}-${n}`;
      // The padding fills the log, so that members make snapshots and send them.
      const body = JSON.stringify({ ...service.command(key), padding: 'x'.repeat(paddingBytes) });
      await deliver(key, body, writer + n);
      writtenBytes += body.length;
      // A member that starts needs the processor. Each kill meets the writers at full speed.
      if (starting > 0) await sleep(250);
    }
  }
  async function deliver(key: string, body: string, first: number): Promise<void> {
    for (let i = first; phase !== 'over' && !acknowledged.has(key); i++) {
      await fetch(urlOf(i % children.length), {
        method: 'POST',
        body,
        headers: { 'idempotency-key': key },
        // `fetch` may never settle if its server dies while it connects.
        signal: AbortSignal.timeout(15_000),
      })
        .then(async (response) => response.ok && acknowledged.set(key, await response.text()))
        .catch(() => sleep(100));
    }
  }

  project.node('server.mjs', 'm0', addressOf(0), 'found');
  await Promise.all([0, 1, 2].map(start));
  const writers = Array.from({ length: 8 }, (_, writer) => write(writer));
  try {
    await writesGoOn();
    for (let kill = 0; kill < kills; kill++) await restart(leader);
    paddingBytes *= 20;
    await waitUntil('the log is long', () => writtenBytes > compactedAfterBytes);
    paddingBytes /= 20;
    await start(3);
    await writesGoOn();
    await restart(0, 1, 2, 3);
    phase = 'finishing';
    await Promise.all(writers);
  } finally {
    phase = 'over';
  }
  expect([...new Set(acknowledged.values())]).toEqual([`${JSON.stringify(service.result)}\n`]);
  const expected = Object.fromEntries([...acknowledged.keys()].map((key) => [key, 1]));
  for (const i of children.keys()) {
    expect(service.counts(await (await fetch(urlOf(i))).text())).toEqual(expected);
    expect(readdirSync(join(project.folder, service.folder, `m${i}`, 'snapshots'))).not.toEqual([]);
  }
  if (kills > 2) process.stdout.write(`${kills} kills, ${acknowledged.size} writes\n${errors}`);
}
