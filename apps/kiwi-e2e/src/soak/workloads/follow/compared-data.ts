import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { visibleDataOf } from '@kiwi/redis-oracle';
import type { OracleServer } from '@kiwi/redis-oracle';
import { plainReply, RespClient } from '@kiwi/resp-protocol/testing';
import { ask, runKiwi } from '@kiwi/test-cluster';
import type { KiwiCluster } from '@kiwi/test-cluster';

/** No comparison takes this long. */
const nearMs = 600_000;

export type VisibleData = Awaited<ReturnType<typeof visibleDataOf>>;

/** Removes the deadlines of keys and fields that could pass during a comparison. */
export async function removeNearDeadlines(source: RespClient): Promise<void> {
  const ask = async (...args: string[]) => plainReply(await source.command(...args));
  for (const [, db = ''] of String(await ask('INFO', 'keyspace')).matchAll(/^db(\d+):/gm)) {
    await ask('SELECT', db);
    for (const key of (await ask('KEYS', '*')) as string[]) {
      if (Number(await ask('PTTL', key)) < nearMs) await ask('PERSIST', key);
      const fields = await ask('HKEYS', key);
      for (const field of Array.isArray(fields) ? (fields as string[]) : []) {
        const named = [key, 'FIELDS', '1', field];
        if (Number(await ask('HPTTL', ...named)) < nearMs) await ask('HPERSIST', ...named);
      }
    }
  }
  await ask('SELECT', '0');
}

export async function dataAt({ port }: { readonly port: number }): Promise<VisibleData> {
  const client = await RespClient.connect({ port });
  return visibleDataOf(client, false).finally(() => client.close());
}

/** Describes each key that differs. */
export function differencesOf(expected: VisibleData, found: VisibleData): string[] {
  const shown = (value: unknown) =>
    JSON.stringify(value ?? null, (_, one: unknown) => (typeof one === 'bigint' ? `${one}` : one));
  return [...new Set([...Object.keys(expected), ...Object.keys(found)])]
    .filter((key) => !isDeepStrictEqual(expected[key], found[key]))
    .map((key) => `${key}: expected ${shown(expected[key])}, found ${shown(found[key])}`);
}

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
  await ask(redis, 'SAVE');
  const [, folder = ''] = (await ask(redis, 'CONFIG', 'GET', 'dir')) as string[];
  const expected = await dataAt(redis);
  let failed = 0;
  for (const file of ['appendonlydir', 'dump.rdb']) {
    await ask(node, 'FLUSHALL');
    const address = `127.0.0.1:${node.port}`;
    const flags = ['--address', address, ...(file === 'dump.rdb' ? ['--ignore-other-files'] : [])];
    const { code, output } = await runKiwi('import', join(folder, file), ...flags);
    const faults = code === 0 ? differencesOf(expected, await dataAt(node)) : [output];
    for (const fault of faults) report(`${file}: ${fault}`);
    if (faults.length > 0) failed++;
  }
  return failed;
}
