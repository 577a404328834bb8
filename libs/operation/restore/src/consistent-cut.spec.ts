import { describe, expect, it } from '@jest/globals';
import { keySlot } from '@kiwi/keyspace';
import { slotsOf } from '@kiwi/sharding';
import {
  addressFrame,
  cancelFrame,
  forgetFrame,
  returnFrame,
  strayFrame,
} from '@kiwi/state-machine';
import type { RestoreOptions } from './restore-backup.ts';
import { BackedUpCluster } from './testing/backed-up-cluster.ts';
import type { BackedUpShard } from './testing/backed-up-cluster.ts';
import { restoredKeys } from './testing/restored-keys.ts';

// Of two founding shards, the first has `b` and `c`, and the second has `a`.
const slotOf = (key: string) => ({ first: keySlot(key), last: keySlot(key) });
const move = (from: BackedUpShard, to: BackedUpShard, key: string) => [
  ...from.move(to, slotOf(key)),
];
const at = (timeMs: number, more = {}) => ({ point: { type: 'time', timeMs } as const, ...more });

async function valuesOf({ world }: BackedUpCluster, options: Partial<RestoreOptions> = {}) {
  return (await restoredKeys(world, { shards: 1, ...options })).values;
}

async function twoShards() {
  const cluster = await BackedUpCluster.found(2);
  const [one, two] = [cluster.shard(0), cluster.shard(1)];
  one.log('SET b 0', 'SET c 0');
  two.log('SET a 0');
  return { cluster, one, two };
}

/** Every shard is then known to have all earlier moments. */
async function copyLater(cluster: BackedUpCluster): Promise<void> {
  cluster.nowMs += 10_000;
  await cluster.copy();
}

describe('A restore during a move', () => {
  it.each([
    ['from the log', false],
    ['from a checkpoint', true],
  ])('has each key once after every step, %s', async (_, hasCheckpoints) => {
    const { cluster, one, two } = await twoShards();
    const moments: [number, object][] = [];
    let b = '0';
    for (const step of one.move(two, slotOf('b'))) {
      // The source keeps its old value until the DROP.
      if (step === 'ACTIVATE') two.log(`SET b ${(b = 'new')}`);
      moments.push([cluster.nowMs, { a: '0', b, c: '0' }]);
      if (hasCheckpoints) for (const shard of cluster.shards) await shard.checkpoint();
    }
    await copyLater(cluster);
    for (const [i, [timeMs, values]] of moments.entries()) {
      const restored = await restoredKeys(cluster.world, at(timeMs, { shards: 1 + (i % 2) }));
      expect([restored.values, restored.result.remarks]).toEqual([values, []]);
    }
  });

  it('drops the copy of a cancelled move', async () => {
    const { cluster, one, two } = await twoShards();
    for (const step of one.move(two, slotOf('b'))) if (step === 'last PIECE') break;
    one.log(cancelFrame.of({ number: one.slots.epoch }));
    one.log('DEL b');
    await cluster.copy();
    expect(await valuesOf(cluster)).toEqual({ a: '0', c: '0' });
  });

  it.each([
    ['target is behind', -1000, false],
    ['target is ahead', 1000, false],
    ['target is behind, and it has a later checkpoint', -1000, true],
    ['target is ahead, and the source has a later checkpoint', 1000, true],
  ])('lowers a cut if the clock of the %s', async (_, skewMs, hasCheckpoints) => {
    const { cluster, one, two } = await twoShards();
    cluster.nowMs += 5000;
    two.skewMs = skewMs;
    const beganMs = cluster.nowMs;
    move(one, two, 'b');
    two.log('SET b late');
    one.log('SET c late');
    if (hasCheckpoints) for (const shard of cluster.shards) await shard.checkpoint();
    await copyLater(cluster);
    const { values, result } = await restoredKeys(cluster.world, at(beganMs + skewMs / 2));
    expect(values).toEqual({ a: '0', b: '0', c: '0' });
    expect(result.timeMs).toBeLessThan(beganMs + skewMs / 2);
  });

  it('ends before the move if the backup of the target does, and says so', async () => {
    const { cluster, one, two } = await twoShards();
    await cluster.copy();
    move(one, two, 'b');
    one.log('SET c late');
    await one.copy();
    const { values, result } = await restoredKeys(cluster.world);
    expect(values).toEqual({ a: '0', b: '0', c: '0' });
    expect(result.remarks[0]).toMatch(/^Shard 1 is known to be complete only up to/);
    await expect(valuesOf(cluster, at(cluster.nowMs))).rejects.toThrow(/^Shard 1: .*only up to/);
  });

  it('returns an element that is on its way to a moved key exactly once', async () => {
    const { cluster, one, two } = await twoShards();
    move(one, two, 'b');
    const args = ['APPEND', 'b', '+'];
    const steps = [
      () => one.log(returnFrame.of({ args })),
      () => one.log(addressFrame.of({ to: 1, epoch: one.slots.epoch, after: two.slots.epoch })),
      () => two.log(strayFrame.of({ from: 0, number: one.slots.epoch, args })),
      () => one.log(forgetFrame.of({ number: one.slots.epoch, after: two.slots.epoch })),
    ];
    const times = steps.map((step) => (step(), cluster.nowMs));
    expect([one.slots.strays, two.read('GET b')]).toEqual([[], '$2\r\n0+\r\n']);
    await copyLater(cluster);
    for (const timeMs of times) {
      expect(await valuesOf(cluster, at(timeMs, { shards: 2 }))).toMatchObject({ b: '0+' });
    }
  });
});

describe('A cluster that grows and shrinks', () => {
  /** It begins without shards, and `a` then moves to a second one. */
  async function grown() {
    const cluster = await BackedUpCluster.found(1);
    const one = cluster.shard(0);
    one.log('SET a alone', 'SET b 0');
    const aloneMs = cluster.nowMs;
    const two = await cluster.grow();
    move(one, two, 'a');
    two.log('SET a grown');
    return { cluster, one, two, aloneMs, grownMs: cluster.nowMs };
  }

  it('is restored with the shards of each moment, also with a second group of one index', async () => {
    const { cluster, one, two, aloneMs, grownMs } = await grown();
    move(two, one, 'a');
    await two.copy();
    cluster.shrink();
    one.log('SET a shrunk');
    const shrunkMs = cluster.nowMs;
    const again = await cluster.grow();
    const emptyMs = cluster.nowMs;
    move(one, again, 'a');
    again.log('SET a again');
    const againMs = cluster.nowMs;
    await copyLater(cluster);
    const found = [];
    for (const timeMs of [aloneMs, grownMs, shrunkMs, emptyMs, againMs]) {
      const { values, result } = await restoredKeys(cluster.world, at(timeMs));
      found.push([result.shards, values['a'], values['b'], ...result.remarks].join(' '));
    }
    expect(found).toEqual(['1 alone 0', '2 grown 0', '1 shrunk 0', '2 shrunk 0', '2 again 0']);
  });

  it('is not held back by a retired group whose backup is incomplete', async () => {
    const { cluster, one, two } = await grown();
    await two.copy();
    move(two, one, 'a');
    const lostMs = cluster.nowMs;
    cluster.shrink();
    one.log('SET a shrunk');
    await cluster.copy();
    const { values, result } = await restoredKeys(cluster.world);
    expect([values['a'], result.timeMs, result.remarks]).toEqual(['shrunk', cluster.nowMs, []]);
    await expect(valuesOf(cluster, at(lostMs))).rejects.toThrow(/^Shard 1\.1: .*only up to/);
  });

  it('is not held back by a group without slots', async () => {
    const cluster = await BackedUpCluster.found(1);
    await (await cluster.grow()).copy();
    await cluster.grow();
    cluster.shard(0).log('SET a 1');
    await cluster.shard(0).copy();
    const { values, result } = await restoredKeys(cluster.world, at(cluster.nowMs));
    expect([values, result.shards, result.remarks]).toEqual([{ a: '1' }, 3, []]);
  });

  it('is refused if a shard with slots has no backup', async () => {
    const { cluster, one, two } = await grown();
    await one.copy();
    await expect(valuesOf(cluster)).rejects.toThrow(
      /no backup in memory.shard-1\.1\. That shard had/,
    );
    expect(await valuesOf(cluster, { orEarlier: true })).toEqual({ a: 'alone', b: '0' });
    await two.copy();
    expect(await valuesOf(cluster)).toEqual({ a: 'grown', b: '0' });
  });

  it('goes back to a retired group if the backup of its heir ends before the move', async () => {
    const cluster = await BackedUpCluster.found(3);
    const [one, two, three] = [cluster.shard(0), cluster.shard(1), cluster.shard(2)];
    three.log('SET a old');
    await two.copy();
    expect([...three.move(two, slotsOf({ index: 2, count: 3 }))]).toContain('DROP');
    await three.copy();
    cluster.shrink();
    await one.copy();
    expect(await valuesOf(cluster)).toEqual({ a: 'old' });
  });

  it('keeps the backup of a retired group for as long as a moment needs it', async () => {
    const { cluster, one, two, grownMs } = await grown();
    move(two, one, 'a');
    await two.copy();
    cluster.shrink();
    const again = await cluster.grow();
    move(one, again, 'a');
    const folders = () => [...new Set([...cluster.files.keys()].join().match(/1\.\d/g))].sort();
    const passHours = async (hours: number) => {
      cluster.nowMs += hours * 3_600_000;
      one.log('SET b later');
      for (const shard of cluster.shards) await shard.checkpoint();
    };
    for (const hours of [1, 10, 10]) await passHours(hours);
    expect(folders()).toEqual(['1.1', '1.3']);
    expect(await valuesOf(cluster, at(grownMs))).toEqual({ a: 'grown', b: '0' });
    await passHours(10);
    expect(folders()).toEqual(['1.3']);
    expect(await valuesOf(cluster)).toEqual({ a: 'grown', b: 'later' });
  });

  it('gets no backup of a new group in the place of another cluster', async () => {
    const { cluster, two } = await grown();
    const claim = { format: 1, clusterId: 'other', release: '1.0.0' };
    cluster.files.set('kiwi-backup.json', Buffer.from(JSON.stringify(claim)));
    await expect(two.checkpoint()).rejects.toMatchObject({ code: 'KIWI_BACKUP_FOREIGN' });
    expect([...cluster.files.keys()].filter((path) => path.includes('1.1'))).toEqual([]);
  });
});
