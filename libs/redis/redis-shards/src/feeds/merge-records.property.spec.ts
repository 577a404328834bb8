import { expect, it } from '@jest/globals';
import type { FeedPage, PageRequest } from '@kiwi/commands';
import { compareStreamIds, streamIdMax, streamIdMin } from '@kiwi/datatypes';
import { SeededRandom } from '@kiwi/kernel/testing';
import type { FeedId } from '@kiwi/keyspace';
import { mergeRecords } from './merge-records.ts';

const firstSeed = Number(process.env['TEST_SEED'] ?? 1);

/** Shards with different clocks, which add records between any two requests. */
class BusyParts {
  readonly shards = [0, 1, 2];
  readonly #ids: FeedId[][] = [[], [], []];
  readonly #clocks = [1, 40, 900];
  readonly #random: SeededRandom;

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  get all(): FeedId[] {
    return this.#ids.flat().sort(compareStreamIds);
  }

  write(count: number): void {
    for (let i = 0; i < count; i++) {
      const shard = this.#random.pick([0, 0, 0, 0, 1, 1, 2]);
      const ms = this.#clocks[shard] as number;
      this.#ids[shard]?.push({ ms, seq: shard + 1 });
      this.#clocks[shard] = ms + 1 + this.#random.below(3);
    }
  }

  async page(shard: number, wanted: Partial<PageRequest>): Promise<FeedPage> {
    const { after = streamIdMax, upTo = streamIdMax, clockMin = streamIdMin, count = 0 } = wanted;
    for (let turns = this.#random.below(3); turns > 0; turns--) await Promise.resolve();
    this.write(this.#random.pick([0, 0, 1, 9]));
    const raised = Number(clockMin.ms) + Number(clockMin.seq > 0);
    const ms = (this.#clocks[shard] = Math.max(this.#clocks[shard] as number, raised));
    const ids = (this.#ids[shard] ?? []).filter(
      (id) => compareStreamIds(id, after) > 0 && compareStreamIds(id, upTo) <= 0,
    );
    if (wanted.isReverse === true) ids.reverse();
    // A page also ends at a size in bytes.
    const taken = ids.slice(0, Math.min(count, 1 + this.#random.below(30)));
    const records = taken.map((id) => ({ id, encoded: 'x' }));
    const hasMore = taken.length < ids.length;
    return { position: { ms, seq: 0 }, floor: { ms: 0, seq: 0 }, hasMore, records };
  }

  pages(wanted: Partial<PageRequest>): Promise<FeedPage[]> {
    return Promise.all(this.shards.map((shard) => this.page(shard, wanted)));
  }
}

it.each([false, true])(
  'no record ever appears within a reply (reversed: %s)',
  async (isReverse) => {
    for (let seed = firstSeed; seed < firstSeed + 100; seed++) {
      const random = new SeededRandom(seed);
      const feed = new BusyParts(random);
      const replies: { after: FeedId; ids: FeedId[]; count: number }[] = [];
      for (let after = { ms: 0, seq: 0 }; replies.length < 8;) {
        feed.write(random.pick([0, 3, 60]));
        const count = random.pick([1, 5, 40, Infinity]);
        const before = feed.all.filter((id) => compareStreamIds(id, after) > 0);
        const records = await mergeRecords(feed, { after, upTo: streamIdMax, count, isReverse }, 0);
        const ids = records.map(({ id }) => id).sort(compareStreamIds);
        replies.push({ after, ids, count });
        expect(ids.length).toBeGreaterThanOrEqual(Math.min(count, before.length));
        if (isReverse || ids.length < count)
          expect(ids.at(-1)?.ms ?? 0).toBeGreaterThanOrEqual(before.at(-1)?.ms ?? 0);
        after = ids.at(-1) ?? after;
      }
      feed.write(100);
      for (const { after, ids, count } of replies) {
        const last = ids.at(-1) ?? after;
        const within = feed.all.filter(
          (id) => compareStreamIds(id, after) > 0 && compareStreamIds(id, last) <= 0,
        );
        expect(ids).toEqual(isReverse ? within.slice(-count) : within);
      }
    }
  },
);

it('a read ends after an id that no double can hold', async () => {
  const idle = {
    position: { ms: 1, seq: 0 },
    floor: { ms: 1, seq: 0 },
    hasMore: false,
    records: [],
  };
  let left = 10;
  const page = () => (left-- > 0 ? Promise.resolve(idle) : Promise.reject(new Error('it spins')));
  const feed = { shards: [0], page, pages: () => Promise.all([page()]) };
  const range = { after: { ms: 2, seq: 2n ** 53n + 1n }, upTo: streamIdMax };
  expect(await mergeRecords(feed, { ...range, count: 1, isReverse: false }, 3)).toEqual([]);
});

it('a reply ends at the wanted size without a gap', async () => {
  for (let seed = firstSeed; seed < firstSeed + 100; seed++) {
    const feed = new BusyParts(new SeededRandom(seed));
    feed.write(200);
    const range = { after: streamIdMin, upTo: streamIdMax, count: Infinity, isReverse: false };
    const records = await mergeRecords(feed, { ...range, bytesWanted: 70 }, 0);
    feed.write(100);
    expect(records.map(({ id }) => id)).toEqual(feed.all.slice(0, 70));
  }
});
