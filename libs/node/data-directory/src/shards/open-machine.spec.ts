import { beforeEach, describe, expect, it } from '@jest/globals';
import { parseConfig } from '@kiwi/cluster-config';
import { realClock, silentLogger } from '@kiwi/kernel';
import { foundCluster } from '@kiwi/raft-core';
import { withGroups } from '@kiwi/sharding';
import type { Disk } from '../disk/disk.ts';
import { memoryDisk } from '../disk/memory-disk.ts';
import { memberDirectory, writeMachineFile } from './machine-file.ts';
import { hasShards, openMachine, openWithoutShards } from './open-machine.ts';

let disk: Disk;
beforeEach(() => void (disk = memoryDisk()));

const configured = (shards: number) =>
  parseConfig({ env: {}, argv: ['--data-dir=/d', `--shards=${shards}`] });
const open = (shards: number) =>
  openMachine(configured(shards), { disk, clock: realClock }, silentLogger);
const stored = async () => JSON.parse(String(await disk.readFile('/d/shards.json')));
const namesIn = async (directory: string) => (await disk.list(directory)).toSorted();

describe('a machine with shards', () => {
  it('keeps its shards when its setting rises, and falls again', async () => {
    await open(2);
    const before = await stored();
    expect((await open(4)).map).toMatchObject({
      machines: [{ processes: 4 }],
      shards: [{}, {}],
    });
    await open(2);
    before.map.machines[0].version += 2;
    expect(await stored()).toEqual(before);
  });

  it('refuses fewer processes than groups, and says what to do', async () => {
    await open(3);
    await expect(open(2)).rejects.toThrow('Start it with 3, run "kiwi reshard 2"');
  });

  it('keeps its supervisor after shrinking to one, and deletes only retired data', async () => {
    const file = await open(3);
    await disk.createDirectory(memberDirectory('/d', 1, 1));
    await disk.createDirectory(memberDirectory('/d', 2, 2_000_001));
    const map = withGroups(file.map, { generation: 1, original: 1, later: [] });
    await writeMachineFile('/d', { ...file, map }, disk);
    await open(1);
    expect(await stored()).toMatchObject({ format: 3 });
    expect(await namesIn('/d')).toEqual(['extra-ports', 'older-peers', 'shard-2', 'shards.json']);
    await expect(openWithoutShards(configured(1), disk)).rejects.toThrow('holds shards');
  });
});

describe('a node without shards', () => {
  async function createNode(...members: number[]): Promise<void> {
    const options = { engine: 'segments', logger: silentLogger, wallClock: Date.now } as const;
    const log = await disk.logStorage({ directory: '/d/log', ...options });
    await foundCluster(
      log,
      members.map((id) => ({ id: String(id), address: `m${id}:7379` })),
    );
    await disk.createDirectory('/d/checkpoint');
    for (const name of ['cluster-id', 'protected']) await disk.replaceFile(`/d/${name}`, 'ours');
  }

  it.each([0, 1, 2, 3])(
    'is adopted, even if the first start ends after %i moves',
    async (moves) => {
      await createNode(1, 2);
      let left = moves;
      const rename = disk.rename.bind(disk);
      disk.rename = (from, to) =>
        to.includes('member') && left-- === 0
          ? Promise.reject(new Error('crash'))
          : rename(from, to);
      await open(2).catch(() => null);
      disk.rename = rename;
      expect(await hasShards(configured(1), disk)).toBe(moves > 0);
      const file = await open(2);
      expect(file).toMatchObject({ isAdopted: true, map: { clusterId: 'ours', foundingCount: 1 } });
      expect(await namesIn('/d')).toEqual(['protected', 'shard-0', 'shards.json']);
      expect(await namesIn('/d/shard-0/member-1')).toEqual(['checkpoint', 'cluster-id', 'log']);
    },
  );

  it('stays as it is if a member of its cluster has an id above 999', async () => {
    await createNode(1, 1002);
    await expect(open(2)).rejects.toThrow('has the member 1002, but shards need ids up to 999');
    expect(await namesIn('/d')).toEqual(['checkpoint', 'cluster-id', 'log', 'protected']);
  });
});
