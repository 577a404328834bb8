import type { NodeData } from '@kiwi/data-directory';
import { messageOf } from '@kiwi/kernel';
import type { Clock, StorageError } from '@kiwi/kernel';
import type { RaftNode } from '@kiwi/raft-core';
import type { MemberLifecycle } from '../lifecycle/member-lifecycle.ts';
import { fetchCheckpoint, findDonors } from './fetch-checkpoint.ts';
import type { Donor, FetchOptions } from './fetch-checkpoint.ts';

/** The pause before a repair doubles with each recent one and each failure, up to the maximum. */
const pauseMsMin = 2_000;
const pauseMsMax = 3_600_000;
/** Reading a page again costs little, so a disk that has recovered need not wait for that pause. */
const rereadPauseMs = 30_000;

export interface SelfRepairOptions extends Omit<FetchOptions, 'signal'> {
  readonly raft: Pick<RaftNode, 'role' | 'status' | 'transferLeadership'>;
  readonly data: Pick<NodeData, 'storage' | 'checkpoints' | 'damageNote' | 'spare'>;
  readonly lifecycle: Pick<MemberLifecycle, 'dispatch'>;
  /** Returns the addresses of the other members. */
  readonly peers: () => readonly string[];
  readonly clusterId: () => string;
  /** Whether the data are in the checkpoint only. A node that has them in memory heals itself. */
  readonly isOnDisk: () => boolean;
  /** Returns the free space of the disk, or null if it is not known. */
  readonly freeBytes: () => number | null;
  /** Learns of the damage at once, and of its end with null. */
  readonly onChange: (damage: StorageError | null) => void;
  readonly clock: Pick<Clock, 'now'>;
}

/**
 * Repairs a running member whose checkpoint is damaged. It gives up leadership, and copies the
 * checkpoint of a sound member while it goes on voting and serving what it can. The next start of
 * the node puts the copy in place.
 */
export class SelfRepair {
  readonly #options: SelfRepairOptions;
  readonly #startedMs: number;
  #told: StorageError | null = null;
  #work: { readonly done: Promise<void>; readonly abort: AbortController } | null = null;
  #isOver = false;
  #failures = 0;
  #triedMs: number;
  #rereadMs: number;
  #obstacle: string | null = null;

  constructor(options: SelfRepairOptions) {
    this.#options = options;
    this.#startedMs = this.#triedMs = this.#rereadMs = options.clock.now();
    const { checkpoints, damageNote } = options.data;
    checkpoints.damage.report(damageNote.facts.damage);
    checkpoints.damage.onFound = () => this.#tell();
  }

  /** The damage that this node knows of, or null. */
  get damage(): StorageError | null {
    return this.#options.isOnDisk() ? this.#options.data.checkpoints.damage.first : null;
  }

  /** Why no repair is under way although there is damage, or null. */
  get obstacle(): string | null {
    return this.damage === null ? null : this.#obstacle;
  }

  /** The number of repairs in the life of the data directory. */
  get repairs(): number {
    return this.#options.data.damageNote.facts.repairs;
  }

  /** Call it before the node serves, and then about once a second. */
  refresh(): void {
    if (this.#isOver) return;
    this.#tell();
    if (this.#told === null) return this.#work?.abort.abort();
    if (this.#work !== null) return;
    const abort = new AbortController();
    const done = this.#attempt({ ...this.#options, signal: abort.signal })
      .catch((error: unknown) => {
        if (!abort.signal.aborted) this.#options.logger.warn('repair_failed', { error });
      })
      .finally(() => (this.#work = null));
    this.#work = { done, abort };
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    this.#work?.abort.abort();
    await this.#work?.done;
  }

  /** Writes the note at once, because a node that meets damage in apply is about to end. */
  #tell(): void {
    const { data, logger, onChange, peers, clock } = this.#options;
    const { damage } = this;
    if (damage !== this.#told) {
      if (damage === null) logger.info('disk_damage_ended');
      else logger.error('disk_damaged', { error: damage });
      this.#told = damage;
      onChange(damage);
    }
    const { facts } = data.damageNote;
    if (facts.damage === damage) return;
    const recentRepairs = clock.now() - this.#startedMs > pauseMsMax ? 0 : facts.recentRepairs;
    try {
      data.damageNote.change({ damage, peers: peers(), recentRepairs });
    } catch (error) {
      this.#postpone(`the disk does not take a note of the damage: ${messageOf(error)}`);
    }
  }

  async #attempt(options: FetchOptions): Promise<void> {
    const { raft, data, peers, clusterId, freeBytes, clock, lifecycle } = this.#options;
    const isDue = clock.now() - this.#triedMs >= this.#pauseMs;
    if (isDue || clock.now() - this.#rereadMs >= rereadPauseMs) {
      this.#rereadMs = clock.now();
      await data.checkpoints.damage.readAgain();
    }
    if (this.damage === null || (!isDue && raft.role !== 'leader')) return;
    const donors = await findDonors(peers(), clusterId(), options);
    await this.#handOver(donors);
    if (!isDue || data.damageNote.facts.damage === null) return;
    this.#triedMs = clock.now();
    if (peers().length === 0) return this.#postpone('there is no other member; restore a backup');
    if (donors.length === 0) return this.#postpone('no member with a sound checkpoint answers');
    if ((freeBytes() ?? Infinity) < (data.checkpoints.current?.bytes ?? 0)) {
      return this.#postpone('the disk has no room for a second checkpoint');
    }
    this.#obstacle = null;
    if (await this.#fetch(donors, options)) return lifecycle.dispatch({ type: 'repairPrepared' });
    this.#obstacle = 'the last attempt to copy a checkpoint failed';
    this.#failures++;
    this.#triedMs = clock.now();
  }

  async #fetch(donors: readonly Donor[], options: FetchOptions): Promise<boolean> {
    const { raft, data, clusterId } = this.#options;
    // The log must still continue the copy when that is complete.
    data.storage.keepsEntries = true;
    const wanted = { indexMin: raft.status.firstIndex - 1, clusterId: clusterId() };
    const isComplete = await fetchCheckpoint(donors, data.spare, wanted, options);
    data.storage.keepsEntries = isComplete;
    this.#isOver ||= isComplete;
    return isComplete;
  }

  /** Leadership goes to a sound member only, so that damaged ones do not pass it around. */
  async #handOver(donors: readonly Donor[]): Promise<void> {
    const { raft, logger } = this.#options;
    const successor = donors.find(({ isVoter }) => isVoter);
    if (raft.role !== 'leader' || successor === undefined) return;
    await raft
      .transferLeadership(String(successor.nodeId))
      .catch((error: unknown) => logger.info('hand_over_failed', { error }));
  }

  get #pauseMs(): number {
    const setbacks = this.#failures + this.#options.data.damageNote.facts.recentRepairs;
    return Math.min(pauseMsMin * 2 ** setbacks, pauseMsMax);
  }

  #postpone(reason: string): void {
    if (reason !== this.#obstacle) this.#options.logger.error('repair_postponed', { reason });
    this.#obstacle = reason;
  }
}
