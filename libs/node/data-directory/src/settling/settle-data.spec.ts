import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { parseConfig } from '@kiwi/cluster-config';
import { realClock as clock, silentLogger } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { lockDirectory } from '@kiwi/log-storage';
import type { Disk } from '../disk/disk.ts';
import { realDisk } from '../disk/real-disk.ts';
import { ClusterIdFile, LastAddress, readFirstMembers } from '../files/node-files.ts';
import { openData } from '../open-data.ts';
import { writeMachineFile } from '../shards/machine-file.ts';
import { openMachine } from '../shards/open-machine.ts';
import { settleData } from './settle-data.ts';

let parent = '';
let data = '';
beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), 'kiwi-settle-'));
  data = join(parent, 'data');
});
afterEach(() => rmSync(parent, { recursive: true }));

const member = (id: number, ids = [id]) => [
  ...['--cluster-enabled', `--node-id=${id}`],
  `--cluster-members=${ids.map((one) => `${one}:127.0.0.1:${7000 + one}`).join()}`,
];
const joiner = (id: number) => ['--cluster-enabled', `--node-id=${id}`, '--cluster-join='];
const configured = (flags: readonly string[]) =>
  parseConfig({ env: {}, argv: [`--data-dir=${data}`, ...flags] });
const namesIn = (folder = '') => readdirSync(join(data, folder)).sort();
const world = { disk: realDisk, clock };
const hidden = { code: 'KIWI_DATA_HIDDEN' };

async function create(flags: readonly string[] = []): Promise<void> {
  const { storage, checkpoints } = await openData(
    configured(flags),
    { ...world, random: { next: Math.random } },
    silentLogger,
    async () => false,
  );
  await checkpoints.close();
  await storage.close();
}

/** Returns the warnings. */
async function settle(flags: readonly string[], disk = realDisk): Promise<string[]> {
  const warnings: string[] = [];
  const logger: Logger = { ...silentLogger, warn: (event) => void warnings.push(event) };
  await settleData(configured(flags), { disk, clock }, logger);
  return warnings;
}

/** It fails at the change with this number. */
function crashingDisk(left: number): Disk {
  const step = () => (left-- === 0 ? Promise.reject(new Error('crash')) : Promise.resolve());
  return {
    ...realDisk,
    rename: (from, to) => step().then(() => realDisk.rename(from, to)),
    remove: (path) => step().then(() => realDisk.remove(path)),
    replaceFile: (path, text) => step().then(() => realDisk.replaceFile(path, text)),
  };
}

describe.each([
  ['segments', '', () => create()],
  ['LevelDB', '', () => create(['--cluster-log-engine=leveldb'])],
  [
    'shards',
    'shard-0/member-1',
    () => create().then(() => openMachine(configured(['--shards=2']), world, silentLogger)),
  ],
])('a standalone node with %s', (_, folderOfLog, createNode) => {
  beforeEach(async () => void (await createNode()));

  it('becomes the only first member, wherever its first start crashes', async () => {
    const names = namesIn();
    writeFileSync(join(data, 'kiwi.conf'), '');
    const original = data;
    let step = 0;
    for (let hasCrashed = true; hasCrashed; step++) {
      cpSync(original, (data = join(parent, String(step))), { recursive: true });
      hasCrashed = (await settle(member(1), crashingDisk(step)).catch(() => null)) === null;
      for (const other of step > 0 ? [[], member(2), member(2, [1, 2, 3])] : [])
        await expect(settle(other)).rejects.toMatchObject(hidden);
      await settle(member(1, step > 0 ? [1, 2, 3] : [1]));
      expect(namesIn()).toEqual(['kiwi.conf', 'node-1']);
      expect(namesIn('node-1')).toEqual(expect.arrayContaining(names));
      expect(await readFirstMembers(join(data, 'node-1', folderOfLog), realDisk)).toMatchObject([
        { id: '1' },
      ]);
    }
    expect(step).toBe(names.length + 4);
  });

  it('stays as it is under settings that would hide or lose its data', async () => {
    const before = namesIn();
    await expect(settle(member(2))).rejects.toThrow('--node-id=1 --cluster-members=1:HOST:PORT');
    await expect(settle(member(1, [1, 2, 3]))).rejects.toThrow('could outvote it');
    await expect(settle(joiner(1))).rejects.toThrow('only an empty node can join');
    await expect(settle(joiner(2))).rejects.toMatchObject(hidden);
    expect(namesIn()).toEqual(before);
  });

  it('stays as it is while it runs, and lets a node join from the same directory', async () => {
    const before = namesIn();
    for (const held of folderOfLog === '' ? [data, join(data, 'log')] : [data]) {
      const lock = await lockDirectory(held);
      await expect(settle(member(1))).rejects.toMatchObject({ code: 'KIWI_STORAGE_LOCKED' });
      expect(await settle(joiner(2))).toContain('other_data_ignored');
      lock.release();
    }
    expect(namesIn()).toEqual(before);
  });
});

describe('the directory of a member', () => {
  beforeEach(() => create(member(1, [1, 2, 3])));

  it('refuses a standalone node, and a new cluster unless the member runs', async () => {
    for (const flags of [[], member(2)])
      await expect(settle(flags)).rejects.toThrow('with --node-id=1');
    const lock = await lockDirectory(join(data, 'node-1'));
    expect(await settle(member(2)).finally(() => lock.release())).toEqual([]);
  });

  it('is shared with other first members, joining nodes and log files', async () => {
    mkdirSync(join(data, 'log'));
    for (const flags of [member(2, [1, 2, 3]), joiner(4)]) expect(await settle(flags)).toEqual([]);
  });

  it('opens with a warning if it also has the data of a standalone node', async () => {
    await create();
    const before = namesIn();
    for (const flags of [[], member(1), member(2, [1, 2, 3]), joiner(4)])
      expect(await settle(flags)).toEqual(['other_data_ignored']);
    expect(namesIn()).toEqual(before);
  });
});

describe.each([
  ['a standalone node', '', []],
  ['a founder', 'node-4', member(4)],
  ['a founder whose restore names the parent folder', '', member(4)],
  ['a joining node', 'node-4', joiner(4)],
])('beside an unfinished restore, %s', (_, folder, flags) => {
  const interrupt = () => mkdirSync(join(data, folder, 'restoring'), { recursive: true });

  it('refuses to start empty', async () => {
    interrupt();
    await expect(settle(flags)).rejects.toThrow(`The restore into ${join(data, folder)} has not`);
  });

  it('starts if its data are in place', async () => {
    await create(flags);
    interrupt();
    expect(await settle(flags)).toEqual([]);
  });
});

/** The flags of one of five founders, which all run on this host. */
const founder = (id: number, host = '127.0.0.1') =>
  member(id, [1, 2, 3, 4, 5]).map((flag) => flag.replaceAll('127.0.0.1', host));

async function runWithoutShards(id: number, host?: string): Promise<void> {
  await create(founder(id, host));
  const directory = join(data, `node-${id}`);
  await (await ClusterIdFile.open(directory)).note('the-cluster');
  await (await LastAddress.open(directory)).note(`${host ?? '127.0.0.1'}:${7000 + id}`);
}

async function runWithShards(id: number, host?: string): Promise<void> {
  const flags = [...founder(id, host), '--shards=2', '--cluster-secret=secret-of-the-members'];
  const spread = flags.map((flag) => flag.replaceAll(/:700(\d)/g, ':70$10'));
  const file = await openMachine(configured(spread), world, silentLogger);
  const map = { ...file.map, clusterId: 'the-cluster' };
  await writeMachineFile(join(data, `node-${id}`), { ...file, map });
}

describe.each([
  ['without shards', runWithoutShards],
  ['with shards', runWithShards],
])('an empty node beside the data of members %s', (_, run) => {
  it('refuses the volume of another founder, until it has a folder there', async () => {
    await run(2);
    await expect(settle(founder(1))).rejects.toThrow('data of node 2, but none of node 1');
    expect(namesIn()).toEqual(['node-2']);
    mkdirSync(join(data, 'node-1'));
    expect(await settle(founder(1))).toEqual([]);
  });

  it('refuses a volume from another host, also if it joins', async () => {
    await run(2, '10.0.0.2');
    await run(3, '10.0.0.2');
    for (const flags of [founder(1), joiner(6)])
      await expect(settle(flags)).rejects.toThrow('data of node 2 and 3, but none of');
  });

  it('shares the directory with a member that runs', async () => {
    await run(2, '10.0.0.2');
    const lock = await lockDirectory(join(data, 'node-2'));
    expect(await settle(founder(1)).finally(() => lock.release())).toEqual([]);
  });

  it('shares it with stopped members of its host, if it joins or they are several', async () => {
    await run(2);
    expect(await settle(joiner(6))).toEqual([]);
    await run(3);
    expect(await settle(founder(1))).toEqual([]);
  });
});
