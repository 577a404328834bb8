import { isNear, wholeBytes } from '@kiwi/memory';
import type { MemoryGuard } from '@kiwi/memory';
import { encodeCapacityEntry, unlimitedBytes } from '@kiwi/state-machine';
import type { CapacityMeasurement } from '@kiwi/state-machine';
import type { Host } from '../cluster/host.ts';

/** For this long, a new leader raises no figure while it lacks a report. */
const graceMs = 1_000;

export interface CapacityLoggingHost extends Host<'clock' | 'stateMachine' | 'consensus'> {
  /** The leader's clock. */
  readonly clocks: { now(): number };
  readonly openBatches: { requestTick(atLeastMs: number): void };
  readonly expiry: { readonly hasBacklog: boolean };
}

/**
 * Tells apply how much memory the smallest voter has left; see `LoggedCapacity`. Members report to
 * each other. The leader appends an entry only ahead of a batch, so the entry needs no sync of its
 * own, and an idle cluster writes nothing.
 */
export class CapacityLogging {
  readonly #host: CapacityLoggingHost;
  readonly #memory: MemoryGuard;
  /** The last measurement that this node has appended since it leads. */
  #appended: CapacityMeasurement | null = null;
  /** The limit for the feeds that the next entry sets. */
  #feedBytes: number | undefined;
  #leaderSinceMs = 0;

  constructor(host: CapacityLoggingHost, memory: MemoryGuard) {
    this.#host = host;
    this.#memory = memory;
  }

  /** Call it before any batch is sent to the new leader. */
  leaderChanged(): void {
    this.#appended = null;
    this.#leaderSinceMs = this.#host.clock.now();
    this.#feedBytes = undefined;
  }

  /** Logs a limit for the feeds ahead of a batch, which then trims them. */
  setFeedCapacity(bytes: number): void {
    if (this.#host.consensus.suspension !== null) return;
    this.#feedBytes = bytes;
    this.#host.openBatches.requestTick(0);
  }

  /** The leader is about to append a batch. */
  beforeBatch(): void {
    if (!this.#host.stateMachine.features.has('fifthRevision')) return;
    const { clocks, consensus, stateMachine } = this.#host;
    const { capacity } = stateMachine.executor;
    const now = this.#measure();
    const last = this.#appended;
    // Entries of the last leader may still be unapplied, so a new one always logs its limits.
    const isKnown =
      last === null
        ? Math.min(
            now.sharedBytes,
            now.commandBytes,
            capacity.freeBytes,
            allowedOf(now),
            allowedOf(capacity.left),
          ) === unlimitedBytes
        : isNear(now.commandBytes, last.commandBytes) &&
          isNear(allowedOf(now), allowedOf(last), capacity.reservedSince(last.totalBytes)) &&
          isNear(now.sharedBytes, last.sharedBytes, capacity.reservedSince(last.totalBytes));
    if (isKnown && now.feedBytes === undefined) return;
    if (consensus.raft.offer([encodeCapacityEntry(now, clocks.now())]) !== 'accepted') return;
    this.#feedBytes = undefined;
    this.#appended = now;
  }

  #measure(): CapacityMeasurement {
    const { clock, consensus, stateMachine } = this.#host;
    const { ledger, members } = this.#memory;
    const { capacity } = stateMachine.executor;
    const nowMs = clock.now();
    // Apply subtracts the records itself, because it can trim them for a command.
    const { feeds, disk } = ledger.data;
    const feedBytes = feeds.list.length === 0 ? 0 : Math.min(feeds.bytes, feeds.contentBytes);
    let sharedBytes = disk === null ? feedBytes + ledger.freeUnder(ledger.ceiling) : Infinity;
    let commandBytes = disk === null ? Infinity : ledger.commandBytes;
    for (const id of consensus.otherVoters) {
      const report = members.get(id);
      if (report?.headroom?.isOnDisk)
        commandBytes = Math.min(commandBytes, report.headroom.freeBytes);
      else if (report?.headroom !== undefined) {
        sharedBytes = Math.min(sharedBytes, members.freeBytesOf(report, feedBytes, nowMs));
      } else if (nowMs - this.#leaderSinceMs < graceMs) {
        sharedBytes = Math.min(sharedBytes, capacity.left.sharedBytes);
        commandBytes = Math.min(commandBytes, capacity.left.commandBytes);
      }
    }
    const freeBytes = ledger.evicts ? Infinity : ledger.freeForKeys('maxmemory');
    // Expired keys must not make a command fail at `maxmemory`, and their size is unknown.
    const allowedBytes =
      freeBytes < Infinity && this.#host.expiry.hasBacklog ? Infinity : freeBytes;
    return {
      sharedBytes: wholeBytes(sharedBytes),
      commandBytes: wholeBytes(commandBytes),
      allowedBytes: allowedBytes < unlimitedBytes / 2 ? wholeBytes(allowedBytes) : undefined,
      totalBytes: capacity.totalBytes,
      feedBytes: this.#feedBytes,
    };
  }
}

function allowedOf({ allowedBytes = unlimitedBytes }: CapacityMeasurement): number {
  return allowedBytes;
}
