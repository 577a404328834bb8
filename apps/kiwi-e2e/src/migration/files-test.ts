import { join } from 'node:path';
import type { OracleServer } from '@kiwi/redis-oracle';
import { ask } from '../harness/ask.ts';
import type { KiwiCluster } from '../harness/kiwi-cluster.ts';
import { runKiwi } from '../harness/run-program.ts';
import { dataAt, differencesOf } from './compared-data.ts';

/**
 * Imports the append-only file and the RDB file of a server that no longer receives writes, in
 * place of the cluster's data. Returns the number of imports that fail or give other data.
 */
export async function importFiles(
  cluster: KiwiCluster,
  redis: OracleServer,
  report: (line: string) => void,
): Promise<number> {
  const node = cluster.node(0);
  await ask(node, 'REPLICAOF', 'NO', 'ONE');
  await ask(redis, 'SAVE');
  const [, folder = ''] = (await ask(redis, 'CONFIG', 'GET', 'dir')) as string[];
  const expected = await dataAt(redis);
  let failed = 0;
  for (const file of ['appendonlydir', 'dump.rdb']) {
    await ask(node, 'FLUSHALL');
    const address = `127.0.0.1:${node.port}`;
    const { code, output } = await runKiwi('import', join(folder, file), '--address', address);
    const faults = code === 0 ? differencesOf(expected, await dataAt(node)) : [output];
    for (const fault of faults) report(`${file}: ${fault}`);
    if (faults.length > 0) failed++;
  }
  return failed;
}
