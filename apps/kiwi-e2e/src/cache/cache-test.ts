import { readFileSync } from 'node:fs';
import { messageOf } from '@kiwi/kernel';
import { SeededRandom } from '@kiwi/kernel/testing';
import { KiwiCluster, sleep } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { deathOf, patienceMs } from '../bounded-memory/small-node.ts';
import { figuresOf } from '../fill/cluster-data.ts';
import { CacheLoad } from './cache-load.ts';

const mebibyte = 2 ** 20;
const limitBytes = 512 * mebibyte;
/** The node sees the limit of a container. Nothing enforces it, so an excess can be measured. */
const container = `--import=data:text/javascript,process.constrainedMemory=()=>${limitBytes}`;
const writers = 8;

/** Fills an LRU cache, and goes on for so many seconds after its first eviction. */
export async function runCacheTest(seconds: number, seed: number) {
  const cluster = await KiwiCluster.prepared(1, ['--maxmemory-policy=allkeys-lru']);
  const node = cluster.node(0);
  const load = new CacheLoad(node, new SeededRandom(seed));
  const figures = { evictedKeys: 0, evictedClients: 0, peakMebibytes: 0 };
  const watch = async (): Promise<void> => {
    for (let endMs = Infinity; !load.isOver && Date.now() < endMs;) {
      await sleep(500);
      const figure = await figuresOf(node);
      const peakBytes = peakResidentBytes(node) ?? figure('used_memory_rss');
      figures.evictedKeys = figure('evicted_keys');
      figures.evictedClients = figure('evicted_clients');
      figures.peakMebibytes = Math.max(figures.peakMebibytes, Math.ceil(peakBytes / mebibyte));
      if (peakBytes > limitBytes) throw new Error('the resident memory has exceeded the limit');
      if (figures.evictedKeys > 0) endMs = Math.min(endMs, Date.now() + 1000 * seconds);
    }
    load.isOver = true;
  };
  let fault: string | null = null;
  try {
    node.launch([], { engineFlags: [container] });
    await node.ready(patienceMs);
    const writing = Array.from({ length: writers }, () => load.write());
    await Promise.all([watch(), load.stall(), ...writing]);
  } catch (error) {
    load.isOver = true;
    // A connection breaks before the death of its node is known, which says more.
    const late = sleep(1000).then(() => messageOf(error));
    fault = await Promise.race([deathOf(node).catch(messageOf), late]);
  }
  await cluster.destroy();
  return { facts: { ...load.counts, ...figures }, fault };
}

/** The highest resident memory so far. Only Linux records it. */
function peakResidentBytes({ pid }: KiwiProcess): number | null {
  if (process.platform !== 'linux') return null;
  return 1024 * Number(/^VmHWM:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
}
