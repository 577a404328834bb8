import { Backup, GroupBackups, withEncryption } from '@kiwi/backup';
import type { BackupSource, HeldCheckpoint, openTarget, Progress } from '@kiwi/backup';
import { decodeCheckpointMeta } from '@kiwi/checkpoint';
import type { CheckpointStorage } from '@kiwi/checkpoint-storage';
import type { BackupConfiguration } from '@kiwi/cluster-config';
import { randomUuid, realClock, release } from '@kiwi/kernel';
import type { Clock, Logger } from '@kiwi/kernel';
import { describeCheckpoint } from '@kiwi/keyspace';
import type { Entry, LogStorage, RaftNode } from '@kiwi/raft-core';
import { foundingCountOf, generationOf } from '@kiwi/sharding';
import type { ClusterMap } from '@kiwi/sharding';
import { entryTimeMs } from '@kiwi/state-machine';
import type { ClusterIdentity, CommandTerm } from '@kiwi/state-machine';
import type { RestoreWorld } from '../restore-world.ts';
import { removeRetiredBackups } from './retired-backups.ts';

/** The components of the outside world that a backup uses. */
interface BackupWorld extends RestoreWorld {
  readonly process: { readonly env: Parameters<typeof openTarget>[2] };
}

/** The process of a shard. */
interface BackedUpShard {
  readonly index: number;
  readonly map: ClusterMap;
}

/**
 * The configured backup of this node's cluster, or null.
 *
 * @throws ConfigError `KIWI_BACKUP_INVALID`
 */
export async function nodeBackup(
  configuration: BackupConfiguration,
  components: BackedUpComponents,
  shard: BackedUpShard | null,
  logger: Logger,
  world: BackupWorld,
): Promise<Backup | null> {
  const { target, intervalMs, keepDays, keyFile } = configuration;
  if (target === '') return null;
  const mayUseTrees = () => components.features?.has('seventhRevision') === true;
  const plain = world.openBackupTarget(target, configuration, world.process.env, mayUseTrees);
  const backups = new GroupBackups(
    await withEncryption(plain, keyFile, world),
    shard === null ? 1 : foundingCountOf(shard.map),
  );
  const index = shard?.index ?? 0;
  // The map may name a later group already, but a member belongs to one group for good.
  const generation = index === 0 ? 0 : generationOf(Number(components.raft.status.id));
  const claimOfCluster = () => ({ clusterId: shard?.map.clusterId ?? '', release });
  return new Backup({
    source: new NodeSource(components, world.clock),
    target: backups.targetOf({ index, generation }, claimOfCluster),
    afterRetention:
      shard?.index === 0 && keepDays > 0
        ? () => removeRetiredBackups(backups, world.clock)
        : undefined,
    intervalMs,
    keepDays,
    release,
    wallClock: world.clock.wallClock,
    monotonicClock: world.clock.now,
    writerId: randomUuid(world.random),
    clock: world.clock,
    logger,
  });
}

/** A majority answers sooner. Without one, the log is copied nevertheless. */
const confirmTimeoutMs = 500;

export interface BackedUpComponents {
  readonly raft: RaftNode;
  readonly log: LogStorage;
  readonly checkpoints: CheckpointStorage;
  readonly cluster: Pick<ClusterIdentity, 'id'>;
  /** Without them, the backup keeps the layout that every release can read. */
  readonly features?: { has(feature: 'seventhRevision'): boolean };
  readonly lineage?: { readonly terms: readonly CommandTerm[] };
  readonly comparison?: { sample(): string | null };
  /** Called when a file of the checkpoint fails its check. */
  readonly onDamage?: (error: unknown) => void;
}

/** This node as the source of a backup. */
export class NodeSource implements BackupSource {
  firstTerm = Infinity;
  readonly #clock: Clock;
  readonly #components: BackedUpComponents;

  constructor(components: BackedUpComponents, clock = realClock) {
    this.#clock = clock;
    this.#components = components;
    components.raft.on('leader', ({ leader, term }) => {
      if (leader !== null) this.firstTerm = Math.min(this.firstTerm, term);
    });
  }

  get clusterId(): string {
    return this.#components.cluster.id;
  }
  get isLeader(): boolean {
    return this.#components.raft.role === 'leader';
  }
  get appliedIndex(): number {
    return this.#components.raft.status.appliedIndex;
  }
  get firstIndex(): number {
    return this.#components.raft.status.firstIndex;
  }
  get lastIndex(): number {
    return this.#components.raft.status.lastIndex;
  }
  get term(): number {
    return this.#components.raft.term;
  }
  get lineage(): readonly CommandTerm[] {
    return this.#components.lineage?.terms ?? [];
  }

  sampleDigest(): string | null {
    return this.#components.comparison?.sample() ?? null;
  }

  termAt(index: number): number | null {
    return this.#components.raft.termAt(index);
  }

  read(from: number, to: number, bytesMax: number): Promise<readonly Entry[]> {
    return this.#components.log.read(from, to, bytesMax);
  }

  timeOf({ kind, data }: Entry): number | null {
    return kind === 'command' ? entryTimeMs(data) : null;
  }

  async confirmProgress(): Promise<Progress | null> {
    const beganMs = this.#clock.now();
    const timeout = new AbortController();
    const cancel = this.#clock.schedule(confirmTimeoutMs, () => timeout.abort());
    const point = await this.#components.raft
      .readIndex({ signal: timeout.signal })
      .catch(() => null);
    cancel();
    if (point === null || point.stamp === 0) return null;
    // The index may have been chosen before the stamp, but not before the question.
    return { index: point.index, timeMs: Math.floor(point.stamp - (this.#clock.now() - beganMs)) };
  }

  checkpoint(): HeldCheckpoint | null {
    return heldCheckpoint(this.#components.checkpoints, this.#components.onDamage);
  }

  async save(): Promise<void> {
    await this.#components.raft.snapshot();
  }
}

/** The newest checkpoint of a node, or null. */
export function heldCheckpoint(
  checkpoints: CheckpointStorage,
  onDamage?: BackedUpComponents['onDamage'],
): HeldCheckpoint | null {
  const held = checkpoints.hold();
  if (held === null) return null;
  const { index, term } = decodeCheckpointMeta(held.meta).snapshot;
  const timeMs = describeCheckpoint(held.header).appliedMs;
  const files = held.files.map((file) => ({
    ...file,
    verify: () =>
      file.verify().catch((error: unknown) => {
        onDamage?.(error);
        throw error;
      }),
  }));
  return { index, term, timeMs, files, release: () => held.release() };
}
