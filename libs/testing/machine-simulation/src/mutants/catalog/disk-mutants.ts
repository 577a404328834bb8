import * as checkpoints from '../../scenarios/cases/checkpoints.ts';
import * as disks from '../../scenarios/cases/disks.ts';
import type { Mutant } from '../mutant.ts';

/** Mistakes of members that keep their data on disk. */
export const diskMutants: readonly Mutant[] = [
  {
    name: 'disk-read-error-swallowed',
    mistake:
      'A write whose key cannot be read gets an error reply, while the other members run it.',
    scenario: disks.writeToUnreadableKey,
    file: 'libs/data/state-machine/src/faults/error-line.ts',
    find: 'if (isLogged) throw error;\n    return unreadableLine(error);',
    replace: 'return unreadableLine(error);',
  },
  {
    name: 'disk-block-not-verified',
    mistake: 'A lookup trusts a block without its checksum.',
    scenario: disks.flippedBitInValue,
    file: 'libs/data/runs/src/format/summary.ts',
    find: 'if (isSealed(bytes, at, end, seedOf(this.page.number, block))) return end;',
    replace: 'return end;',
  },
  {
    name: 'disk-tombstone-lost',
    mistake: 'A deleted key leaves memory, but its record stays.',
    scenario: disks.deletedKeyOnDisk,
    file: 'libs/data/keyspace/src/disk/changed-keys.ts',
    find: 'this.#keys.delete(keyPlace(slotIndex, key), key, this.#formerBytes);',
    replace: ';',
  },
  {
    name: 'disk-header-not-written',
    mistake: 'An indexed value changes, but its header keeps the old size and roots.',
    scenario: disks.elementsOnDisk,
    file: 'libs/data/keyspace/src/disk/large/large-values.ts',
    find: 'if (isIndexedCollection(value)) value.writeHeader();',
    replace: 'if (isIndexedCollection(value)) value.size % 2 === 0 && value.writeHeader();',
  },
  {
    name: 'disk-moved-member-not-indexed',
    mistake: 'The member that fills a gap in a set on disk keeps its old position in the index.',
    scenario: disks.elementsOnDisk,
    file: 'libs/data/datatypes/src/indexed/indexed-set.ts',
    find: 'this.names.put(memberEntry(last, entry.number));',
    replace: ';',
  },
  {
    name: 'disk-length-in-record-stale',
    mistake: 'A large value changes, but the record of its key keeps the old length.',
    scenario: disks.answersFromRecord,
    file: 'libs/data/keyspace/src/disk/large/large-values.ts',
    find: 'large.reference = reference;',
    replace: 'large.reference = { ...reference, length: large.reference.length };',
  },
  {
    name: 'disk-move-hides-waiting-keys',
    mistake: 'While the keys move to disk, a listing reads only the records.',
    scenario: disks.budgetInSteps,
    file: 'libs/data/keyspace/src/table/key-order.ts',
    find: 'if (table.stored?.hasRecords(slotIndex))',
    replace: 'if (table.stored !== null)',
  },
  {
    name: 'disk-move-unfinished-at-cut',
    mistake: 'A checkpoint during the move to disk lacks the keys that wait for their turn.',
    scenario: disks.budgetInSteps,
    file: 'libs/data/keyspace/src/keyspace-cuts.ts',
    find: 'disk.moveKeys(Infinity);',
    replace: ';',
  },
  {
    name: 'disk-deadline-not-rewound',
    mistake:
      'A key that leaves memory is behind the cursor of the first deadlines, so it never expires there.',
    scenario: disks.expiryOnDisk,
    file: 'libs/data/keyspace/src/disk/stored-deadlines.ts',
    find: 'if (this.#isBeforeNext(firstDeadlineMs, name))',
    replace: 'if (false)',
  },
  {
    name: 'disk-failed-node-waits-for-replies',
    mistake: 'A node whose Raft has failed waits ten seconds for replies.',
    scenario: disks.failureWithWaitingClient,
    file: 'apps/kiwi-server/src/assembly/kiwi-server.ts',
    find: 'hasFailed ? failedDrainTimeoutMs : drainTimeoutMs',
    replace: 'drainTimeoutMs',
  },
  {
    name: 'disk-stays-damaged',
    mistake: 'After many repairs, a member does not notice for an hour that its disk reads again.',
    scenario: disks.recoveryAfterManyRepairs,
    file: 'libs/cluster/membership/src/repair/self-repair.ts',
    find: 'isDue || clock.now() - this.#rereadMs >= rereadPauseMs',
    replace: 'isDue',
  },
  {
    name: 'disk-repair-needs-cluster-id',
    mistake: 'A repair refuses every checkpoint from before the cluster had its id.',
    scenario: disks.repairFromFirstCheckpoint,
    file: 'libs/node/data-directory/src/repair/spare-checkpoint.ts',
    find: "[wanted.clusterId, ''].includes(clusterId)",
    replace: 'wanted.clusterId === clusterId',
  },
  {
    name: 'disk-read-after-removal',
    mistake: 'A removed member reads from its closed checkpoint, and crashes.',
    scenario: disks.removalWithKeyOnDisk,
    file: 'apps/kiwi-server/src/assembly/kiwi-server.ts',
    find: 'for (const database of old.keyspace.slottedDatabases) database.empty();',
    replace: 'old.keyspace.flushAll();',
  },
];

const uploadPages = 'libs/data/checkpoint/src/upload-pages.ts';

/** Mistakes that make a checkpoint differ from its metadata. */
export const checkpointMutants: readonly Mutant[] = [
  {
    name: 'list-page-stale',
    mistake: 'A checkpoint keeps a page of a list although its content has changed.',
    scenario: checkpoints.scriptsInPages,
    file: 'libs/data/checkpoint/src/list-pages.ts',
    find: 'this.#written.get(key) !== digest',
    replace: '!this.#written.has(key)',
  },
  {
    name: 'list-pages-unread',
    mistake: 'A node loads a checkpoint without the lists that are in its pages.',
    scenario: checkpoints.scriptsInPages,
    file: 'libs/data/checkpoint/src/checkpoint-loader.ts',
    find: 'record.withLists(lists)',
    replace: 'record.withLists(new Map())',
  },
  {
    name: 'upload-page-forgotten',
    mistake: 'A page that waits to be rewritten is not dropped when its upload ends.',
    scenario: checkpoints.uploadOutlivesCheckpoints,
    file: uploadPages,
    find: 'this.#written.set(key, null);',
    replace: 'this.#written.delete(key);',
  },
  {
    name: 'upload-page-lost-unnoticed',
    mistake: 'A checkpoint drops the pages of an unfinished upload, and is committed all the same.',
    scenario: checkpoints.uploadOutlivesCheckpoints,
    file: uploadPages,
    find: '.filter((key) => !kept.has(key))',
    replace: '',
    also: [
      {
        file: 'libs/data/checkpoint/src/checkpoint-store.ts',
        find: 'missing.length > 0',
        replace: 'false',
      },
    ],
  },
];
