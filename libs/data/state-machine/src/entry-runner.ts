import type { LogFeature } from '@kiwi/commands';
import type { Entry } from '@kiwi/raft-core';
import { BatchRun } from './batches/batch-run.ts';
import { EntryFrames } from './batches/entry-frames.ts';
import type { EffectRecording } from './effect-recording.ts';
import { asBuffer } from './entry/as-buffer.ts';
import { batchHeaderBytes, entrySeed, readBatchHeader } from './entry/batch-header.ts';
import {
  isClockEntry,
  isFeaturesEntry,
  isCapacityEntry,
  isSkipEntry,
  readClockEntry,
  readFeaturesEntry,
  readCapacityEntry,
  readSkipEntry,
} from './entry/control-entries.ts';
import { whenDone } from './entry/entry-queue.ts';
import type { Continuation } from './entry/entry-queue.ts';
import { expireDue, expiryQuota } from './expire-due.ts';
import type { KiwiStateMachine } from './kiwi-state-machine.ts';
import { loadRevocations } from './save-and-load.ts';
import { applySubscribersEntry, isSubscribersEntry } from './sessions/subscribers-entry.ts';
import type { LocalBatches } from './state-machine-options.ts';

/**
 * The same limit for an entry that sets the clock back. It is higher, because all due keys must be
 * deleted before anything else is served. Such an entry may take about 10 ms.
 */
const expiredPerClockEntryMax = 2_000;

/** Runs one log entry by its kind: a batch of commands, or a control entry of the leader. */
export class EntryRunner {
  readonly #machine: KiwiStateMachine;
  readonly #recording: EffectRecording;
  readonly #local: LocalBatches | undefined;
  readonly #expiredPerEntryMax: number;
  #frames: EntryFrames | null = null;

  constructor(
    machine: KiwiStateMachine,
    recording: EffectRecording,
    local: LocalBatches | undefined,
    expiredPerEntryMax: number,
  ) {
    this.#machine = machine;
    this.#recording = recording;
    this.#local = local;
    this.#expiredPerEntryMax = expiredPerEntryMax;
  }

  /** See `KiwiStateMachine.framesRead`. */
  get framesRead(): number {
    return this.#frames?.count ?? 0;
  }

  /** Returns the rest of the entry if it pauses. */
  run({ index, term, data: bytes }: Entry): Continuation {
    const { executor, skips, waits, subscribers } = this.#machine;
    waits.presence.forget();
    const data = asBuffer(bytes);
    const seed = entrySeed(data);
    executor.position.entryBegins(index, seed);
    skips.entryBegins(index, seed);
    if (isSkipEntry(data)) skips.confirm(readSkipEntry(data));
    else if (isCapacityEntry(data)) executor.capacity.measured(readCapacityEntry(data));
    else if (isSubscribersEntry(data)) applySubscribersEntry(subscribers, data);
    else if (isClockEntry(data)) this.#setClock(readClockEntry(data));
    else if (isFeaturesEntry(data)) this.#enable(readFeaturesEntry(data));
    else return this.#runBatch(data, term);
    return null;
  }

  #runBatch(data: Buffer, term: number): Continuation {
    const machine = this.#machine;
    const header = readBatchHeader(data);
    machine.executor.beginEntry(header.timestampMs, header.seed, header.microsecond);
    this.#recording.beginEntry();
    const local = this.#local;
    const own =
      header.node === local?.node && header.incarnation === local.incarnation ? local : null;
    const verdict = machine.origins.admit(header);
    let rest: Continuation = null;
    if (verdict === 'next') {
      if (header.sequence === 1) {
        machine.incarnationBegan(header);
        // Its freed reservations pass on before its first command can take their elements.
        machine.waits.serveReady();
      }
      machine.waits.presence.batchBegins(header, term);
      const source =
        own?.framesOf(header.sequence) ??
        (this.#frames = new EntryFrames(
          machine,
          data.subarray(batchHeaderBytes),
          header.commandCount,
        ));
      rest = new BatchRun(machine, header, source).run();
    } else if (verdict === 'gap') own?.gap(header.sequence);
    return whenDone(rest, () => this.#endBatch(header.commandCount));
  }

  #endBatch(commandCount: number): null {
    const { keyspace, effects, slots, waiters, waits } = this.#machine;
    const { clock } = keyspace;
    // The keys of a move come and go without effects, so no stream outlasts an entry of it.
    if (effects.isActive && slots.isMoving) this.#machine.endEffects();
    this.#frames = null;
    this.#expireDue(expiryQuota(keyspace, this.#expiredPerEntryMax, commandCount, clock.ttlsSet));
    keyspace.feeds.trim(clock.appliedMs);
    if (waiters.hasReady) waits.serveReady();
    if (waiters.timed.nextMs <= clock.appliedMs) waits.serveDue();
    keyspace.settle();
    return null;
  }

  #enable(added: readonly LogFeature[]): void {
    const { keyspace, features, revocations, scripts } = this.#machine;
    const former = keyspace.revision;
    features.enable(added);
    if (!revocations.isReplicated) loadRevocations(this.#machine, null);
    scripts?.functions.rulesChanged(former, keyspace.revision);
  }

  /**
   * Sets the log's clock back to `timestampMs`, the leader's clock. Clients may already have seen
   * keys as expired that are due by the log's clock, so these are deleted first. If there are more
   * than one entry may delete, the clock stays unchanged for now.
   */
  #setClock(timestampMs: number): void {
    const { keyspace, executor, moves, followed, waiters, waits } = this.#machine;
    executor.beginEntry(timestampMs, 0);
    this.#recording.beginEntry();
    const formerMs = executor.nowMs;
    // A move cannot go on before the clock is set, so its keys must not hold that up.
    const goesBack = timestampMs < formerMs && moves.clockGoesBack();
    this.#expireDue(expiredPerClockEntryMax, goesBack);
    const isNothingDue = followed.isFollowing || (keyspace.nextDeadline() ?? Infinity) > formerMs;
    if (isNothingDue && goesBack) executor.time.setClock(timestampMs);
    waiters.timed.resetAll();
    if (waiters.hasReady) waits.serveReady();
  }

  /** A Redis that the cluster follows deletes its expired keys itself. */
  #expireDue(limit: number, includesResting = false): void {
    const machine = this.#machine;
    if (machine.followed.isFollowing) return;
    expireDue(machine, limit, includesResting);
    machine.executor.feeds?.endExpiry();
  }
}
