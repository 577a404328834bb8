import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { Backup, BackupReader, openTarget } from '@kiwi/backup';
import { TestNode, timeOfIndex } from '@kiwi/backup/testing';
import {
  ask,
  KiwiCluster,
  runKiwi,
  runProgram,
  serverProgram,
  sleep,
  waitUntil,
} from '@kiwi/test-cluster';
import { findProgram, inSoak, needs } from '@kiwi/test-needs';
import {
  credentials,
  credentialVariables,
  ObjectStore,
  plainBucket,
  storeKinds,
} from './object-stores.ts';
import type { StoreKind } from './object-stores.ts';
import { checkRestore, recordedBackups } from './recorded-backups.ts';

const clusters: KiwiCluster[] = [];
let store: ObjectStore;
let folder: string;

const withStore = (...args: string[]) =>
  runProgram(process.execPath, [serverProgram, ...args, `--endpoint=${store.endpoint}`], {
    env: credentialVariables,
  });

async function nodeWithBackup(target: string) {
  const cluster = await KiwiCluster.start(1, [
    `--backup-target=${target}`,
    `--backup-endpoint=${store.endpoint}`,
    '--backup-interval-ms=100',
    `--backup-access-key=${credentials.accessKey}`,
    `--backup-secret-key=${credentials.secretKey}`,
  ]);
  clusters.push(cluster);
  const node = cluster.node(0);
  const kiwi = (command: string) => runKiwi(command, `--address=127.0.0.1:${node.port}`);
  const metric = async (name: string): Promise<number> => {
    const text = await (await fetch(`http://127.0.0.1:${node.port}/metrics`)).text();
    return Number(new RegExp(`^kiwi_backup_${name}\\S* (.*)`, 'm').exec(text)?.[1]);
  };
  return { node, kiwi, metric };
}

async function outlastsOutages(isVersioned: boolean): Promise<void> {
  const bucket = `outages-${isVersioned}`;
  const target = `s3://${bucket}/kiwi`;
  const { node, kiwi, metric } = await nodeWithBackup(target);
  await waitUntil('the backup fails', async () => (await metric('failing')) === 1);
  expect(await ask(node, 'SET', 'without-bucket', 'one')).toBe('OK');
  await store.createBucket(bucket, isVersioned);
  expect(await kiwi('backup')).toMatchObject({ code: 0 });

  store.process.kill('SIGSTOP');
  expect(await ask(node, 'SET', 'during-silence', 'two')).toBe('OK');
  await waitUntil('the backup lags', async () => (await metric('lag_seconds')) >= 1);
  expect(await ask(node, 'FLUSHALL')).toBe('OK');
  store.process.kill('SIGCONT');
  expect(await kiwi('backup')).toMatchObject({ code: 0 });

  expect(await withStore('verify', target, '--before=FLUSHALL')).toMatchObject({
    code: 0,
    output: expect.stringContaining('Verified 2 keys'),
  });
  const restored = await KiwiCluster.prepared(1);
  clusters.push(restored);
  const options = ['--before=FLUSHALL', `--data-dir=${restored.directory}`];
  expect(await withStore('restore', target, ...options)).toMatchObject({ code: 0 });
  await restored.launch();
  const values = await ask(restored.node(0), 'MGET', 'without-bucket', 'during-silence');
  expect(values).toEqual(['one', 'two']);
}

/** The retention removes, and keeps, more files of the log than one answer of the store lists. */
async function keepsRetainedMoments(isVersioned: boolean): Promise<void> {
  const bucket = `retention-${isVersioned}`;
  await store.createBucket(bucket, isVersioned);
  const access = { endpoint: store.endpoint, region: '', ...credentials };
  const target = openTarget(`s3://${bucket}`, access, {});
  const source = new TestNode(join(folder, bucket));
  let clockMs = timeOfIndex(0);
  const clocks = { wallClock: () => clockMs, monotonicClock: () => clockMs };
  const options = { source, target, intervalMs: 1, keepDays: 1, release: '1.4.0', ...clocks };
  const backup = new Backup(options);
  const checkpoint = () => (source.write('saved'), backup.now());
  await checkpoint();
  backup.start();
  const logThenCheckpoint = async () => {
    for (let piece = 0; piece < 260; piece++) {
      source.write('logged');
      while (backup.firstNeededIndex <= source.lastIndex) await sleep(1);
    }
    return checkpoint();
  };
  const { index: oldest } = await logThenCheckpoint();
  await logThenCheckpoint();
  clockMs = timeOfIndex(oldest) + 86_400_000;
  for (let round = 0; round < 3; round++) await checkpoint();
  await backup.stop();
  expect(backup.status).toMatchObject({ failures: 0, lostFiles: 0 });

  const reader = await BackupReader.open(target);
  expect(reader.checkpoints.map(({ index }) => index - oldest)).toEqual([0, 261, 262, 263, 264]);
  const { log } = reader.catalog;
  expect([log[0]?.firstIndex, log.length]).toEqual([oldest + 1, 264]);
  for (const one of reader.checkpoints)
    await reader.fetchCheckpoint(one, await mkdtemp(join(folder, 'restored-')));
  expect(await reader.findDefects()).toEqual([]);
}

/** SeaweedFS then ends a listing early, and claims that it is complete. */
async function isRestorableOrFails(): Promise<void> {
  const Bucket = 'markers';
  await store.createBucket(Bucket, true);
  const leaveMarker = async (i: number) => {
    const Key = `checkpoints/${'0'.repeat(15)}-${String(i).padStart(15, '0')}.json`;
    await store.client.putObject({ Bucket, Key, Body: '{}' });
    await store.client.deleteObject({ Bucket, Key });
  };
  await Promise.all(Array.from({ length: 260 }, (_, i) => leaveMarker(i)));
  const { node, kiwi } = await nodeWithBackup('s3://markers');
  await ask(node, 'SET', 'paid', 'yes');
  const made = await kiwi('backup');
  const first = await store.client.listObjectsV2({ Bucket, Prefix: 'checkpoints/', MaxKeys: 250 });
  const hidesFiles = first.Contents === undefined && first.IsTruncated === false;
  const isReported = (await kiwi('doctor')).output.includes('as a restore would');
  await node.stop();
  const verified = await withStore('verify', 's3://markers');
  const verdicts = [made.code !== 0, isReported, verified.code !== 0];
  expect(verdicts).toEqual([hidesFiles, hidesFiles, hidesFiles]);
  const restore = (...flags: string[]) =>
    withStore('restore', 's3://markers', `--data-dir=${folder}/markers`, ...flags);
  if (hidesFiles) expect(await restore()).toMatchObject({ code: 1 });
  const restored = await (hidesFiles ? restore('--or-earlier') : restore());
  expect(restored).toMatchObject({ code: 0, output: expect.stringContaining('Restored 1 key') });
}

/** The store checks the signature of each request, and escapes the keys in its own way. */
async function takesAnyPrefix(): Promise<void> {
  const access = { endpoint: store.endpoint, region: '', ...credentials };
  for (const prefix of ["kiwi(eu)/o'x*!", 'a"b<&>', 'a +=%41~:?#é😀', '$,;@[]^`{|}']) {
    const target = openTarget(`s3://${plainBucket}/${prefix}`, access, {});
    for (const name of ['1.gz', '2.gz', '3.gz'])
      await target.write(`log/${name}`, Buffer.from(name));
    await target.remove('log/3.gz');
    expect(await target.list('log')).toEqual(['1.gz', '2.gz']);
    const rest = await target.page?.('log', { after: '1.gz', limit: 5 });
    expect(rest).toMatchObject([{ name: '2.gz' }]);
    expect(String(await target.read('log/2.gz'))).toBe('2.gz');
  }
}

/** The oldest and the newest. The soak restores all. */
const sampledBackups = recordedBackups.filter((_, i, all) => i === 0 || i === all.length - 1);

const stores = new Map<StoreKind, Promise<ObjectStore>>();

// SeaweedFS takes its time to start, while the tests of MinIO run.
beforeAll(() => {
  for (const kind of storeKinds.filter(({ program }) => findProgram(program) !== null)) {
    const starting = ObjectStore.start(kind);
    starting.catch(() => undefined); // Its tests report the failure.
    stores.set(kind, starting);
  }
});
afterAll(() => Promise.all(stores.values().map(async (one) => (await one).stop())));

for (const kind of storeKinds) {
  needs(describe, kind.program)(`A backup in ${kind.name}`, () => {
    beforeAll(async () => {
      folder = await mkdtemp(join(tmpdir(), 'kiwi-s3-'));
      store = await (stores.get(kind) as Promise<ObjectStore>);
    });
    afterEach(() => Promise.all(clusters.splice(0).map((cluster) => cluster.destroy())));
    afterAll(() => rm(folder, { recursive: true }));

    // Versioning gives a store the most ways to differ.
    describe.each(inSoak([false, true], [true]))('with versioning = %s', (isVersioned) => {
      it('outlasts a missing bucket and a silent store', () => outlastsOutages(isVersioned));

      it('keeps every retained moment', () => keepsRetainedMoments(isVersioned));
    });

    it("fails openly if others' delete markers hide its files", isRestorableOrFails);

    it('may have punctuation in its prefix', takesAnyPrefix);

    it.each(inSoak(recordedBackups, sampledBackups))(
      'restores what release $number wrote: $kind',
      (backup) => expect(checkRestore(store, backup)).resolves.toBeUndefined(),
    );
  });
}
