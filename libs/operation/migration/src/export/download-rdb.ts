import { rename, rm } from 'node:fs/promises';
import { definitionsAux, definitionsIn } from '@kiwi/commands';
import { messageOf, operationError } from '@kiwi/kernel';
import { createPrivateFile } from '@kiwi/kernel/files';
import { incompleteStreamAux, moduleType, RdbParser } from '@kiwi/rdb';
import { connect, hostAndPort, SourceConnection } from '@kiwi/redis-client';
import type { ServerAddress } from '@kiwi/redis-client';
import { ModuleKeys } from './write-rdb-file.ts';
import type { WrittenFile } from './write-rdb-file.ts';

/**
 * Fetches all data as a replica does, because no machine of a cluster with shards may have all of
 * them. The file gets its name when it is complete and durable.
 */
export async function downloadRdb(
  address: ServerAddress,
  path: string,
  onKeys: (keys: number) => void,
): Promise<Omit<WrittenFile, 'index'>> {
  const connection = new SourceConnection(await connect(address));
  const unfinished = `${path}.${process.pid}.tmp`;
  try {
    await requestData(connection);
    const file = await createPrivateFile(unfinished);
    const parser = new RdbParser({ splitsValues: true });
    let keys = 0;
    const incompleteStreams: string[] = [];
    const moduleKeys = new ModuleKeys();
    let definitions: WrittenFile['definitions'] = null;
    try {
      while (!parser.isDone) {
        const chunk = await connection.chunk();
        await file.appendFile(chunk);
        parser.feed(chunk);
        for (let record = parser.next(); record !== null; record = parser.next()) {
          if (record.kind === 'key' && record.type === moduleType) moduleKeys.add(record.key);
          if (record.kind === 'key' && (record.piece ?? 'last') === 'last') keys++;
          else if (record.kind === 'aux' && record.name === incompleteStreamAux) {
            incompleteStreams.push(record.value);
          } else if (record.kind === 'aux' && record.name === definitionsAux) {
            definitions = definitionsIn(record.value);
          }
        }
        onKeys(keys);
      }
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(unfinished, path);
    return { keys, bytes: parser.offset, incompleteStreams, moduleKeys, definitions };
  } catch (error) {
    await rm(unfinished, { force: true });
    const from = hostAndPort(address);
    throw operationError(`The export from ${from} failed: ${messageOf(error)}`, error);
  } finally {
    connection.close();
  }
}

async function requestData(connection: SourceConnection): Promise<void> {
  const requests = [
    ['REPLCONF', 'rdb-only', '1', 'capa', 'all-shards'],
    // A read waits until the members have applied everything that was acknowledged.
    ['DBSIZE'],
    ['SYNC'],
  ];
  for (const request of requests) {
    const reply = await connection.ask(...request);
    if (reply.startsWith('-')) throw new Error(reply.slice(1));
  }
}
