import { deepStrictEqual } from 'node:assert';
import { readdir, readFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { KiwiCluster, runProgram, serverProgram } from '@kiwi/test-cluster';
import { inTemporaryFolder, succeeds, unpack } from '../releases/archives.ts';
import { clockForChecking } from '../releases/record-clock.ts';
import { recordOf, releases } from '../releases/release-list.ts';
import { isBackup } from '../releases/stored-cluster.ts';
import type { Kind } from '../releases/stored-cluster.ts';
import { keyFor, kindsIn } from '../releases/stored-data.ts';
import { answersOf, readState } from '../releases/stored-state.ts';
import { credentialVariables, plainBucket } from './object-stores.ts';
import type { ObjectStore } from './object-stores.ts';

interface RecordedBackup {
  readonly number: string;
  readonly kind: Kind;
}

/** The backups that the releases have written, oldest first. */
export const recordedBackups: readonly RecordedBackup[] = releases.flatMap(({ number }) =>
  kindsIn(recordOf(number))
    .filter(isBackup)
    .map((kind) => ({ number, kind })),
);

/** Uploads a backup and restores it. Rejects unless a node then gives the recorded answers. */
export function checkRestore(store: ObjectStore, { number, kind }: RecordedBackup): Promise<void> {
  return inTemporaryFolder(async (folder) => {
    const prefix = `${number}/${kind}`;
    await unpack(join(recordOf(number), kind), folder);
    await upload(store, prefix, join(folder, kind));

    const expected = readState(join(recordOf(number), `${kind}.jsonl`));
    const clock = clockForChecking(expected);
    const cluster = await KiwiCluster.prepared(1, ['--enable-debug-command=local']);
    try {
      const env = { ...clock, ...credentialVariables, ...(await keyFor(kind, folder)) };
      const flags = [`--endpoint=${store.endpoint}`, `--data-dir=${cluster.directory}`];
      const args = [serverProgram, 'restore', `s3://${plainBucket}/${prefix}`, ...flags];
      await succeeds(runProgram(process.execPath, args, { env }));
      cluster.node(0).variables = clock;
      await cluster.launch();
      deepStrictEqual(await answersOf(cluster.node(0), expected), expected);
    } finally {
      await cluster.destroy();
    }
  });
}

async function upload(store: ObjectStore, prefix: string, folder: string): Promise<void> {
  for (const entry of await readdir(folder, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const file = join(entry.parentPath, entry.name);
    // A store has the files of each tree in its flat folder.
    const Key = `${prefix}/${relative(folder, file).replace(/\.d\/.*\//, '/')}`;
    await store.client.putObject({ Bucket: plainBucket, Key, Body: await readFile(file) });
  }
}
