import { expect, it } from '@jest/globals';
import { parseConfig } from '@kiwi/cluster-config';
import { memoryDisk } from '../disk/memory-disk.ts';
import { withExtraPorts } from './defaults-by-release.ts';

async function clusterPortOf(isNew: boolean, disk = memoryDisk(), ...flags: string[]) {
  const configuration = parseConfig({ env: {}, argv: ['--shards=2', '--data-dir=/d', ...flags] });
  return (await withExtraPorts(configuration, isNew, disk)).server.clusterPort.port;
}

it('gives new data the automatic ports, also after a restart', async () => {
  const disk = memoryDisk();
  expect(await clusterPortOf(true, disk)).toBe(17_379);
  expect(await clusterPortOf(false, disk)).toBe(17_379);
});

it('gives the data of an earlier release only the ports that are set', async () => {
  expect(await clusterPortOf(false)).toBe(0);
  expect(await clusterPortOf(false, memoryDisk(), '--server-cluster-port=9000')).toBe(9000);
});
