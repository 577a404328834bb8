import type { RaftEffect, RaftEvent } from '../core/events.ts';
import type { RaftMessage } from '../core/messages.ts';
import { RaftCore } from '../core/raft-core.ts';
import type { StoredLog } from '../core/stored-state.ts';
import type { Entry, LogIndex, Term } from '../core/types.ts';
import { messageOf, RaftError } from '../errors.ts';
import { Applier } from './applier.ts';
import { ClientRequests } from './client-requests.ts';
import { DiskWriter } from './disk-writer.ts';
import { HeldMessages } from './held-messages.ts';
import type { NodeNotification } from './listeners.ts';
import { MessageGuard, notAMember } from './message-guard.ts';
import type { NodeSettings } from './raft-node-options.ts';
import { NodeSnapshots } from './snapshots/node-snapshots.ts';
import { Ticker } from './ticker.ts';
import { readsLiveState } from '../ports/snapshot-pieces.ts';
import type { FoundState } from './found-state.ts';
import type { StateGate } from './state-gate.ts';

/** Receives the reports of a driver. */
export interface DriverHost {
  readonly gate: StateGate;
  warn(text: string): void;
  notify(notification: NodeNotification): void;
  /** Called at each tick while this node leads with a slow disk. */
  leadsSlowly(): void;
  /** A storage write failed. The core has resigned. */
  writeFailed(cause: unknown): void;
  /** The driver cannot continue. `what` describes the problem. */
  failed(cause: unknown, what: string): void;
}

/**
 * One period of a node's participation, from opening the storage to its end: the core, and
 * everything that executes its effects. An ended driver neither sends nor accepts anything.
 */
export class CoreDriver {
  readonly core: RaftCore;
  readonly requests: ClientRequests;
  readonly snapshots: NodeSnapshots | null;
  readonly guard: MessageGuard;
  readonly #settings: NodeSettings;
  readonly #host: DriverHost;
  readonly #applier: Applier;
  readonly #disk: DiskWriter;
  readonly #held: HeldMessages;
  readonly #ticker: Ticker;
  #active = false;
  #queue: RaftEffect[] = [];
  #draining = false;

  /** @throws InvariantViolation when the stored state contradicts itself */
  constructor(settings: NodeSettings, found: FoundState, host: DriverHost) {
    this.#settings = settings;
    this.#host = host;
    this.core = this.#restoredCore(found);
    this.guard = new MessageGuard({
      core: this.core,
      clock: settings.clock,
      leaderSilenceMaxMs: settings.config.electionTimeoutMaxMs,
    });
    this.#held = new HeldMessages((to, message) => settings.options.transport.send(to, message));
    this.#disk = this.#diskWriter();
    this.#applier = this.#newApplier(found);
    this.snapshots = this.#nodeSnapshots(found);
    this.#ticker = new Ticker(settings.clock, settings.config.heartbeatIntervalMs, {
      isIdle: () => this.core.isIdle,
      isAlone: () => {
        const { role, membership } = this.core;
        if (role !== 'leader' || membership.members.length > 1) return false;
        return this.core.status.hasPartingPeers !== true;
      },
      tick: (event) => {
        this.step(this.#withHolds(event));
        this.snapshots?.tick(event.now);
        if (this.core.isDiskSlow && this.core.role === 'leader') host.leadsSlowly();
      },
    });
    this.requests = new ClientRequests(
      {
        step: (event) => this.step(event),
        now: () => settings.clock.now(),
        appliedIndex: () => this.stateIndex,
        readStamp: () => this.#readStamp(),
        holdsLease: () => this.core.holdsLeaseAt(settings.clock.now()),
      },
      settings.config.limits,
    );
  }

  /** Index up to which the state machine has applied the log. */
  get stateIndex(): LogIndex {
    return this.#applier.stateIndex;
  }

  /**
   * The state from which the next driver starts, with the storage's content at that time. Call it
   * when this driver is `idle`.
   */
  leave(stored: StoredLog): FoundState {
    const bytesSinceSnapshot = this.snapshots?.bytesSinceSnapshot ?? 0;
    return {
      stored,
      snapshot: this.snapshots?.newest ?? null,
      state: { index: this.stateIndex, bytesSinceSnapshot },
    };
  }

  /** Starts to take part. */
  begin(): void {
    this.#active = true;
    this.#ticker.start();
  }

  /**
   * Steps the core and executes the effects. If called while effects are being executed, the new
   * ones follow after them.
   */
  step(event: RaftEvent): readonly RaftEffect[] {
    if (!this.#active) return [];
    let effects: readonly RaftEffect[];
    try {
      if (this.#ticker.isIdle && event.type !== 'tick') {
        this.#stepCore(this.#withHolds({ type: 'tick', now: this.#settings.clock.now() }));
      }
      effects = this.#stepCore(event);
    } catch (error) {
      this.#host.failed(error, 'an invariant was violated');
      return [];
    }
    this.#ticker.stepped(event);
    if (!this.#draining) this.#drain();
    return effects;
  }

  /** Handles a message of a peer. */
  receive(from: string, message: RaftMessage): void {
    if (!this.#active) return;
    const reason = this.guard.objectionTo(from, message);
    if (reason !== null) {
      const isStranger = reason === notAMember;
      this.#host.notify({
        type: 'messageRefused',
        from,
        message: message.type,
        reason,
        isStranger,
      });
      return;
    }
    this.step({ type: 'message', from, message, now: this.#settings.clock.now() });
  }

  /** Stops all activity and fails all pending requests. */
  end(error: RaftError): void {
    this.#active = false;
    this.#ticker.stop();
    this.#applier.stop();
    this.snapshots?.end(error);
    this.requests.abandonAll(error);
  }

  /** Resolves when an ended driver no longer writes anything. */
  async idle(): Promise<void> {
    if (this.#applier.inFlight !== null) await this.#applier.inFlight;
    await this.snapshots?.stop();
    await this.#disk.idle();
  }

  #restoredCore(found: FoundState): RaftCore {
    const { stored, snapshot } = found;
    const { members, config, random, snapshots } = this.#settings;
    const membership = { members, outgoing: [] };
    // With snapshots, the applier passes over the entries that a state on disk has already. They
    // count towards the next snapshot, or else frequent restarts would let the log grow forever.
    const atStart = snapshots === null ? found.diskIndex : undefined;
    const lastApplied = found.state === null ? atStart : agreedIndex(found);
    const state = { ...stored, membership, lastApplied, ...(snapshots !== null && { snapshot }) };
    return RaftCore.restore(config, state, random);
  }

  #diskWriter(): DiskWriter {
    const { options, clock } = this.#settings;
    return new DiskWriter({
      storage: options.storage,
      clock,
      onWrite: options.onWrite,
      persisted: (ticket) => {
        if (!this.#active) return;
        this.#held.persisted(ticket);
        this.step({ type: 'persisted', ticket });
        if (this.#settings.isStateOnDisk) this.#commit(this.core.commitIndex);
      },
      failed: (ticket, error) => {
        if (!this.#active) return;
        this.step({ type: 'writeFailed', ticket });
        this.#host.writeFailed(error);
      },
    });
  }

  #newApplier({ state, diskIndex = 0 }: FoundState): Applier {
    const { options, clock } = this.#settings;
    return new Applier({
      stateMachine: options.stateMachine,
      storage: options.storage,
      clock,
      appliedIndex: this.core.appliedIndex,
      stateIndex: state?.index ?? diskIndex,
      gate: this.#host.gate,
      entries: (from, to, bytesMax) => this.core.entries(from, to, bytesMax),
      applied: (entries, results) => this.#applied(entries, results),
      failed: (error) =>
        this.#host.failed(error, 'the state machine or the storage failed in apply'),
    });
  }

  #nodeSnapshots({ snapshot, state }: FoundState): NodeSnapshots | null {
    const { snapshots: options, clock } = this.#settings;
    if (options === null) return null;
    const isLive =
      options.store.readsLiveState ?? readsLiveState(this.#settings.options.stateMachine);
    return new NodeSnapshots({
      gate: this.#host.gate,
      saving: (writing) => {
        if (isLive) this.#applier.freezeDuring(writing);
      },
      stateLost: (error) => this.#host.failed(error, 'the state machine failed in restore'),
      options,
      clock,
      snapshot,
      bytesSinceSnapshot: state?.bytesSinceSnapshot ?? 0,
      // Until then, the core describes an earlier state than that of the state machine.
      meta: () => (this.#applier.isCaughtUp ? this.core.snapshotMeta() : null),
      applyMs: () => this.#applier.spentMs,
      isApplying: () => this.#applier.isApplying,
      isPaused: () => this.#settings.options.stateMachine.isPaused === true,
      step: (event) => this.step(event),
      appliedIndex: () => this.#applier.stateIndex,
      pauseApply: () => {
        this.#applier.pause();
        return this.#applier.inFlight;
      },
      resumeApply: (installed) => {
        this.#applier.resume(installed?.index);
        if (installed !== null) this.requests.installed(installed);
      },
      failed: (error) => this.#host.notify({ type: 'snapshotFailed', error }),
    });
  }

  #withHolds(tick: Extract<RaftEvent, { type: 'tick' }>): RaftEvent {
    const { mayRecordDirectories, mayBootstrap } = this.#settings.options;
    let held = tick;
    if (this.core.membership.directories === undefined && mayRecordDirectories?.() === false)
      held = { ...held, holdsDirectories: true };
    if (this.core.lastIndex === 0 && mayBootstrap?.() === false)
      held = { ...held, holdsBootstrap: true };
    return this.#withUnfit(held);
  }

  #withUnfit(tick: Extract<RaftEvent, { type: 'tick' }>): RaftEvent {
    const { isFitToVote } = this.#settings.options;
    if (isFitToVote === undefined || this.core.role !== 'leader') return tick;
    const { members } = this.core.membership;
    const unfit = members.filter(({ id, promote }) => promote === true && !isFitToVote(id));
    return unfit.length === 0 ? tick : { ...tick, unfit: unfit.map(({ id }) => id) };
  }

  #stepCore(event: RaftEvent): readonly RaftEffect[] {
    const effects = this.core.step(event);
    // The effects keep their order even if the trace calls the node.
    for (const effect of effects) this.#queue.push(effect);
    this.#settings.options.trace?.(event, effects);
    return effects;
  }

  #drain(): void {
    this.#draining = true;
    try {
      for (let i = 0; i < this.#queue.length; i++) {
        const effect = this.#queue[i];
        if (effect !== undefined && this.#active) this.#carryOut(effect);
      }
    } catch (error) {
      this.#host.failed(error, 'an effect could not be carried out');
    }
    this.#queue = [];
    this.#draining = false;
  }

  #carryOut(effect: RaftEffect): void {
    switch (effect.type) {
      case 'persist':
        this.#disk.submit(effect);
        this.#settings.options.stateMachine.expect?.(effect.entries);
        break;
      case 'send':
        this.#held.send(effect.to, this.#stamped(effect.message), effect.after);
        break;
      case 'commit':
        this.#commit(effect.index);
        break;
      case 'loadEntries':
        this.#loadEntries(effect);
        break;
      case 'compact':
        this.#compact(effect.index, effect.term);
        break;
      case 'loadSnapshot':
        this.snapshots?.load(effect);
        break;
      case 'endSnapshot':
        this.snapshots?.endSending(effect);
        break;
      case 'storeSnapshot':
        this.#storeSnapshot(effect);
        break;
      case 'respond':
        this.requests.answer(effect.id, effect.result);
        break;
      case 'notify':
        this.#host.notify(effect.notification);
        break;
    }
  }

  /** A state on disk waits for the log, so that a crash never leaves it ahead. */
  #commit(index: LogIndex): void {
    const { isStateOnDisk } = this.#settings;
    this.#applier.commit(isStateOnDisk ? Math.min(index, this.core.persistedIndex) : index);
  }

  #storeSnapshot(effect: Extract<RaftEffect, { type: 'storeSnapshot' }>): void {
    if (this.snapshots === null) {
      const text = `${effect.from} sends a snapshot, so this node needs the option snapshots`;
      this.#host.notify({
        type: 'snapshotFailed',
        error: new RaftError('RAFT_INVALID_CONFIG', text),
      });
      return;
    }
    const { index } = effect.snapshot;
    if (index > this.stateIndex) {
      this.snapshots.store(effect);
      return;
    }
    // When the last driver failed, the stored log ended before this state, and the leader has
    // compacted the entries in between.
    const text = `the snapshot of ${effect.from} ends with entry ${index}, the state is that after ${this.stateIndex}`;
    this.#host.failed(
      new Error(text),
      'the state would go back; a restart begins from the storage',
    );
  }

  #loadEntries(effect: Extract<RaftEffect, { type: 'loadEntries' }>): void {
    const { peer, from, to, bytesMax } = effect;
    const { storage } = this.#settings.options;
    storage.read(from, to, bytesMax).then(
      (entries) => this.step({ type: 'entriesLoaded', peer, entries }),
      (error: unknown) => {
        // The entries may have been compacted in the meantime, or the error is temporary. But a
        // damaged log stays damaged, and its peer would wait forever.
        if (this.#active && storage.isPermanent?.(error) === true) {
          this.#host.failed(error, 'the log could not be read for a peer');
        } else this.step({ type: 'entriesLoaded', peer, entries: [] });
      },
    );
  }

  /** The node continues even after an error, because the next compaction removes the rest. */
  #compact(index: LogIndex, term: Term): void {
    this.#settings.options.storage.compact(index, term).catch((cause: unknown) => {
      const error = new RaftError('RAFT_FAILED', `compaction failed: ${messageOf(cause)}`, {
        cause,
      });
      this.#host.notify({ type: 'snapshotFailed', error });
    });
  }

  #applied(entries: readonly Entry[], results: readonly unknown[] | undefined): void {
    const last = entries[entries.length - 1];
    if (last === undefined) return;
    if (results?.[0] instanceof Promise) {
      this.#host.warn(
        'apply returned an array of promises, which nobody awaits; make apply itself async',
      );
    }
    this.step({ type: 'applied', index: last.index });
    this.requests.applied(entries, results);
    this.snapshots?.applied(entries);
  }

  /**
   * The core does not know the application's clock, so the leader's node adds its time to the
   * answer for a follower.
   */
  #stamped(message: RaftMessage): RaftMessage {
    if (message.type !== 'readIndexResponse' || message.index === null) return message;
    return { ...message, stamp: this.#readStamp() };
  }

  #readStamp(): number {
    return this.#settings.options.readStamp?.() ?? 0;
  }
}

/**
 * Index up to which the stored log certainly matches the state left by an earlier driver: the part
 * that the storage itself knows to be committed. Later entries may be from a deposed leader.
 */
function agreedIndex({ stored, snapshot, state }: FoundState): LogIndex {
  const { hardState, firstIndex } = stored;
  const committed = Math.max(hardState.commitIndex, firstIndex - 1, snapshot?.index ?? 0);
  return Math.min(state?.index ?? 0, committed);
}
