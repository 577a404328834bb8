import { describe, expect, it } from '@jest/globals';
import { restoreBackup } from './restore-backup.ts';
import { BackedUpCluster } from './testing/backed-up-cluster.ts';
import { verifyBackup } from './verify-backup.ts';

/** Each shard has one checkpoint with data, and three pieces of log after it. */
async function backedUp(shards: number): Promise<BackedUpCluster> {
  const cluster = await BackedUpCluster.found(shards);
  const first = cluster.shard(0);
  const last = cluster.shard(shards - 1);
  first.log('SET b saved');
  last.log('SET a saved');
  for (const shard of cluster.shards) await shard.checkpoint();
  for (const value of ['x', 'y', 'z']) {
    first.log(`APPEND b ${value}`);
    last.log(`APPEND a ${value}`);
    await cluster.copy();
  }
  return cluster;
}

const verify = ({ world }: BackedUpCluster) =>
  verifyBackup({ backup: '/backup', directory: '/scratch', world });

async function problemsOf(cluster: BackedUpCluster): Promise<readonly string[]> {
  return verify(cluster).then(
    ({ defects }) => defects,
    (error: Error) => [error.message],
  );
}

/** The files that a restore of the newest data reads. */
async function neededPaths(cluster: BackedUpCluster): Promise<string[]> {
  const { files } = cluster;
  const read = new Set<string>();
  const get = files.get.bind(files);
  files.get = (path) => (read.add(path), get(path));
  await verify(cluster);
  files.get = get;
  const isOlderCheckpoint = (path: string) => path.includes('checkpoints/000000000000001-');
  return [...read].filter((path) => files.has(path) && !isOlderCheckpoint(path));
}

function flipped(bytes: Buffer, at: number): Buffer {
  const changed = Buffer.from(bytes);
  changed[at] = (changed[at] as number) ^ 1;
  return changed;
}

describe.each([1, 2])('The check of a backup of %i shards', (shards) => {
  it('counts the keys, compares digests, and leaves nothing behind', async () => {
    const cluster = await backedUp(shards);
    const before = new Map(cluster.files);
    const { keys, timeMs, matchingDigests, defects } = await verify(cluster);
    expect({ keys, matchingDigests, defects }).toEqual({
      keys: 2,
      matchingDigests: 3 * shards,
      defects: [],
    });
    expect(timeMs).toBe(cluster.nowMs);
    expect(await cluster.world.disk.list('/scratch')).toEqual([]);
    expect(cluster.files).toEqual(before);
  });

  it.each<[string, (bytes: Buffer) => Buffer | null]>([
    ['missing', () => null],
    ['truncated', (bytes) => bytes.subarray(0, -2)],
    ['changed in its middle', (bytes) => flipped(bytes, bytes.length >> 1)],
    ['changed near its end', (bytes) => flipped(bytes, bytes.length - 3)],
  ])('fails if any one needed file is %s', async (_, damage) => {
    const cluster = await backedUp(shards);
    const paths = await neededPaths(cluster);
    expect(paths.length).toBeGreaterThanOrEqual(8 * shards);
    const accepted = [];
    for (const path of paths) {
      const bytes = cluster.files.get(path) as Buffer;
      const damaged = damage(bytes);
      if (damaged === null) cluster.files.delete(path);
      else cluster.files.set(path, damaged);
      if ((await problemsOf(cluster)).length === 0) accepted.push(path);
      cluster.files.set(path, bytes);
    }
    expect(accepted).toEqual([]);
    expect(await cluster.world.disk.list('/scratch')).toEqual([]);
  });
});

it('names the entry at which the data of the cluster differed from its log', async () => {
  const cluster = await backedUp(1);
  const shard = cluster.shard(0);
  shard.keyspace.databases[0]?.put('unlogged', 'x');
  shard.log('SET a later');
  await cluster.copy();
  const defect = `The restored data differ from the digest that the cluster recorded at log entry ${shard.machine.appliedIndex}.`;
  expect(await problemsOf(cluster)).toEqual([expect.stringContaining(defect)]);
});

describe.each([1, 2])('A restore of %i shards', (shards) => {
  it.each<[string, (cluster: BackedUpCluster) => Promise<void>]>([
    [
      'progress.json is missing',
      async ({ files }) => {
        const paths = [...files.keys()].sort();
        const progress = paths.find((path) => path.endsWith('progress.json')) as string;
        const log = paths.filter((path) =>
          path.startsWith(progress.replace('progress.json', 'log/')),
        );
        for (const path of [progress, ...log.slice(-2)]) files.delete(path);
      },
    ],
    [
      'differ from the digest',
      (cluster) => {
        const shard = cluster.shard(shards - 1);
        shard.keyspace.databases[0]?.put('unlogged', 'x');
        shard.log('SET a later');
        return cluster.copy();
      },
    ],
  ])('fails and leaves nothing, unless the user accepts: %s', async (defect, damage) => {
    const cluster = await backedUp(shards);
    await damage(cluster);
    const options = { backup: '/backup', directory: '/node', world: cluster.world };
    await expect(restoreBackup(options)).rejects.toThrow(defect);
    expect(await cluster.world.disk.list('/node').catch(() => [])).toEqual([]);
    const { defects } = await restoreBackup({ ...options, orEarlier: true });
    expect(defects).toEqual([expect.stringContaining(defect)]);
  });
});

it('compares a digest also if no log follows the checkpoint', async () => {
  const cluster = await backedUp(1);
  await cluster.shard(0).checkpoint();
  expect(await verify(cluster)).toMatchObject({ matchingDigests: 1, defects: [] });
});

it('refuses the record of another checkpoint under the name of the newest', async () => {
  const cluster = await backedUp(1);
  const paths = [...cluster.files.keys()].filter((path) => path.startsWith('checkpoints/'));
  const [older = '', newest = ''] = paths.sort();
  cluster.files.set(newest, cluster.files.get(older) as Buffer);
  await expect(verify(cluster)).rejects.toThrow('has the data of entry 1');
});

it('stops at a signal, and leaves nothing behind', async () => {
  const { world } = await backedUp(1);
  const signal = AbortSignal.abort(new Error('stopped'));
  const options = { backup: '/backup', directory: '/scratch', world, signal };
  await expect(verifyBackup(options)).rejects.toThrow('stopped');
  expect(await world.disk.list('/scratch')).toEqual([]);
});
