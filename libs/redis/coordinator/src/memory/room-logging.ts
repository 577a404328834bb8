import type { NodeId } from '@kiwi/raft-core';
import { encodeRoomEntry, unlimitedBytes } from '@kiwi/state-machine';
import type { RoomMeasurement } from '@kiwi/state-machine';
import type { Host } from '../cluster/host.ts';
import type { MemoryGuard } from './memory-guard.ts';
import type { MemoryCapacity } from './memory-limits.ts';
import { sendMemoryReport } from './memory-report.ts';
import type { MemberRoom, MemoryReport } from './memory-report.ts';

/** A figure is told again when it has changed by this share, and by at least so many bytes. */
const toleranceShare = 1 / 32;
const toleranceBytesMin = 256 * 1024;
const repeatMs = 5_000;
/**
 * A member that is down must apply everything when it returns, so its report still counts. After
 * this time, that ends if the data have outgrown the member, which then needs more memory anyway.
 */
const validMs = 60_000;
/** For this long, a new leader raises no figure while it lacks a report. */
const graceMs = 1_000;

export interface RoomLoggingHost extends Host<
  'clock' | 'keyspace' | 'stateMachine' | 'consensus' | 'peers'
> {
  /** The leader's clock. */
  readonly clocks: { now(): number };
  readonly openBatches: { requestTick(atLeastMs: number): void };
  readonly memory: Pick<MemoryGuard, 'ceiling' | 'allowedBytes'>;
}

interface Report extends MemberRoom {
  /** The size of this node's data when the report came. */
  readonly contentBytes: number;
  readonly untilMs: number;
}

/**
 * Tells apply how much memory the smallest member has left; see `LoggedRoom`. Members report to
 * each other. The leader appends an entry only ahead of a batch, so the entry needs no sync of its
 * own, and an idle cluster writes nothing.
 */
export class RoomLogging {
  readonly #host: RoomLoggingHost;
  readonly #reports = new Map<NodeId, Report>();
  /** The last measurement that this node has appended since it leads. */
  #appended: RoomMeasurement | null = null;
  /** The limit for the feeds that the next entry sets. */
  #feedBytes: number | undefined;
  #leaderSinceMs = 0;
  #toldMs = -Infinity;
  #toldBytes = 0;

  constructor(host: RoomLoggingHost) {
    this.#host = host;
    host.stateMachine.executor.ownFreeBytes = () => this.#ownFreeBytes;
  }

  /** Call it before any batch is sent to the new leader. */
  leaderChanged(): void {
    this.#appended = null;
    this.#leaderSinceMs = this.#host.clock.now();
    this.#toldMs = -Infinity;
    this.#feedBytes = undefined;
  }

  get isReportDue(): boolean {
    if (!this.#isReporting) return false;
    const isRecent = this.#host.clock.now() - this.#toldMs < repeatMs;
    return !isRecent || !isNear(this.#ownFreeBytes, this.#toldBytes);
  }

  /** Sends a report, and adds this node's room if the others can read that. */
  send(report: MemoryReport): void {
    const { clock, keyspace, memory } = this.#host;
    const freeBytes = this.#ownFreeBytes;
    const room = { ceiling: memory.ceiling, freeBytes, isOnDisk: keyspace.disk !== null };
    if (!this.#isReporting) sendMemoryReport(this.#host, report);
    else if (sendMemoryReport(this.#host, { ...report, room })) {
      this.#toldMs = clock.now();
      this.#toldBytes = freeBytes;
    }
  }

  /** Logs a limit for the feeds ahead of a batch, which then trims them. */
  setFeedRoom(bytes: number): void {
    if (this.#host.consensus.suspension !== null) return;
    this.#feedBytes = bytes;
    this.#host.openBatches.requestTick(0);
  }

  told(member: NodeId, room: MemberRoom): void {
    this.#reports.set(member, {
      ...room,
      contentBytes: this.#host.keyspace.contentBytes,
      untilMs: this.#host.clock.now() + validMs,
    });
  }

  /** The leader is about to append a batch. */
  beforeBatch(): void {
    if (!this.#isEnabled) return;
    const { clocks, consensus, stateMachine } = this.#host;
    const { room } = stateMachine.executor;
    const now = this.#measure();
    const last = this.#appended;
    // Entries of the last leader may still be unapplied, so a new one always logs its limits.
    const isKnown =
      last === null
        ? Math.min(
            now.sharedBytes,
            now.commandBytes,
            room.freeBytes,
            allowedOf(now),
            allowedOf(room.left),
          ) === unlimitedBytes
        : isNear(now.commandBytes, last.commandBytes) &&
          isNear(allowedOf(now), allowedOf(last), room.reservedSince(last.totalBytes)) &&
          isNear(now.sharedBytes, last.sharedBytes, room.reservedSince(last.totalBytes));
    if (isKnown && now.feedBytes === undefined) return;
    if (consensus.raft.offer([encodeRoomEntry(now, clocks.now())]) !== 'accepted') return;
    this.#feedBytes = undefined;
    this.#appended = now;
  }

  #measure(): RoomMeasurement {
    const { clock, consensus, keyspace, memory, stateMachine } = this.#host;
    const { room } = stateMachine.executor;
    const nowMs = clock.now();
    // Apply subtracts the records itself, because it can trim them for a command.
    const { feeds } = keyspace;
    const feedBytes = feeds.list.length === 0 ? 0 : Math.min(feeds.bytes, feeds.contentBytes);
    let sharedBytes =
      keyspace.disk === null ? this.#freeBytesUnder(memory.ceiling, feedBytes) : unlimitedBytes;
    let commandBytes = keyspace.disk === null ? unlimitedBytes : this.#ownFreeBytes;
    for (const { id } of consensus.raft.membership.members) {
      if (id === consensus.node) continue;
      const report = this.#reports.get(id);
      if (report?.isOnDisk === true)
        commandBytes = Math.min(commandBytes, wholeBytes(report.freeBytes));
      else if (report !== undefined) {
        const freeBytes = this.#freeBytesOf(report, feedBytes);
        if (freeBytes === 0 && report.untilMs < nowMs) this.#reports.delete(id);
        else sharedBytes = Math.min(sharedBytes, freeBytes);
      } else if (nowMs - this.#leaderSinceMs < graceMs) {
        sharedBytes = Math.min(sharedBytes, room.left.sharedBytes);
        commandBytes = Math.min(commandBytes, room.left.commandBytes);
      }
    }
    const allowedBytes =
      memory.allowedBytes < unlimitedBytes / 2 ? wholeBytes(memory.allowedBytes) : undefined;
    return {
      sharedBytes,
      commandBytes,
      allowedBytes,
      totalBytes: room.totalBytes,
      feedBytes: this.#feedBytes,
    };
  }

  /** The room of a member with its data in memory, once it has applied what this node has. */
  #freeBytesOf({ ceiling, freeBytes, contentBytes }: Report, feedBytes: number): number {
    const { keyspace } = this.#host;
    if (keyspace.disk === null) return this.#freeBytesUnder(ceiling, feedBytes);
    return wholeBytes(feedBytes + freeBytes - Math.max(0, keyspace.contentBytes - contentBytes));
  }

  get #ownFreeBytes(): number {
    return this.#freeBytesUnder(this.#host.memory.ceiling);
  }

  #freeBytesUnder({ heapBytes, totalBytes }: MemoryCapacity, feedBytes = 0): number {
    const { keyspace } = this.#host;
    // Keys that are on disk leave memory for a command.
    if (keyspace.disk !== null) return wholeBytes(Math.min(heapBytes, totalBytes));
    return wholeBytes(
      feedBytes + Math.min(heapBytes - keyspace.heapBytes, totalBytes - keyspace.memoryBytes),
    );
  }

  get #isReporting(): boolean {
    return this.#host.consensus.leader !== null && this.#isEnabled;
  }

  get #isEnabled(): boolean {
    return this.#host.stateMachine.features.has('fifthRevision');
  }
}

function allowedOf({ allowedBytes = unlimitedBytes }: RoomMeasurement): number {
  return allowedBytes;
}

function wholeBytes(bytes: number): number {
  return Math.max(0, Math.min(Math.floor(bytes), unlimitedBytes));
}

function isNear(bytes: number, formerBytes: number, reservedBytes = 0): boolean {
  // Some commands are refused only when nothing at all is left.
  const seemsUsedUp = formerBytes <= reservedBytes;
  if (seemsUsedUp !== (bytes === 0)) return false;
  const tolerance = Math.max(toleranceBytesMin, Math.min(bytes, formerBytes) * toleranceShare);
  return Math.abs(bytes - formerBytes) + reservedBytes <= tolerance;
}
