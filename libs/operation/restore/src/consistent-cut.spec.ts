import { describe, expect, it } from '@jest/globals';
import {
  addressFrame,
  cancelFrame,
  forgetFrame,
  returnFrame,
  requeueFrame,
} from '@kiwi/state-machine';
import { BackedUpCluster, slotOf } from './testing/backed-up-cluster.ts';
import { at, restoredKeys, restoredValues } from './testing/restored-keys.ts';

/** The first shard has `b` and `c`, and the second has `a`. */
async function twoShards() {
  const cluster = await BackedUpCluster.found(2);
  const one = cluster.shard(0);
  const two = cluster.shard(1);
  one.log('SET b 0', 'SET c 0');
  two.log('SET a 0');
  return { cluster, one, two };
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
    await cluster.copyLater();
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
    expect(await restoredValues(cluster)).toEqual({ a: '0', c: '0' });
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
    one.moveKey(two, 'b');
    two.log('SET b late');
    one.log('SET c late');
    if (hasCheckpoints) for (const shard of cluster.shards) await shard.checkpoint();
    await cluster.copyLater();
    const { values, result } = await restoredKeys(cluster.world, at(beganMs + skewMs / 2));
    expect(values).toEqual({ a: '0', b: '0', c: '0' });
    expect(result.timeMs).toBeLessThan(beganMs + skewMs / 2);
    expect(result.remarks[0]).toMatch(/is known to be complete only up to/);
  });

  it('ends before the move if the backup of the target does, and says so', async () => {
    const { cluster, one, two } = await twoShards();
    await cluster.copy();
    one.moveKey(two, 'b');
    one.log('SET c late');
    await one.copy();
    const { values, result } = await restoredKeys(cluster.world);
    expect(values).toEqual({ a: '0', b: '0', c: '0' });
    expect(result.remarks[1]).toMatch(/^Shard 1 is known to be complete only up to/);
    await expect(restoredValues(cluster, at(cluster.nowMs))).rejects.toThrow(
      /^Shard 1: .*only up to/,
    );
  });

  it('returns an element that is on its way to a moved key exactly once', async () => {
    const { cluster, one, two } = await twoShards();
    one.moveKey(two, 'b');
    const args = ['APPEND', 'b', '+'];
    const steps = [
      () => one.log(returnFrame.of({ args })),
      () => one.log(addressFrame.of({ to: 1, epoch: one.slots.epoch, after: two.slots.epoch })),
      () => two.log(requeueFrame.of({ from: 0, number: one.slots.epoch, args })),
      () => one.log(forgetFrame.of({ number: one.slots.epoch, after: two.slots.epoch })),
    ];
    const times = steps.map((step) => (step(), cluster.nowMs));
    expect([one.slots.strays, two.read('GET b')]).toEqual([[], '$2\r\n0+\r\n']);
    await cluster.copyLater();
    for (const timeMs of times) {
      expect(await restoredValues(cluster, at(timeMs, { shards: 2 }))).toMatchObject({ b: '0+' });
    }
  });

  it('returns an element that only the pages of a checkpoint have', async () => {
    const { cluster, one, two } = await twoShards();
    one.moveKey(two, 'b');
    one.log(returnFrame.of({ args: ['APPEND', 'b', '+'] }));
    await one.checkpoint();
    one.log('SET c 1');
    await cluster.copyLater();
    expect(await restoredValues(cluster, at(cluster.nowMs - 5_000))).toMatchObject({ b: '0+' });
  });
});
