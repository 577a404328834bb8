import type { MemberAddress } from '@kiwi/cluster-config';
import { operationError, sumOf } from '@kiwi/kernel';
import { parsePinned, shardsMax } from '@kiwi/sharding';
import type { PinnedList } from '@kiwi/sharding';
import type { LocatedShard } from './consistent-cut.ts';
import type { DigestCheck } from './digest-check.ts';
import { withMoment } from './locate-shards.ts';
import type { BackupMoment } from './locate-shards.ts';
import { restoreGroup, restoreMachines } from './restore-group.ts';
import type { Restored } from './restore-group.ts';
import { realRestoreWorld } from './restore-world.ts';
import { reachOf, restoredMoment } from './restored-moment.ts';

const replicasMax = 9;
/** The node corrects this address when it starts. */
const singleMember = { id: 1, host: '127.0.0.1', port: 7379, address: '127.0.0.1:7379' };

export interface RestoreOptions extends BackupMoment {
  /** The new data directory. It must be empty or missing. */
  readonly directory: string;
  /** The members of the new cluster. The default is node 1, which others can join. */
  readonly members?: readonly MemberAddress[] | undefined;
  /** The default is the number of shards that were in use at the moment. */
  readonly shards?: number | undefined;
  /** The databases whose keys all stay in shard 0. The default is the list of the backup. */
  readonly pinnedDatabases?: readonly number[] | undefined;
  /** On how many members each of several shards is. The default is 3. */
  readonly replicas?: number | undefined;
  /** Called before the data are rewritten, with a sentence for each directory that is used. */
  readonly onLocated?: (sentences: readonly string[]) => void;
}

export interface RestoreResult extends Restored {
  /** Every shard has all writes up to this time, in Unix ms. */
  readonly timeMs: number;
  readonly shards: number;
  /** Sentences that say where the result differs from the wanted moment. */
  readonly remarks: readonly string[];
  /** A sentence that says what the data of a stopped node may lack. It is null for a backup. */
  readonly sourceRemark: string | null;
  /** So many digests that the cluster has recorded are equal to those of the result. */
  readonly matchingDigests: number;
  /** Sentences about damage that `orEarlier` has accepted. Show them to the user. */
  readonly defects: readonly string[];
}

/** Creates the data of a new cluster from a backup, which stays unchanged. */
export async function restoreBackup(options: RestoreOptions): Promise<RestoreResult> {
  const { directory, members: machines = [singleMember], replicas = 3 } = options;
  checkCount('shards', options.shards ?? 1, shardsMax);
  checkCount('replicas', replicas, replicasMax);
  if (!((options.memoryBytes ?? 0) >= 0)) throw operationError('The memory must not be negative.');
  if (machines.length === 0) throw operationError('The new cluster needs a member.');
  const pinnedDatabases = checkedPinned(options.pinnedDatabases);
  return withMoment(options, directory, async (located, defects) => {
    const [first] = located as [LocatedShard];
    const { shards = first.state.count } = options;
    const world = options.world ?? realRestoreWorld;
    const memoryBytes = options.memoryBytes ?? null;
    const supersedes = options.takeover !== undefined;
    const digests = new Map<LocatedShard, DigestCheck>();
    const job = {
      shards: located,
      world,
      memoryBytes,
      pinnedDatabases,
      supersedes,
      digests,
      defects,
    };
    options.onLocated?.(located.flatMap(reachOf));
    const members = machines.map(({ id, address }) => ({ id: String(id), address }));
    const isStandalone = options.members === undefined;
    const restored = await (shards === 1
      ? restoreGroup(job, { index: 0, count: 1 }, directory, members)
      : restoreMachines(job, directory, { machines, isStandalone, shards, replicas }));
    const sourceRemark = first.log.source.remark ?? null;
    const matchingDigests = sumOf(digests.values(), ({ matches }) => matches);
    const moment = restoredMoment(located, restored.timeMs);
    return {
      ...restored,
      ...moment,
      shards,
      sourceRemark,
      matchingDigests,
      defects: defects.sentences,
    };
  });
}

function checkedPinned(databases: readonly number[] | undefined): PinnedList | null {
  if (databases === undefined) return null;
  const list = parsePinned(databases.map(String));
  if (list === null) throw operationError('A pinned database needs a number from 0 to 15.');
  return list;
}

function checkCount(name: string, count: number, max: number): void {
  if (Number.isInteger(count) && count >= 1 && count <= max) return;
  throw operationError(`--${name} ${count}: use a number from 1 to ${max}.`);
}
