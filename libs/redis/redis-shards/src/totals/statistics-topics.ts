// What the processes of shards ask each other about their statistics.
import { clusterWideId, resetStatistics, serialsMax } from '@kiwi/redis-server';
import type { ServerContext, Services, SlowCall } from '@kiwi/redis-server';
import { noWords, oneNumber, topic } from '@kiwi/rpc';
import type { Processes, Words } from '@kiwi/rpc';
import { figuresOf } from './info-totals.ts';

const slowCall: Words<SlowCall> = {
  encode: ({ id, atMs, microseconds, address, clientName, args }) => [
    String(id),
    String(atMs),
    String(microseconds),
    address,
    clientName,
    ...args,
  ],
  decode(words) {
    const [id = 0, atMs = 0, microseconds = 0] = words.slice(0, 3).map(Number);
    const [address = '', clientName = '', ...args] = words.slice(3);
    return { id, atMs, microseconds, address, clientName, args };
  },
};
/** Up to this many of the newest calls in the slow log. */
export const readSlowLog = topic('slowCalls', oneNumber, slowCall);
export const countSlowLog = topic('slowCount', noWords, oneNumber);
export const resetSlowLog = topic('resetSlowCalls', noWords, noWords);
export const resetAllStatistics = topic('resetStatistics', noWords, noWords);

const infoField: Words<readonly [name: string, value: string]> = {
  encode: (field) => field,
  decode: ([name = '', value = '']) => [name, value],
};
/** The fields of INFO that the cluster adds up. */
export const readFigures = topic('figures', noWords, infoField);

export function serveStatisticsTopics(processes: Processes, context: ServerContext): void {
  const { slowLog } = context.statistics;
  processes.serve(readSlowLog, ({ args: count }) => slowCallsOf(context, count));
  processes.serve(countSlowLog, () => [slowLog.length]);
  processes.serve(resetSlowLog, () => {
    slowLog.clear();
    return [];
  });
  processes.serve(resetAllStatistics, () => {
    resetStatistics(context);
    return [];
  });
  processes.serve(readFigures, () => [...figuresOf(context)]);
}

/** The newest slow calls of this process. Their ids name the process. */
export function slowCallsOf(
  { statistics, shards }: Services<'shards' | 'statistics'>,
  count: number,
): SlowCall[] {
  const process = { machine: shards?.machine ?? 0, shard: shards?.index ?? 0 };
  return statistics.slowLog
    .newest(count)
    .map((call) => ({ ...call, id: clusterWideId(call.id % serialsMax, process) }));
}
