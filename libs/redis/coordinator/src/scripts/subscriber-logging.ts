import { NameSet } from '@kiwi/datatypes';
import {
  byKind,
  encodeSubscribersEntry,
  loggedNameBytes,
  subscriberLimits,
  subscriptionKinds,
} from '@kiwi/state-machine';
import type {
  LogFeature,
  StoredSubscribers,
  SubscriberCount,
  SubscriptionKind,
} from '@kiwi/state-machine';
import type { Host } from '../cluster/host.ts';

/** An entry ends with the name that makes it larger than this. */
const entryBytesMax = 256 * 1024;
/** Names that were too many are measured again after this time. */
const recountMs = 10_000;

export interface SubscriberLoggingHost extends Host<
  'clock' | 'stateMachine' | 'consensus' | 'server' | 'logger'
> {
  /** The leader's clock. */
  readonly clocks: { now(): number };
  readonly enabling: { isInLog(feature: LogFeature): boolean };
}

/**
 * Tells scripts how many subscribers there are; see `LoggedSubscribers`. Members report these to
 * each other outside the log. The leader appends what has changed only ahead of a batch that may
 * run a script, so SUBSCRIBE needs no sync, and costs nothing where no scripts run.
 */
export class SubscriberLogging {
  readonly #host: SubscriberLoggingHost;
  readonly #changed = byKind(() => new NameSet());
  /** While it is false, changes are ignored, and the next script needs all names again. */
  #isTracking = false;
  /** Tracking ends after so many bytes of changes, which bounds `#changed` and the logged state. */
  #bytesLeft = 0;
  #hasChanges = false;
  /** What the log holds after this leader's entries. It is null before the first one. */
  #logged: 'nothing' | 'counts' | 'tooMany' | null = null;
  #recountAtMs = 0;

  constructor(host: SubscriberLoggingHost) {
    this.#host = host;
  }

  /** Call it before any batch is sent to the new leader. */
  leaderChanged(): void {
    this.#logged = null;
    this.allChanged();
  }

  changed(kind: SubscriptionKind, name: string): void {
    if (!this.#isTracking || this.#changed[kind].has(name)) return;
    this.#changed[kind].add(name);
    this.#hasChanges = true;
    this.#bytesLeft -= loggedNameBytes(name);
    if (this.#bytesLeft < 0) this.allChanged();
  }

  allChanged(): void {
    this.#isTracking = this.#hasChanges = false;
    for (const kind of subscriptionKinds) this.#changed[kind].clear();
  }

  /** Brings the log up to date. Returns false if it has no room, so that the script must wait. */
  beforeScript(): boolean {
    if (!this.#isTracking && !this.#startTracking()) return false;
    while (this.#hasChanges) {
      const counts = this.#nextChanges();
      if (!this.#append(counts, false)) return false;
      for (const [kind, name] of counts) this.#changed[kind].delete(name);
      this.#hasChanges = subscriptionKinds.some((kind) => this.#changed[kind].size > 0);
    }
    return true;
  }

  /** Frees the logged counts that no script will see. Call it ten times a second on the leader. */
  refresh(): void {
    if (this.#isTracking || this.#logged === 'tooMany') return;
    if (this.#host.stateMachine.subscribers.memoryBytes > 0) this.#clearLog();
  }

  #startTracking(): boolean {
    const { clock, enabling } = this.#host;
    if (!enabling.isInLog('sixthRevision')) return true;
    if (this.#logged === 'tooMany' && clock.now() < this.#recountAtMs) return true;
    let bytes = 0;
    for (const kind of subscriptionKinds) {
      for (const name of this.#host.server().subscribers.names(kind)) {
        bytes += loggedNameBytes(name);
        if (bytes > subscriberLimits.loggedBytes) return this.#logTooMany();
      }
    }
    if (!this.#clearLog()) return false;
    this.#isTracking = true;
    this.#bytesLeft = Math.min(1.5 * bytes, subscriberLimits.loggedBytes) + entryBytesMax;
    for (const kind of subscriptionKinds) {
      for (const name of this.#host.server().subscribers.names(kind)) this.changed(kind, name);
    }
    return true;
  }

  #logTooMany(): boolean {
    this.#recountAtMs = this.#host.clock.now() + recountMs;
    if (this.#logged === 'tooMany') return true;
    if (!this.#append('tooMany', true)) return false;
    this.#host.logger.warn('pubsub.too_many_for_scripts', {
      bytesMax: subscriberLimits.loggedBytes,
    });
    return true;
  }

  #clearLog(): boolean {
    const { consensus, stateMachine } = this.#host;
    const { raft } = consensus;
    // Entries of an earlier leader may still be unapplied.
    const isKnownEmpty =
      this.#logged === null
        ? stateMachine.subscribers.isEmpty &&
          !stateMachine.isPaused &&
          raft.termAt(raft.status.appliedIndex) === raft.term
        : this.#logged === 'nothing';
    return isKnownEmpty || this.#append([], true);
  }

  #nextChanges(): SubscriberCount[] {
    const counts: SubscriberCount[] = [];
    let bytes = 0;
    for (const kind of subscriptionKinds) {
      for (const name of this.#changed[kind]) {
        counts.push([kind, name, this.#host.server().subscribers.count(kind, name)]);
        bytes += loggedNameBytes(name);
        if (bytes > entryBytesMax) return counts;
      }
    }
    return counts;
  }

  #append(counts: StoredSubscribers, replaces: boolean): boolean {
    const { clocks, consensus } = this.#host;
    const entry = encodeSubscribersEntry(counts, replaces, clocks.now());
    if (consensus.raft.offer([entry]) !== 'accepted') return false;
    this.#logged = counts === 'tooMany' ? counts : counts.length > 0 ? 'counts' : 'nothing';
    return true;
  }
}
