import type { ServerContext } from '../../session/server-context.ts';
import type { SlowCall } from '../../statistics/slow-log.ts';
import { clusterWideId, nameOf, serialsMax } from './process-name.ts';

/** The newest slow calls of this process as rows of an `Answer`. Their ids name the process. */
export function slowRowsOf({ slowLog, shards }: ServerContext, count: number): string[][] {
  return slowLog.newest(count).map(({ id, atMs, microseconds, address, clientName, args }) => {
    const uniqueId = shards === null ? id : clusterWideId(id % serialsMax, nameOf(shards));
    return [...[uniqueId, atMs, microseconds].map(String), address, clientName, ...args];
  });
}

export function slowCallIn(row: readonly string[]): SlowCall {
  const [id = 0, atMs = 0, microseconds = 0] = row.slice(0, 3).map(Number);
  const [address = '', clientName = '', ...args] = row.slice(3);
  return { id, atMs, microseconds, address, clientName, args };
}
