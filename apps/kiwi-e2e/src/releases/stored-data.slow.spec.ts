import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { inSoak } from '@kiwi/test-needs';
import { recordOf, releases } from './release-list.ts';
import { checkReplicas, hasReplicas } from './stored-replicas.ts';
import { isBackup, isCluster, isResharded } from './stored-cluster.ts';
import { checkData, kindsIn } from './stored-data.ts';

/** The oldest data need the most conversion, so they also start from a checkpoint of this build. */
const cases = releases.flatMap(({ number }, place) =>
  kindsIn(recordOf(number)).map((kind) => ({ number, kind, starts: place === 0 ? 3 : 2 })),
);

/** All records of the newest release, and the oldest record of each kind. */
const sample = cases.filter(
  (one) =>
    one.number === releases.at(-1)?.number || one === cases.find(({ kind }) => kind === one.kind),
);

it.each(inSoak(cases, sample))(
  'what release $number wrote is complete: $kind',
  ({ number, kind, starts }) =>
    expect(checkData(recordOf(number), kind, starts)).resolves.toBeUndefined(),
);

/** The ports of a recorded cluster are too close to each other for shards. */
const alone = cases.filter(({ kind }) => !isCluster(kind) && !isBackup(kind) && !isResharded(kind));

it.each(inSoak(alone, alone.slice(-2)))(
  'what release $number wrote is complete after a change to four shards: $kind',
  ({ number, kind }) => expect(checkData(recordOf(number), kind, 2, 4)).resolves.toBeUndefined(),
);

it.each(releases.filter(({ number }) => hasReplicas(recordOf(number))))(
  'what the replicas of release $number wrote is complete',
  ({ number }) => expect(checkReplicas(recordOf(number))).resolves.toBeUndefined(),
);

it('the check notices data that differ from their record', async () => {
  const record = mkdtempSync(join(tmpdir(), 'kiwi-record-'));
  try {
    copyFileSync(join(recordOf('0.1'), 'one.tar.gz'), join(record, 'one.tar.gz'));
    const state = readFileSync(join(recordOf('0.1'), 'one.jsonl'), 'utf8');
    writeFileSync(join(record, 'one.jsonl'), state.replace('3017', '3018'));
    await expect(checkData(record, 'one')).rejects.toThrow('3018');
  } finally {
    rmSync(record, { recursive: true });
  }
});
