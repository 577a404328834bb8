import type { BackupTarget } from '../backup-target.ts';
import { claimTarget, encodeObject } from '../format/claim.ts';
import type { BackupClaim } from '../format/claim.ts';
import { pageOf, removalsMax, removeAll } from '../format/listing.ts';
import {
  checkpointFolder,
  claimPath,
  dataFolder,
  keyFolder,
  logFolder,
  progressPath,
} from '../format/names.ts';
import { folderTarget, shardTarget } from './shard-target.ts';

/** One Raft group of a cluster. A shard that is retired and founded again gets another group. */
export interface GroupName {
  readonly index: number;
  /** It is 0 for the groups with which the cluster was founded. */
  readonly generation: number;
}

/** A store lists no folders, so each later group has a file of its own here. */
const listFolder = 'groups';

/**
 * The backups of all groups that a cluster has or had. No group ever changes its folder, so a node
 * without shards keeps its files where they are when it becomes shard 0.
 */
export class GroupBackups {
  readonly #target: BackupTarget;
  readonly #foundingCount: number;

  /** @param foundingCount the number of shards with which the cluster was founded */
  constructor(target: BackupTarget, foundingCount: number) {
    this.#target = target;
    this.#foundingCount = foundingCount;
  }

  /** The founding groups, and the later ones that have begun a backup. */
  async list(): Promise<GroupName[]> {
    const founding = Array.from({ length: this.#foundingCount }, (_, index) => index);
    const later = (await this.#target.list(listFolder)).flatMap((name) => {
      const [, index, generation] = /^([1-9]\d{0,2})\.([1-9]\d*)\.json$/.exec(name) ?? [];
      return index === undefined ? [] : [{ index: Number(index), generation: Number(generation) }];
    });
    return [...founding.map((index) => ({ index, generation: 0 })), ...later];
  }

  /**
   * The place of a group's backup.
   * @param claimOfCluster that of shard 0. A later group needs it to write, because its own folder
   *   is new and would not tell that the target belongs to another cluster.
   */
  targetOf(group: GroupName, claimOfCluster?: () => BackupClaim): BackupTarget {
    const target = this.#target;
    const count = this.#foundingCount;
    if (group.generation === 0) return shardTarget(target, group.index, count);
    return folderTarget(target, `shard-${group.index}.${group.generation}`, async () => {
      const claim = claimOfCluster?.();
      if (!claim?.clusterId) throw new Error('this shard does not know the id of its cluster yet');
      await claimTarget(shardTarget(target, 0, count), claim);
      await target.write(listPath(group), encodeObject({}));
    });
  }

  /** Removes the backup of a retired group. After an interruption, the next call goes on. */
  async remove(group: GroupName): Promise<void> {
    while (await this.removeSome(group));
  }

  /** Does a limited part of `remove`, and resolves with whether more is left. */
  async removeSome(group: GroupName): Promise<boolean> {
    const target = this.targetOf(group);
    // Without checkpoints and the beginning of the log, no restore takes the rest for a backup.
    for (const folder of [checkpointFolder, logFolder, dataFolder, keyFolder]) {
      const page = await pageOf(target, folder, { limit: removalsMax });
      await removeAll(
        target,
        page.map(({ name }) => `${folder}/${name}`),
      );
      if (page.length === removalsMax) return true;
      await target.removeUnfinished(folder);
    }
    // A store with versions records even the removal of a missing file.
    for (const path of [progressPath, claimPath]) {
      if ((await target.read(path)) !== null) await target.remove(path);
    }
    if (group.generation > 0) await this.#target.remove(listPath(group));
    return false;
  }
}

function listPath({ index, generation }: GroupName): string {
  return `${listFolder}/${index}.${generation}.json`;
}
