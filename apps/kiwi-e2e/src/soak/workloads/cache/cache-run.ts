import { readFileSync } from 'node:fs';
import { SeededRandom } from '@kiwi/kernel/testing';
import { sleep } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import type { Stage } from '../../stage/stage.ts';
import type { Clients } from '../../stage/workload.ts';
import { figuresOf } from '../fill/cluster-data.ts';
import { CacheLoad } from './cache-load.ts';

const mebibyte = 2 ** 20;
const limitBytes = 512 * mebibyte;
/** The node sees the limit of a container. Nothing enforces it, so an excess can be measured. */
const container = `--import=data:text/javascript,process.constrainedMemory=()=>${limitBytes}`;
const writers = 8;

/** Fills an LRU cache, and goes on for so many seconds after its first eviction. */
export function cacheRun({ cluster, nemesis, plan, counts, fail }: Stage): Clients {
  const { seed, seconds } = plan;
  const node = cluster.node(0);
  nemesis.launchOf = () => [[], { engineFlags: [container] }];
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
  let done: Promise<unknown>;
  return {
    get operations() {
      return load.counts.values;
    },
    async start() {
      const writing = Array.from({ length: writers }, () => load.write());
      done = Promise.all([watch(), load.stall(), ...writing]).catch(fail);
    },
    finish: () => done.then(() => void Object.assign(counts, load.counts, figures)),
    stop: async () => (load.isOver = true),
  };
}

/** The highest resident memory so far. Only Linux records it. */
function peakResidentBytes({ pid }: KiwiProcess): number | null {
  if (process.platform !== 'linux') return null;
  return 1024 * Number(/^VmHWM:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
}
