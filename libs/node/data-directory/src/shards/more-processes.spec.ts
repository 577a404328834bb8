import { beforeEach, expect, it } from '@jest/globals';
import { parseConfig } from '@kiwi/cluster-config';
import { realClock, silentLogger } from '@kiwi/kernel';
import type { Disk } from '../disk/disk.ts';
import { memoryDisk } from '../disk/memory-disk.ts';
import { FootprintFile } from './footprint-file.ts';
import { memberDirectory } from './machine-file.ts';
import { checkMoreProcesses } from './more-processes.ts';
import { openMachine } from './open-machine.ts';

const mebibyte = 2 ** 20;
const size = { memoryBytes: 1024 * mebibyte, processBytes: 0, heapBytes: 0 };
let disk: Disk;

beforeEach(() => void (disk = memoryDisk()));

const configured = (shards: number) =>
  parseConfig({ env: {}, argv: ['--cluster-data-dir=/data', `--cluster-shards=${shards}`] });
const start = (shards: number, hasBudget = false) =>
  checkMoreProcesses(configured(shards), { ...size, hasBudget }, disk);

/** A member runs with so many MiB of keys. With null, it stops while it loads them. */
async function run(keys: number | null, directory = '/data'): Promise<void> {
  await disk.createDirectory(`${directory}/log`);
  const rest = { baseBytes: 30 * mebibyte, residentBytes: 0, heapBytes: 0 };
  const file = new FootprintFile(directory, { disk, clock: realClock }, () =>
    keys === null ? null : { ...rest, keyBytes: keys * mebibyte },
  );
  file.refresh();
  await file.stop();
}

it('refuses more processes until keys are deleted or get a budget', async () => {
  await run(520);
  await run(null);
  await expect(start(4)).rejects.toThrow('269 MiB of memory for data, and needs 649 MiB');
  expect((await disk.list('/data')).toSorted()).toEqual(['footprint', 'log']);
  await start(4, true);
  await run(0);
  await start(4);
});

it('never refuses as many processes as before', async () => {
  await openMachine(configured(2), { disk, clock: realClock }, silentLogger);
  await run(900, memberDirectory('/data', 1, 1));
  await start(2);
  await expect(start(3)).rejects.toThrow('it still starts with cluster.shards = 2');
});

it.each([null, '', 'null', '{"keyBytes":"9e9"}'])(
  'takes the record %p for no data',
  async (text) => {
    await run(null);
    if (text !== null) await disk.replaceFile('/data/footprint', text);
    await start(4);
    await expect(start(7)).rejects.toThrow('would have 0 MiB');
  },
);
