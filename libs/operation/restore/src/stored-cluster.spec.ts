import { describe, expect, it } from '@jest/globals';
import { realClock } from '@kiwi/kernel';
import { slotsOf } from '@kiwi/sharding';
import { removeRetiredBackups } from './backup/retired-backups.ts';
import { restoreBackup } from './restore-backup.ts';
import { BackedUpCluster } from './testing/backed-up-cluster.ts';
import { at, restoredKeys, restoredValues } from './testing/restored-keys.ts';

describe('The data directory of a node', () => {
  /** `/node` is a restored cluster, which is a data directory like any other. */
  async function withNode() {
    const cluster = await BackedUpCluster.found(1);
    cluster.shard(0).log('SET a planted');
    await cluster.copy();
    await restoreBackup({ backup: '/backup', directory: '/node', world: cluster.world });
    return cluster;
  }

  it('is refused with a key that the user has named, but not with a default one', async () => {
    const cluster = await withNode();
    const restore = (isKeyOptional: boolean) =>
      restoredValues(cluster, { backup: '/node', store: { keyFile: '/keys', isKeyOptional } });
    await expect(restore(false)).rejects.toThrow('which no key can authenticate');
    expect(await restore(true)).toEqual({ a: 'planted' });
  });

  it.each(['kiwi-backup.json', 'progress.json', 'backup-shards.json', 'checkpoints.d', 'keys'])(
    'is refused beside %s of a backup',
    async (name) => {
      const cluster = await withNode();
      await cluster.world.disk.replaceFile(`/node/${name}`, Buffer.from('KIWIENC1'));
      const store = { keyFile: '/keys', isKeyOptional: true };
      await expect(restoredValues(cluster, { backup: '/node', store })).rejects.toThrow(
        `holds both a backup (${name}) and the data directory of a node`,
      );
    },
  );
});

describe('A cluster that grows and shrinks', () => {
  /** It begins without shards, and `a` then moves to a second one. */
  async function grown() {
    const cluster = await BackedUpCluster.found(1);
    const one = cluster.shard(0);
    one.log('SET a alone', 'SET b 0');
    const aloneMs = cluster.nowMs;
    const two = await cluster.grow();
    one.moveKey(two, 'a');
    two.log('SET a grown');
    return { cluster, one, two, aloneMs, grownMs: cluster.nowMs };
  }

  it('is restored with the shards of each moment, also with a second group of one index', async () => {
    const { cluster, one, two, aloneMs, grownMs } = await grown();
    two.moveKey(one, 'a');
    await two.copy();
    cluster.shrink();
    one.log('SET a shrunk');
    const shrunkMs = cluster.nowMs;
    const again = await cluster.grow();
    const emptyMs = cluster.nowMs;
    one.moveKey(again, 'a');
    again.log('SET a again');
    const againMs = cluster.nowMs;
    await cluster.copyLater();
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
    two.moveKey(one, 'a');
    const lostMs = cluster.nowMs;
    cluster.shrink();
    one.log('SET a shrunk');
    await cluster.copy();
    const { values, result } = await restoredKeys(cluster.world);
    expect([values['a'], result.timeMs, result.remarks]).toEqual(['shrunk', cluster.nowMs, []]);
    await expect(restoredValues(cluster, at(lostMs))).rejects.toThrow(/^Shard 1\.1: .*only up to/);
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
    await expect(restoredValues(cluster)).rejects.toThrow(
      /no backup in memory.shard-1\.1\. That shard had/,
    );
    expect(await restoredValues(cluster, { orEarlier: true })).toEqual({ a: 'alone', b: '0' });
    await two.copy();
    expect(await restoredValues(cluster)).toEqual({ a: 'grown', b: '0' });
  });

  it('goes back to a retired group if the backup of its heir ends before the move', async () => {
    const cluster = await BackedUpCluster.found(3);
    const one = cluster.shard(0);
    const two = cluster.shard(1);
    const three = cluster.shard(2);
    three.log('SET a old');
    await two.copy();
    expect([...three.move(two, slotsOf({ index: 2, count: 3 }))]).toContain('DROP');
    await three.copy();
    cluster.shrink();
    await one.copy();
    expect(await restoredValues(cluster)).toEqual({ a: 'old' });
  });

  it('keeps the backup of a retired group for as long as a moment needs it', async () => {
    const { cluster, one, two, grownMs } = await grown();
    two.moveKey(one, 'a');
    await two.copy();
    cluster.shrink();
    const again = await cluster.grow();
    one.moveKey(again, 'a');
    const folders = () => [...new Set([...cluster.files.keys()].join().match(/1\.\d/g))].sort();
    const passHours = async (hours: number) => {
      cluster.nowMs += hours * 3_600_000;
      one.log('SET b later');
      for (const shard of cluster.shards) await shard.checkpoint();
    };
    for (const hours of [1, 10, 10]) await passHours(hours);
    expect(folders()).toEqual(['1.1', '1.3']);
    expect(await restoredValues(cluster, at(grownMs))).toEqual({ a: 'grown', b: '0' });
    await passHours(10);
    expect(folders()).toEqual(['1.3']);
    expect(await restoredValues(cluster)).toEqual({ a: 'grown', b: 'later' });
  });

  it('keeps it also if a listing lacks the checkpoint that needs it', async () => {
    const { cluster, one, two, grownMs } = await grown();
    two.moveKey(one, 'a');
    await two.copy();
    cluster.shrink();
    await one.checkpoint();
    const [oldest = ''] = [...cluster.files.keys()].filter((path) => /^checkpoints/.test(path));
    const keys = cluster.files.keys.bind(cluster.files);
    cluster.files.keys = () => new Set([...keys()].filter((path) => path !== oldest)).keys();
    await removeRetiredBackups(cluster.backups, realClock);
    cluster.files.keys = keys;
    expect(await restoredValues(cluster, at(grownMs))).toEqual({ a: 'grown', b: '0' });
  });

  it('gets no backup of a new group in the place of another cluster', async () => {
    const { cluster, two } = await grown();
    const claim = { format: 1, clusterId: 'other', release: '1.0.0' };
    cluster.files.set('kiwi-backup.json', Buffer.from(JSON.stringify(claim)));
    await expect(two.checkpoint()).rejects.toMatchObject({ code: 'KIWI_BACKUP_FOREIGN' });
    expect([...cluster.files.keys()].filter((path) => path.includes('1.1'))).toEqual([]);
  });
});
