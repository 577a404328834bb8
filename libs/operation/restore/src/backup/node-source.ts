import type { BackupSource, HeldCheckpoint, Progress } from '@kiwi/backup';
import { decodeCheckpointMeta } from '@kiwi/checkpoint';
import type { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { realClock } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import { describeCheckpoint } from '@kiwi/keyspace';
import type { Entry, LogStorage, RaftNode } from '@kiwi/raft-core';
import { entryTimeMs } from '@kiwi/state-machine';
import type { ClusterIdentity } from '@kiwi/state-machine';

/** A majority answers sooner. Without one, the log is copied nevertheless. */
const confirmTimeoutMs = 500;

/** This node as the source of a backup. */
export class NodeSource implements BackupSource {
  readonly #clock: Clock;
  readonly #raft: RaftNode;
  readonly #log: LogStorage;
  readonly #checkpoints: CheckpointStorage;
  readonly #cluster: ClusterIdentity;
  readonly #onDamage: (error: unknown) => void;

  constructor(
    components: {
      readonly raft: RaftNode;
      readonly log: LogStorage;
      readonly checkpoints: CheckpointStorage;
      readonly cluster: ClusterIdentity;
      /** Called when a file of the checkpoint fails its check. */
      readonly onDamage?: (error: unknown) => void;
    },
    clock = realClock,
  ) {
    this.#clock = clock;
    this.#raft = components.raft;
    this.#log = components.log;
    this.#checkpoints = components.checkpoints;
    this.#cluster = components.cluster;
    this.#onDamage = components.onDamage ?? (() => undefined);
  }

  get clusterId(): string {
    return this.#cluster.id;
  }
  get isLeader(): boolean {
    return this.#raft.role === 'leader';
  }
  get appliedIndex(): number {
    return this.#raft.status.appliedIndex;
  }
  get firstIndex(): number {
    return this.#raft.status.firstIndex;
  }
  get lastIndex(): number {
    return this.#raft.status.lastIndex;
  }

  termAt(index: number): number | null {
    return this.#raft.termAt(index);
  }

  read(from: number, to: number, bytesMax: number): Promise<readonly Entry[]> {
    return this.#log.read(from, to, bytesMax);
  }

  timeOf({ kind, data }: Entry): number | null {
    return kind === 'command' ? entryTimeMs(data) : null;
  }

  async confirmProgress(): Promise<Progress | null> {
    const beganMs = this.#clock.now();
    const timeout = new AbortController();
    const cancel = this.#clock.schedule(confirmTimeoutMs, () => timeout.abort());
    const point = await this.#raft.readIndex({ signal: timeout.signal }).catch(() => null);
    cancel();
    if (point === null || point.stamp === 0) return null;
    // The index may have been chosen before the stamp, but not before the question.
    return { index: point.index, timeMs: Math.floor(point.stamp - (this.#clock.now() - beganMs)) };
  }

  checkpoint(): HeldCheckpoint | null {
    const held = this.#checkpoints.hold();
    if (held === null) return null;
    const { index, term } = decodeCheckpointMeta(held.meta).snapshot;
    const timeMs = describeCheckpoint(held.header).appliedMs;
    const files = held.files.map((file) => ({
      ...file,
      verify: () =>
        file.verify().catch((error: unknown) => {
          this.#onDamage(error);
          throw error;
        }),
    }));
    return { index, term, timeMs, files, release: () => held.release() };
  }

  async save(): Promise<void> {
    await this.#raft.snapshot();
  }
}
