import { Backup, GroupBackups } from '@kiwi/backup';
import type { BackupSource, BackupTarget, GroupName } from '@kiwi/backup';
import { CheckpointStore } from '@kiwi/checkpoint';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { memoryDisk } from '@kiwi/data-directory';
import { realClock, release } from '@kiwi/kernel';
import { keySlot } from '@kiwi/keyspace';
import { foundingSnapshot } from '@kiwi/raft-core';
import type { Entry } from '@kiwi/raft-core';
import { loadLua } from '@kiwi/scripting/node';
import { allShards } from '@kiwi/sharding';
import type { SlotRange } from '@kiwi/sharding';
import {
  countFrame,
  digestStep,
  encodeFeaturesEntry,
  encodeSample,
  entryTimeMs,
  foundFrame,
  logFeatures,
  retireFrame,
  startOf,
} from '@kiwi/state-machine';
import { ShardMember } from '@kiwi/state-machine/testing';
import { heldCheckpoint } from '../backup/node-backup.ts';
import { removeRetiredBackups } from '../backup/retired-backups.ts';
import { realRestoreWorld } from '../restore-world.ts';
import type { RestoreWorld } from '../restore-world.ts';

const dayMs = 86_400_000;

export const slotOf = (key: string): SlotRange => ({ first: keySlot(key), last: keySlot(key) });

/** A group with one member, whose log a spec writes. Each entry takes 10 ms. */
export class BackedUpShard extends ShardMember {
  /** How far its clock is ahead. */
  skewMs = 0;
  readonly #cluster: BackedUpCluster;
  readonly #log: Entry[] = [];
  #backup!: Backup;
  #store!: CheckpointStore;

  private constructor(cluster: BackedUpCluster, { index, generation }: GroupName) {
    const { foundingCount } = cluster;
    super(loadLua, { index, count: Math.min(foundingCount, generation > 0 ? index : Infinity) });
    this.#cluster = cluster;
  }

  static async start(cluster: BackedUpCluster, group: GroupName): Promise<BackedUpShard> {
    const shard = new BackedUpShard(cluster, group);
    const clusterId = `${group.index}.${group.generation}`;
    const files = await CheckpointStorage.open({
      directory: `/live/${clusterId}`,
      fileSystem: cluster.world.disk,
      release,
    });
    shard.#store = new CheckpointStore({
      files,
      release,
      keyspace: shard.keyspace,
      stateMachine: shard.machine,
      now: realClock.now,
      wallClock: realClock.wallClock,
      nextTurn: () => Promise.resolve(),
      onReplaced: () => undefined,
    });
    await shard.#store.open();
    const wallClock = () => cluster.nowMs;
    shard.#backup = new Backup({
      source: shard.#source(clusterId, files),
      target: cluster.backups.targetOf(group, () => ({ clusterId: '0.0', release })),
      afterRetention:
        group.index === 0 ? () => removeRetiredBackups(cluster.backups, realClock) : undefined,
      intervalMs: dayMs,
      keepDays: 1,
      release,
      wallClock,
      monotonicClock: wallClock,
    });
    shard.applyEntry(encodeFeaturesEntry(logFeatures, cluster.nowMs));
    return shard;
  }

  override logAt(...steps: Parameters<ShardMember['logAt']>): void {
    this.nowMs = (this.#cluster.nowMs += 10) + this.skewMs;
    super.logAt(...steps);
  }

  override applyEntry(data: Buffer): void {
    super.applyEntry(data);
    this.#log.push({ index: this.machine.appliedIndex, term: 1, kind: 'command', data });
  }

  /** Moves the slot of a key to another shard. */
  moveKey(target: ShardMember, key: string): void {
    Array.from(this.move(target, slotOf(key)));
  }

  /** Copies the log and a new checkpoint. */
  async checkpoint(): Promise<void> {
    await this.#backup.now();
  }

  /** Copies the log, and a checkpoint only if there is none. */
  copy(): Promise<void> {
    return this.#backup.stop();
  }

  #source(clusterId: string, files: CheckpointStorage): BackupSource {
    const log = this.#log;
    const members = [{ id: '1', address: '' }];
    const { machine } = this;
    return {
      clusterId,
      isLeader: true,
      firstIndex: 1,
      get lineage() {
        return machine.lineage.terms;
      },
      sampleDigest: () => encodeSample(startOf(0), digestStep(machine, startOf(0))),
      get appliedIndex() {
        return log.length;
      },
      get lastIndex() {
        return log.length;
      },
      termAt: () => 1,
      read: async (from, to) => log.slice(from - 1, to),
      timeOf: ({ data }) => entryTimeMs(data),
      confirmProgress: async () => ({
        index: log.length,
        timeMs: this.#cluster.nowMs + this.skewMs,
      }),
      checkpoint: () => heldCheckpoint(files),
      save: async () => void (await this.#store.save(foundingSnapshot(log.length, 1, members))),
    };
  }
}

/** The state machines of a cluster, with a real backup in memory. */
export class BackedUpCluster {
  readonly foundingCount: number;
  /** The files of the backup, by their paths. */
  readonly files = new Map<string, Buffer>();
  readonly world: RestoreWorld;
  readonly backups: GroupBackups;
  /** The groups that exist. */
  shards: BackedUpShard[] = [];
  nowMs = 1_800_000_000_000;

  private constructor(foundingCount: number) {
    const target = targetOf(this.files);
    this.foundingCount = foundingCount;
    this.world = { ...realRestoreWorld, disk: memoryDisk(), openBackupTarget: () => target };
    this.backups = new GroupBackups(target, foundingCount);
  }

  /** Each shard begins with a checkpoint in the backup. */
  static async found(count: number): Promise<BackedUpCluster> {
    const cluster = new BackedUpCluster(count);
    for (const index of allShards(count)) {
      cluster.shards.push(await BackedUpShard.start(cluster, { index, generation: 0 }));
      await cluster.shard(index).checkpoint();
    }
    return cluster;
  }

  shard(index: number): BackedUpShard {
    return this.shards[index] as BackedUpShard;
  }

  /** Founds a group, and takes it into use. */
  async grow(): Promise<BackedUpShard> {
    const first = this.shard(0);
    const index = this.shards.length;
    first.log(foundFrame.of({ after: this.#generation, count: index, founders: [[1]] }));
    const added = await BackedUpShard.start(this, { index, generation: this.#generation });
    this.shards.push(added);
    for (const shard of [added, first]) this.#use(shard, index + 1);
    return added;
  }

  /** Retires the last group. Its backup ends wherever it is. */
  shrink(): void {
    const first = this.shard(0);
    const count = this.shards.length - 1;
    this.#use(first, count);
    first.log(retireFrame.of({ after: this.#generation, count }));
    this.shards.pop();
  }

  async copy(): Promise<void> {
    for (const shard of this.shards) await shard.copy();
  }

  /** Every shard is then known to have all earlier moments. */
  async copyLater(): Promise<void> {
    this.nowMs += 10_000;
    await this.copy();
  }

  get #generation(): number {
    return this.shard(0).machine.groups.stored()?.generation ?? 0;
  }

  #use(shard: BackedUpShard, count: number): void {
    const after = Math.max(...this.shards.map(({ slots }) => slots.epoch));
    shard.log(countFrame.of({ count, after }));
  }
}

function targetOf(files: Map<string, Buffer>): BackupTarget {
  return {
    name: 'memory',
    read: async (path) => files.get(path) ?? null,
    write: async (path, bytes) => void files.set(path, Buffer.from(bytes)),
    list: async (folder) =>
      [...files.keys()]
        .filter((path) => path.startsWith(`${folder}/`))
        .map((path) => path.slice(folder.length + 1))
        .sort(),
    remove: async (path) => void files.delete(path),
    removeUnfinished: async () => undefined,
  };
}
