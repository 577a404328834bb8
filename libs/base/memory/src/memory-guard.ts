import type { Usage } from './account.ts';
import { Ledger } from './ledger.ts';
import { unlimitedCapacity } from './limits.ts';
import type { MemoryLimit, MemorySettings } from './limits.ts';
import { MemberReports, validMs } from './member-reports.ts';
import type { MemoryHost } from './memory-host.ts';
import { decodeReport, encodeReport, isNear } from './memory-report.ts';
import type { MemoryReport, Pressure } from './memory-report.ts';
import { noOutput, PressureOrder } from './pressure-order.ts';
import type { Disconnect } from './pressure-order.ts';
import { RealHeap } from './real-heap.ts';
import type { HeapFacts } from './real-heap.ts';

/** Reports are repeated, because messages may be lost. */
const repeatMs = { complaint: 500, headroom: 5_000 };
const limits = ['maxmemory', 'heap', 'memory'] as const;

/** The line starts with the text of Redis, because clients compare it. */
const outOfMemory = (cause: string) =>
  `OOM command not allowed when used memory > 'maxmemory'. ${cause}`.trimEnd();
const outOfDisk = (member: string) =>
  `MISCONF The disk of member ${member} is nearly full, or its checkpoints fail. ` +
  "Commands that add data are refused until that ends; see that server's log.";

/**
 * Says whether the cluster takes writes. The leader decides, by its own `maxmemory` and the
 * capacity of the smallest voter. The other members report to it, and learn its verdict.
 */
export class MemoryGuard {
  readonly ledger: Ledger;
  readonly members: MemberReports;
  /** The reply to commands that may add data, while memory or a disk is full. Otherwise null. */
  refusal: string | null = null;
  // Each command reads these two, so they have no getters.
  /** Whether writes are refused for lack of memory. */
  isFull = false;
  /** Whether connections should be read more slowly. */
  isOverloaded = false;
  /** The member whose disk can take no more data, or null. */
  fullDisk: string | null = null;
  /** The limit of this node that is exceeded, or null. */
  exceededLimit: MemoryLimit | null = null;
  readonly #host: MemoryHost;
  readonly #order: PressureOrder;
  #disconnect: Disconnect = () => noOutput;
  #realHeap: RealHeap | null = null;
  #pressure: Pressure = 'none';
  #shortage = '';
  #ownFullDisk: string | null = null;
  #heardMs = -Infinity;
  #sent: Partial<MemoryReport> = { pressure: 'none', fullDisk: null };
  #sentMs = -Infinity;
  #exceededSinceMs: number | null = null;
  #exceededMs = 0;

  constructor(host: MemoryHost) {
    this.#host = host;
    this.ledger = new Ledger(host.data, host.canTrimFeeds, () => this.refusal !== null);
    this.members = new MemberReports(this.ledger);
    this.#order = new PressureOrder(host, this.ledger, this.members, (limitBytes, isRoutine) =>
      this.#disconnect(limitBytes, isRoutine),
    );
  }

  /** Both objects may change later. `disconnect` enforces the limit of unread output. */
  limit(settings: MemorySettings, capacity = unlimitedCapacity, disconnect = this.#disconnect) {
    this.ledger.settings = settings;
    this.ledger.capacity = capacity;
    this.#disconnect = disconnect;
    this.refresh();
  }

  /** From now on, a high heap lowers the capacity, whatever the estimates say. */
  watchHeap(facts: HeapFacts): void {
    this.#realHeap = new RealHeap(facts);
  }

  /** @param node this node while its disk can take no more data, and otherwise null */
  setFullDisk(node: string | null): void {
    this.#ownFullDisk = node;
  }

  /** Says who is out of what while {@link isFull}, and is null otherwise. */
  get shortage(): string | null {
    if (!this.isFull) return null;
    return this.#shortage || this.#describe(this.exceededLimit ?? 'maxmemory');
  }

  /** Whether a voter can hold no more data. Unlike `maxmemory`, that stops a script halfway. */
  get isUsedUp(): boolean {
    return (this.exceededLimit ?? 'maxmemory') !== 'maxmemory' || this.members.full.length > 0;
  }

  /** How long a limit has been exceeded, in total and currently, in ms. */
  get exceededMs(): { readonly total: number; readonly current: number } {
    const current = this.#exceededSinceMs === null ? 0 : this.#host.now() - this.#exceededSinceMs;
    return { total: this.#exceededMs + current, current };
  }

  /** An error line if a new value does not fit, even after other keys have left memory. */
  refusalOf(bytes: number): string | null {
    const { ledger } = this;
    for (const limit of limits) {
      const keysGiveWay = ledger.evicts || (limit !== 'maxmemory' && ledger.data.disk !== null);
      const headroom = keysGiveWay ? ledger.dataBytesMax(limit) : ledger.freeForKeys(limit);
      if (bytes > headroom)
        return outOfMemory(this.#causeAt(limit, ` for ${Math.ceil(bytes)} bytes`));
    }
    return null;
  }

  /** Slows down or disconnects clients that do not read, and returns what stays unread. */
  limitOutput(): Usage {
    return this.#order.limitOutput();
  }

  /** Call it after a change of the settings, and ten times a second. */
  refresh(): void {
    const { ledger } = this;
    ledger.measure();
    const estimate = ledger.data.heapBytes + ledger.otherHeapBytes;
    ledger.realHeapCapacity =
      this.#realHeap?.capacityFor(estimate + ledger.droppable.heapBytes) ?? Infinity;
    ledger.accounts.cursors.shrink();
    this.#order.limitOutput(true);
    this.#host.followPolicy(ledger.settings);
    if (!this.#isLeader && this.#host.now() - this.#heardMs > validMs.complaint) this.#adopt();
    this.#review();
    this.#report();
  }

  /** On the leader, relieves any pressure. Call it after each turn that has applied entries. */
  check(): void {
    if (!this.#isLeader) return;
    const own = (this.exceededLimit = this.ledger.exceeded(!this.#host.isFollowing()));
    if (own !== null) this.#exceededSinceMs ??= this.#host.now();
    else if (this.#exceededSinceMs !== null) {
      this.#exceededMs += this.#host.now() - this.#exceededSinceMs;
      this.#exceededSinceMs = null;
    }
    const fullDisk = this.#ownFullDisk ?? this.members.fullDisk;
    const pressure = this.#order.relieve(own, this.#pressure, fullDisk !== null);
    if (pressure === this.#pressure && fullDisk === this.fullDisk) return;
    this.#adopt(pressure, fullDisk);
    this.#report();
  }

  received(member: string, payload: Uint8Array): void {
    const { now, leader, otherVoters } = this.#host;
    const report = decodeReport(payload);
    const isVerdict = member === leader();
    const own: MemoryReport = isVerdict
      ? { ...report, pressure: 'none', capacity: null, fullDisk: null }
      : report;
    this.members.add(member, own, now());
    if (this.#isLeader) this.members.review(otherVoters(), now());
    else if (isVerdict) {
      this.#adopt(report.pressure, report.fullDisk, report.cause);
      this.#heardMs = now();
    }
  }

  /** The last leader's verdict no longer counts. Call it before a batch is sent to the new one. */
  leaderChanged(): void {
    this.#adopt();
    this.#exceededSinceMs = null;
    this.#sentMs = -Infinity;
    this.#review();
    if (!this.#isLeader) this.#report();
  }

  get #isLeader(): boolean {
    return this.#host.leader() === this.#host.node;
  }

  #review(): void {
    this.members.review(this.#host.otherVoters(), this.#host.now());
    if (this.#isLeader) this.check();
    else this.exceededLimit = this.ledger.exceeded(false);
  }

  #adopt(pressure: Pressure = 'none', fullDisk: string | null = null, cause = ''): void {
    this.#pressure = pressure;
    this.isFull = pressure === 'full';
    this.isOverloaded = pressure === 'backpressure';
    this.#shortage = cause;
    this.fullDisk = fullDisk;
    if (fullDisk !== null) this.refusal = outOfDisk(fullDisk);
    else this.refusal = pressure === 'full' ? outOfMemory(cause) : null;
  }

  /** Sends the leader's verdict or a member's own state, if it has changed or is due again. */
  #report(): void {
    const { ledger } = this;
    const isLeader = this.#isLeader;
    const isOver = this.exceededLimit !== null;
    const ownPressure = ledger.awaitsCheckpoint ? 'backpressure' : isOver ? 'full' : 'none';
    const pressure = isLeader ? this.#pressure : ownPressure;
    const fullDisk = isLeader ? this.fullDisk : this.#ownFullDisk;
    const cause = pressure === 'full' ? this.#cause() : '';
    if (isLeader) this.#adopt(pressure, fullDisk, cause);
    const isComplaint = pressure !== 'none' || fullDisk !== null;
    const { ceiling, commandBytes: freeBytes } = ledger;
    const isOnDisk = ledger.data.disk !== null;
    const headroom = { ceiling, freeBytes, isOnDisk };
    const ageMs = this.#host.now() - this.#sentMs;
    const isDue =
      pressure !== this.#sent.pressure ||
      fullDisk !== this.#sent.fullDisk ||
      (isComplaint && ageMs >= repeatMs.complaint) ||
      ageMs >= repeatMs.headroom ||
      !isNear(freeBytes, this.#sent.headroom?.freeBytes ?? 0);
    if (!isDue) return;
    // The leader must not evict keys for a member whose memory does not depend on them.
    const own = isOnDisk ? unlimitedCapacity : ledger.dataCapacity;
    const capacity = !isLeader && (isOver || fullDisk !== null) ? own : null;
    const report = { pressure, cause, fullDisk, capacity, headroom };
    if (!this.#host.send(encodeReport(report))) return;
    this.#sent = report;
    this.#sentMs = this.#host.now();
  }

  #cause(): string {
    if (this.exceededLimit !== null) return this.#causeAt(this.exceededLimit);
    const [other] = this.members.full;
    return other === undefined ? '' : other.cause || `Member ${other.member} is out of memory.`;
  }

  #causeAt(limit: MemoryLimit, purpose = ''): string {
    // For a single node with keys at its `maxmemory`, the line of Redis says it all.
    const isPlain = limit === 'maxmemory' && this.#host.otherVoters().length === 0;
    return isPlain && !this.ledger.hasManyTokens ? '' : this.#describe(limit, purpose);
  }

  #describe(limit: MemoryLimit, purpose = ''): string {
    return `Member ${this.#host.node} is out of ${limit}${purpose}: ${this.ledger.describe(limit)}.`;
  }
}
