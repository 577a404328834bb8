import type { RaftEffect, RaftEvent } from '../../core/events.ts';
import type { Entry, LogIndex, MonotonicMs, SnapshotMeta } from '../../core/types.ts';
import type { RaftError } from '../../errors.ts';
import type { Clock } from '../../ports/clock.ts';
import { SnapshotReceiverIo } from './snapshot-receiver-io.ts';
import type { CompleteSnapshotOptions } from './snapshot-options.ts';
import { SnapshotSaver } from './snapshot-saver.ts';
import { SnapshotSenderIo } from './snapshot-sender-io.ts';
import type { StateGate } from '../state-gate.ts';

export interface NodeSnapshotsOptions {
  readonly options: CompleteSnapshotOptions;
  readonly clock: Clock;
  /** The newest snapshot, or null. */
  readonly snapshot: SnapshotMeta | null;
  /** Number of bytes applied since then. */
  readonly bytesSinceSnapshot: number;
  readonly meta: () => SnapshotMeta | null;
  readonly gate: StateGate;
  /** Receives each write of the store as it begins. */
  readonly saving: (writing: Promise<void>) => void;
  /** A peer's snapshot has replaced only a part of the state. */
  readonly stateLost: (error: unknown) => void;
  /** The time spent in `apply` during this run. */
  readonly applyMs: () => number;
  readonly isApplying: () => boolean;
  /** Whether the state machine is in the middle of a long command. */
  readonly isPaused: () => boolean;
  readonly step: (event: RaftEvent) => void;
  /** Index up to which the state machine has applied the log. */
  readonly appliedIndex: () => LogIndex;
  /** Returns the end of an `apply` that is still in flight. */
  readonly pauseApply: () => Promise<void> | null;
  /** Continues to apply: after the snapshot if one was installed, otherwise where it stopped. */
  readonly resumeApply: (installed: SnapshotMeta | null) => void;
  readonly failed: (error: Error) => void;
}

/**
 * Everything a node does with snapshots: creates its own, sends them to peers, and installs those
 * of its leader.
 */
export class NodeSnapshots {
  readonly #saver: SnapshotSaver;
  readonly #sender: SnapshotSenderIo;
  readonly #receiver: SnapshotReceiverIo;

  constructor(given: NodeSnapshotsOptions) {
    const { options, clock, step, failed } = given;
    this.#saver = new SnapshotSaver({
      options,
      snapshot: given.snapshot,
      bytesSinceSnapshot: given.bytesSinceSnapshot,
      meta: given.meta,
      gate: given.gate,
      saving: given.saving,
      applyMs: given.applyMs,
      isApplying: given.isApplying,
      isPaused: given.isPaused,
      saved: (index, compactTo) => step({ type: 'snapshotSaved', index, compactTo }),
      failed,
    });
    this.#sender = new SnapshotSenderIo({ options, clock, loaded: step, failed });
    this.#receiver = new SnapshotReceiverIo({
      store: options.store,
      stored: ({ from, transfer, sequence }, stored) =>
        step({ type: 'snapshotStored', from, transfer, sequence, stored }),
      beforeInstall: async () => {
        const applying = given.pauseApply();
        await this.#saver.hold();
        if (applying !== null) await applying;
        return given.appliedIndex();
      },
      replaceState: (load) =>
        given.gate.replace(load).catch((error: unknown) => {
          given.stateLost(error);
          throw error;
        }),
      installed: ({ from, transfer, snapshot }) => {
        this.#saver.installed(snapshot);
        step({ type: 'snapshotInstalled', from, transfer, snapshot });
        given.resumeApply(snapshot);
      },
      kept: () => {
        this.#saver.release();
        given.resumeApply(null);
      },
      failed,
    });
  }

  /** The newest snapshot, or null. */
  get newest(): SnapshotMeta | null {
    return this.#saver.newest;
  }
  /** Bytes applied since the newest snapshot. */
  get bytesSinceSnapshot(): number {
    return this.#saver.bytesSinceSnapshot;
  }

  applied(entries: readonly Entry[]): void {
    this.#saver.applied(entries);
    this.#receiver.applied(entries[entries.length - 1]?.index ?? 0);
  }

  tick(now: MonotonicMs): void {
    this.#saver.tick(now);
  }

  /** See `RaftNode.snapshot`. */
  save(evenIfCurrent: boolean): Promise<LogIndex> {
    return this.#saver.save(evenIfCurrent);
  }

  load(effect: Extract<RaftEffect, { type: 'loadSnapshot' }>): void {
    this.#sender.load(effect);
  }

  endSending({ peer, transfer }: Extract<RaftEffect, { type: 'endSnapshot' }>): void {
    this.#sender.end(peer, transfer);
  }

  store(effect: Extract<RaftEffect, { type: 'storeSnapshot' }>): void {
    this.#receiver.store(effect);
  }

  /** The run has ended, so no more snapshots are created. */
  end(error: RaftError): void {
    this.#saver.end(error);
  }

  /** Resolves when no snapshot is being written. */
  async stop(): Promise<void> {
    this.#sender.stop();
    await this.#saver.hold();
    await this.#receiver.stop();
  }
}
