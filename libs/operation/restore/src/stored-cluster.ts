import { join } from 'node:path';
import {
  GroupBackups,
  isNameInBackup,
  PagedReader,
  readShardCount,
  withEncryption,
} from '@kiwi/backup';
import type { GroupName, StoreAccess } from '@kiwi/backup';
import { dataFiles, memberDirectory, readMachineFile, storedMemberIds } from '@kiwi/data-directory';
import type { MachineFile } from '@kiwi/data-directory';
import { KiwiError, operationError } from '@kiwi/kernel';
import { foundingCountOf, generationOf, hasStandbys, votersOf } from '@kiwi/sharding';
import { NodeDataReader } from './node-data-reader.ts';
import type { RestoreSource } from './restore-source.ts';
import type { RestoreWorld } from './restore-world.ts';
import { ShardLog } from './shard-log.ts';
import type { ReplayOptions } from './shard-log.ts';

/** What a backup or a data directory has of a cluster. */
export interface ClusterFiles {
  /** The number of shards with which the cluster was founded. */
  readonly foundingCount: number;
  /** The groups of which it may have a log, also retired ones. */
  readonly groups: readonly GroupName[];
  /** Resolves with the reason if it has nothing of the group. */
  open(group: GroupName): Promise<RestoreSource | KiwiError>;
}

/** Opens the log of each group when a restore first needs it. */
export class StoredCluster {
  readonly #files: ClusterFiles;
  readonly #options: ReplayOptions;
  readonly #logs = new Map<string, ShardLog | KiwiError>();

  constructor(files: ClusterFiles, options: ReplayOptions) {
    this.#files = files;
    this.#options = options;
  }

  /** Resolves with the reason if there is nothing of the group. */
  async logOf(group: GroupName): Promise<ShardLog | KiwiError> {
    const { index, generation } = group;
    const key = generation === 0 ? `${index}` : `${index}.${generation}`;
    const known = this.#logs.get(key);
    if (known !== undefined) return known;
    const { foundingCount, groups } = this.#files;
    const source = await this.#files.open(group);
    const name = groups.length === 1 && index === 0 ? null : key;
    const shape = {
      index,
      count: generation === 0 ? foundingCount : Math.min(foundingCount, index),
    };
    const log =
      source instanceof KiwiError
        ? source
        : new ShardLog({ group, source, name }, shape, this.#options);
    this.#logs.set(key, log);
    return log;
  }

  /** The log of shard 0, which is never retired. @throws KiwiError when it is missing */
  async firstLog(): Promise<ShardLog> {
    const log = await this.logOf({ index: 0, generation: 0 });
    if (log instanceof KiwiError) throw log;
    return log;
  }

  async allLogs(): Promise<ShardLog[]> {
    const logs = [];
    for (const group of this.#files.groups) logs.push(await this.logOf(group));
    return logs.filter((log) => log instanceof ShardLog);
  }

  async close(): Promise<void> {
    for (const log of this.#logs.values()) if (log instanceof ShardLog) await log.source.close?.();
  }
}

/** How to reach and decrypt a source. */
export interface SourceAccess extends StoreAccess {
  /**
   * Whether the key file is only a default, such as a node's variable. It then does not rule out
   * the data directory of a node, which is never encrypted.
   */
  readonly isKeyOptional?: boolean | undefined;
}

/** @param text a backup, or the data directory of a stopped node */
export async function clusterFiles(
  text: string,
  access: SourceAccess,
  world: RestoreWorld,
): Promise<ClusterFiles> {
  const ofNode = await nodeFiles(text, world);
  if (ofNode === null) return backupFiles(text, access, world);
  // Whoever can write to a backup could otherwise replace a whole restore without a key.
  const ofBackup = (await world.disk.list(text)).find(isNameInBackup);
  if (ofBackup !== undefined) {
    throw operationError(
      `${text} holds both a backup (${ofBackup}) and the data directory of a node. Move one away.`,
    );
  }
  if (!access.keyFile || access.isKeyOptional === true) return ofNode;
  throw operationError(
    `${text} is the data directory of a node, which no key can authenticate. If you mean it, ` +
      'leave out --key-file.',
  );
}

/** Null if it is no data directory. */
async function nodeFiles(text: string, world: RestoreWorld): Promise<ClusterFiles | null> {
  const hasFolder = (name: string) =>
    world.disk.status(join(text, name)).then(
      ({ isFile }) => !isFile,
      () => false,
    );
  if ((await hasFolder(dataFiles.checkpoint)) && (await hasFolder(dataFiles.log))) {
    return {
      foundingCount: 1,
      groups: [{ index: 0, generation: 0 }],
      open: async ({ index }) =>
        index === 0 ? NodeDataReader.open(text, world) : noCopy(text, index),
    };
  }
  const machine = await readMachineFile(text, world.disk);
  return machine && machineFiles(text, machine, world);
}

async function backupFiles(
  text: string,
  access: StoreAccess,
  world: RestoreWorld,
): Promise<ClusterFiles> {
  const plain = world.openBackupTarget(text, access, process.env);
  const target = await withEncryption(plain, access.keyFile ?? '', world, 'decrypt');
  const foundingCount = (await readShardCount(target)) ?? 1;
  const backups = new GroupBackups(target, foundingCount);
  const open = (group: GroupName) =>
    PagedReader.open(backups.targetOf(group), world, group.generation > 0).catch(
      (error: unknown) => {
        if (error instanceof KiwiError && error.code === 'KIWI_BACKUP_INCOMPLETE') return error;
        throw error;
      },
    );
  return { foundingCount, groups: await backups.list(), open };
}

function machineFiles(
  directory: string,
  { machine, map }: MachineFile,
  world: RestoreWorld,
): ClusterFiles {
  return {
    foundingCount: foundingCountOf(map),
    groups: map.shards.map(({ generation = 0 }, index) => ({ index, generation })),
    async open({ index, generation }) {
      const record = map.shards[index];
      const ids = await storedMemberIds(directory, index, world.disk);
      const own = ids.filter((id) => generationOf(id) === generation);
      // Without standbys, a learner is the beginning of a copy, and may lack almost everything.
      const isVoter = record !== undefined && votersOf(record).includes(machine);
      if (!(isVoter || hasStandbys(map)) || own.length === 0) return noCopy(directory, index);
      return NodeDataReader.open(memberDirectory(directory, index, Math.max(...own)), world);
    },
  };
}

function noCopy(directory: string, shard: number): KiwiError {
  return operationError(`${directory} has no copy of shard ${shard}. Restore a backup instead.`);
}
