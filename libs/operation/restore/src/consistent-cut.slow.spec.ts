import { expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import { keySlot } from '@kiwi/keyspace';
import { inSoak } from '@kiwi/test-needs';
import { BackedUpCluster, slotOf } from './testing/backed-up-cluster.ts';
import type { BackedUpShard } from './testing/backed-up-cluster.ts';
import { at, restoredKeys } from './testing/restored-keys.ts';

const keys = ['a', 'b', 'c', 'd', 'e', 'f'];
const skewMsMax = 100;

/** Counts in each key while keys move, and while groups are founded and retired. */
class RandomHistory {
  /** The true times at which each key was incremented. */
  readonly writes = new Map(keys.map((key) => [key, [] as number[]]));
  readonly #cluster: BackedUpCluster;
  readonly #random: SeededRandom;

  constructor(cluster: BackedUpCluster, random: SeededRandom) {
    this.#cluster = cluster;
    this.#random = random;
    for (const shard of cluster.shards) this.#skew(shard);
  }

  async go(): Promise<void> {
    const cluster = this.#cluster;
    const random = this.#random;
    const { shards, foundingCount } = cluster;
    if (shards.length < 4 && random.chance(0.3)) return this.#skew(await cluster.grow());
    if (shards.length === foundingCount || random.chance(0.7)) {
      return this.#move(random.pick(keys), random.pick(shards));
    }
    const last = cluster.shard(shards.length - 1);
    for (const key of keys) {
      if (this.#ownerOf(key) === last) await this.#move(key, random.pick(shards.slice(0, -1)));
    }
    // A group waits for much longer than clocks differ before it retires.
    await cluster.copyLater();
    cluster.shrink();
  }

  async #move(key: string, target: BackedUpShard): Promise<void> {
    const source = this.#ownerOf(key) as BackedUpShard;
    if (source === target) return;
    for (const steps = source.move(target, slotOf(key)); steps.next().done !== true;) {
      const written = this.#random.pick([key, ...keys]);
      const owner = this.#ownerOf(written);
      owner?.log(`INCR ${written}`);
      if (owner !== undefined) this.writes.get(written)?.push(this.#cluster.nowMs);
      if (this.#random.chance(0.15)) await this.#random.pick(this.#cluster.shards).checkpoint();
    }
  }

  #ownerOf(key: string): BackedUpShard | undefined {
    return this.#cluster.shards.find(({ slots }) => slots.isOpen(keySlot(key), true));
  }

  #skew(shard: BackedUpShard): void {
    shard.skewMs = this.#random.below(2 * skewMsMax) - skewMsMax;
  }
}

it.each(Array.from({ length: inSoak(40, 2) }, (_, i) => i + 1))(
  'every moment of a random change has each key, as it was at about that time (seed %i)',
  async (seed) => {
    const random = new SeededRandom(seed);
    const cluster = await BackedUpCluster.found(1 + (seed % 2));
    await cluster.copyLater();
    const beganMs = cluster.nowMs;
    const history = new RandomHistory(cluster, random);
    const moments = [];
    for (let round = 0; round < 16; round++) {
      await history.go();
      moments.push(Math.max(beganMs, cluster.nowMs - random.below(200)));
    }
    await cluster.copyLater();
    for (const timeMs of moments) {
      const shards = 1 + random.below(2);
      const { values } = await restoredKeys(cluster.world, at(timeMs, { shards }));
      for (const [key, times] of history.writes) {
        const countAt = (ms: number) => times.filter((one) => one <= ms).length;
        expect(Number(values[key] ?? 0)).toBeGreaterThanOrEqual(countAt(timeMs - skewMsMax));
        expect(Number(values[key] ?? 0)).toBeLessThanOrEqual(countAt(timeMs + skewMsMax));
      }
    }
  },
);
