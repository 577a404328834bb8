import { fileURLToPath } from 'node:url';
import { describe, expect, it } from '@jest/globals';
import { newestRedis, OracleServer } from '@kiwi/redis-oracle';
import { KiwiCluster, runProgram, secretFlag } from '@kiwi/test-cluster';
import { inSoak, needs } from '@kiwi/test-needs';
import { cacheMaxmemory } from './applications/cache.ts';

const program = fileURLToPath(new URL('../../dist/patterns-main.js', import.meta.url));
/** Longer than the driver waits for patterns that hang in all its stages. */
const timeoutMs = 780_000;

/** Returns the lines of the driver that do not report a success, and its exit status. */
async function runPatterns(ports: readonly number[]): Promise<object> {
  const urls = ports.map((port) => `redis://127.0.0.1:${port}`);
  const { code, output } = await runProgram(process.execPath, [program, `--urls=${urls}`], {
    timeoutMs,
  });
  const lines = output.trimEnd().split('\n');
  return { code, lines: lines.filter((line) => !line.startsWith('passed ')) };
}

const allPassed = { code: 0, lines: [expect.stringMatching(/^passed=[1-9]\d* failed=0$/)] };

describe('application patterns have their stated outcomes under each load', () => {
  needs(it, newestRedis.program)(
    'on Redis',
    async () => {
      const redis = await OracleServer.start({ maxmemory: cacheMaxmemory }, newestRedis);
      try {
        expect(await runPatterns([redis.port])).toEqual(allPassed);
      } finally {
        await redis.stop();
      }
    },
    timeoutMs,
  );

  const layouts: [string, number, string[]][] = [
    ['one node', 1, []],
    ['three nodes', 3, []],
    ['three nodes with two shards', 3, ['--shards=2', secretFlag]],
  ];

  it.each(inSoak(layouts, layouts.slice(1)))(
    'on %s',
    async (_, nodes, flags) => {
      const cluster = await KiwiCluster.start(nodes, [`--maxmemory=${cacheMaxmemory}`, ...flags]);
      try {
        expect(await runPatterns(cluster.nodes.flatMap(({ ports }) => ports))).toEqual(allPassed);
      } finally {
        await cluster.destroy();
      }
    },
    timeoutMs,
  );
});
