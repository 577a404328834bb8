import * as targets from '../../scenarios/cases/backup-targets.ts';
import type { Mutant } from '../mutant.ts';

const backup = 'libs/operation/backup/src';

/** Mistakes about listings that lack files, and about copies of a cluster that share a target. */
export const backupTargetMutants: readonly Mutant[] = [
  {
    name: 'target-sweeps-by-listing',
    mistake: 'The pieces of a checkpoint are deleted because a listing lacks it.',
    scenario: targets.unlistedCheckpoint,
    file: `${backup}/copy/piece-collector.ts`,
    find: 'for (const earlier of record.earlier ?? []) await this.#requireSettled(earlier);',
    replace: '',
  },
  {
    name: 'target-checkpoints-name-no-others',
    mistake: 'A checkpoint does not name those before it, so nothing proves a listing complete.',
    scenario: targets.unlistedCheckpoint,
    file: `${backup}/copy/backup-session.ts`,
    find: 'const earlier = inventory.checkpointsBefore(index);',
    replace: 'const earlier = [];',
  },
  {
    name: 'target-healthy-although-unlisted',
    mistake: 'A backup counts as healthy although a listing from the start lacks its checkpoints.',
    scenario: targets.emptyListings,
    file: `${backup}/copy/restore-check.ts`,
    find: 'const newest = await this.#newestCheckpoint(reader, own);',
    replace: 'const newest = own;',
  },
  {
    name: 'target-restore-trusts-listing',
    mistake: 'A restore does not look for the checkpoint that the progress names.',
    scenario: targets.emptyListings,
    file: `${backup}/restore/backup-reader.ts`,
    find: 'progress?.checkpoint, checkpointsMax',
    replace: 'undefined, checkpointsMax',
  },
  {
    name: 'target-checked-only-hourly',
    mistake: 'The leader takes an hour to notice that the end of the log is gone.',
    scenario: targets.lostEndOfLog,
    file: `${backup}/copy/backup-session.ts`,
    find: 'this.#isLongAgo(this.#restorableMs, restoreCheckMs)',
    replace: 'this.#isLongAgo(this.#restorableMs)',
  },
  {
    name: 'target-check-ignores-gap',
    mistake: 'The check of the leader accepts a log that ends early.',
    scenario: targets.lostEndOfLog,
    file: `${backup}/copy/restore-check.ts`,
    find: 'reached < copiedIndex',
    replace: 'false',
  },
  {
    name: 'target-exchange-unnoticed',
    mistake: 'After an unmount, the leader continues the backup of the empty directory.',
    scenario: targets.unmountedTarget,
    file: `${backup}/copy/continuity.ts`,
    find: 'if (path !== null) throw this.#lost(path, true);\n    return false;',
    replace: 'return true;',
    also: [
      {
        file: `${backup}/copy/backup-session.ts`,
        find: 'await continuity.confirm();',
        replace: '',
      },
    ],
  },
  {
    name: 'target-exchange-within-copy',
    mistake: 'The leader does not look whether the log that it has written is in the target.',
    scenario: targets.unmountWithinCopy,
    file: `${backup}/copy/backup-session.ts`,
    find: 'await continuity.confirm();',
    replace: '',
  },
  {
    name: 'target-clone-passes-after-compaction',
    mistake: 'A clone takes over the target once it has compacted the entry that differs.',
    scenario: targets.cloneOfStoppedOriginal,
    file: `${backup}/copy/ownership.ts`,
    find: 'const { source } = this.#options;\n    if (index > source.lastIndex) return false;',
    replace: 'const { source } = this.#options;\n    if (index < source.firstIndex) return true;',
    also: [
      {
        file: `${backup}/copy/ownership.ts`,
        find: '(!last || continues(lineage, last, endIndex))',
        replace: 'true',
      },
    ],
  },
  {
    name: 'target-lease-ignored',
    mistake: 'The clone of an idle cluster takes over the target.',
    scenario: targets.cloneOfIdleOriginal,
    file: `${backup}/copy/ownership.ts`,
    find: '(source.firstTerm ?? 0) <= writer.term',
    replace: 'true',
  },
  {
    name: 'target-lineage-not-saved',
    mistake: 'A checkpoint lacks the lineage, so a restarted node is taken for a clone.',
    scenario: targets.originalAfterOutage,
    file: 'libs/data/state-machine/src/save-and-load.ts',
    find: 'lineage: machine.lineage.list(),',
    replace: 'lineage: [],',
  },
  {
    name: 'target-restore-follows-clone',
    mistake: 'A restore continues a checkpoint of the original with the log of a clone.',
    scenario: targets.filesOfClone,
    file: `${backup}/restore/backup-reader.ts`,
    find: 'this.#isForeignPiece(piece, content)',
    replace: 'false',
  },
  {
    name: 'target-foreign-files-unnoticed',
    mistake: 'The original does not look at files that it has not written.',
    scenario: targets.filesOfClone,
    file: `${backup}/copy/restore-check.ts`,
    find: 'await this.#checkOwners(reader, pieces);',
    replace: '',
  },
];
