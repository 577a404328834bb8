import { clusterWideId, countRows, resetStatistics, serialsMax } from '@kiwi/redis-server';
import type { Answerer, ServerContext, SlowCall } from '@kiwi/redis-server';
import type { ShardedExtension } from '../proxy/proxy-protocol.ts';
import { figuresOf } from './info-totals.ts';

/** What the processes of shards ask each other, besides the topics about clients. */
export type Topic =
  | 'slowCalls'
  | 'slowCount'
  | 'resetSlowCalls'
  | 'resetStatistics'
  | 'figures'
  | 'extension';

export const shardAnswerers: Readonly<Record<Topic, Answerer>> = {
  slowCalls: ({ context }, [count]) => slowRowsOf(context, Number(count)),
  slowCount: ({ context }) => countRows(context.statistics.slowLog.length),
  resetSlowCalls({ context }) {
    context.statistics.slowLog.clear();
    return [];
  },
  resetStatistics({ context }) {
    resetStatistics(context);
    return [];
  },
  /** Each row has the name and the value of a field. */
  figures: ({ context }) => [...figuresOf(context)],
  extension: async ({ context }, [request = '']) => [
    [await (context.extension as ShardedExtension).answerDirectly(request)],
  ],
};

/** The newest slow calls of this process as rows of an `Answer`. Their ids name the process. */
export function slowRowsOf(
  { statistics: { slowLog }, shards }: ServerContext,
  count: number,
): string[][] {
  const process = { machine: shards?.machine ?? 0, shard: shards?.index ?? 0 };
  return slowLog.newest(count).map(({ id, atMs, microseconds, address, clientName, args }) => {
    const uniqueId = clusterWideId(id % serialsMax, process);
    return [...[uniqueId, atMs, microseconds].map(String), address, clientName, ...args];
  });
}

export function slowCallIn(row: readonly string[]): SlowCall {
  const [id = 0, atMs = 0, microseconds = 0] = row.slice(0, 3).map(Number);
  const [address = '', clientName = '', ...args] = row.slice(3);
  return { id, atMs, microseconds, address, clientName, args };
}
