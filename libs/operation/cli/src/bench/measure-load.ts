import type { LoadConnection } from './load-connection.ts';

export interface LoadFigures {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly longestMs: number;
}

/**
 * Sends batches on every connection for some seconds, each as soon as the one before is answered.
 * The latency of a command is that of its batch.
 */
export async function measureLoad(
  connections: readonly LoadConnection[],
  seconds: number,
  nextBatch: () => readonly Buffer[],
): Promise<LoadFigures> {
  const latencies: number[] = [];
  let commands = 0;
  const startMs = performance.now();
  const endMs = startMs + 1000 * seconds;
  await Promise.all(
    connections.map(async (connection) => {
      for (let sentMs = performance.now(); sentMs < endMs;) {
        const batch = nextBatch();
        await connection.run(batch);
        const answeredMs = performance.now();
        latencies.push(answeredMs - sentMs);
        commands += batch.length;
        sentMs = answeredMs;
      }
    }),
  );
  const elapsedMs = performance.now() - startMs;
  const sorted = Float64Array.from(latencies).sort();
  const at = (share: number) => sorted[Math.floor(share * (sorted.length - 1))] ?? 0;
  return {
    perSecond: Math.round((1000 * commands) / elapsedMs),
    p50Ms: at(0.5),
    p99Ms: at(0.99),
    longestMs: at(1),
  };
}
