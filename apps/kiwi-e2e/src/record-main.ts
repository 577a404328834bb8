import { mkdirSync, rmSync } from 'node:fs';
import { killChildren } from '@kiwi/test-cluster';
import { exitAtSignals } from './harness/command-line.ts';
import { listPresentRelease, presentNumber, recordOf, releases } from './releases/release-list.ts';
import { recordPrograms } from './releases/release-programs.ts';
import { checkData, recordData } from './releases/stored-data.ts';
import { checkReplicas, recordReplicas } from './releases/stored-replicas.ts';
import { recordSurface } from './releases/surface.ts';

/**
 * Records the surface, programs, data directories and backups of the present version: `npm run
 * release:record`. It replaces the record until the release has its commit.
 */
if (releases.some(({ number, commit }) => number === presentNumber && commit !== null)) {
  console.error(`Release ${presentNumber} is complete, so its record stays. Raise the version.`);
  process.exit(1);
}
exitAtSignals(killChildren);

const record = recordOf(presentNumber);
rmSync(record, { recursive: true, force: true });
mkdirSync(record);
await recordSurface(record);
recordPrograms(record);
const kinds = [
  ...(['three', 'standby', 'aged', 'leveldb', 'disk'] as const),
  ...(['pinned', 'resharded', 'resharding'] as const),
  ...(['backup', 'disk-backup', 'encrypted-backup'] as const),
];
for (const kind of kinds) {
  await recordData(record, kind);
  await checkData(record, kind);
  console.log(`Recorded and opened again: ${kind}`);
}
await recordReplicas(record);
await checkReplicas(record);
console.log('Recorded and opened again: the directories of replicas');
listPresentRelease();
console.log(`The record of release ${presentNumber} is in ${record}.`);
