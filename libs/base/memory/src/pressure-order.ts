import type { Usage } from './account.ts';
import { FeedCapacity } from './feed-capacity.ts';
import type { Ledger } from './ledger.ts';
import { mebibyte } from './limits.ts';
import type { MemoryLimit } from './limits.ts';
import type { MemberReports } from './member-reports.ts';
import type { MemoryHost } from './memory-host.ts';
import type { Pressure } from './memory-report.ts';

/** Eviction is behind when the excess is more than this share of the data. */
const slackShare = 1 / 32;

export const noOutput: Usage = { bytes: 0, heapBytes: 0 };

/** Enforces the limit of unread output, and returns what stays unread. */
export type Disconnect = (limitBytes: number, isRoutine: boolean) => Usage;

/**
 * The order under pressure:
 *
 * 1. Backpressure slows writers down whenever the next steps are behind.
 * 2. Each member ends its largest search cursors, and disconnects the clients with the most unread
 *    output. The ledger counts both as free, so they never cause a later step.
 * 3. The log deletes expired data. Writes that would be refused wait for that at their nodes.
 * 4. The leader trims feeds.
 * 5. The leader evicts keys, if the policy allows it.
 * 6. Only then do all members refuse writes.
 */
export class PressureOrder {
  readonly #host: MemoryHost;
  readonly #ledger: Ledger;
  readonly #members: MemberReports;
  readonly #feeds: FeedCapacity;
  readonly #disconnect: Disconnect;
  #isEvicting = false;
  readonly #evicted = () => void (this.#isEvicting = false);

  constructor(host: MemoryHost, ledger: Ledger, members: MemberReports, disconnect: Disconnect) {
    this.#host = host;
    this.#ledger = ledger;
    this.#members = members;
    this.#disconnect = disconnect;
    this.#feeds = new FeedCapacity(host, ledger, members);
  }

  /** @param isRoutine whether only the time asks for it, and no growth or question */
  limitOutput(isRoutine = false): Usage {
    const { output } = this.#ledger.accounts;
    const unread = this.#disconnect(output.remainingBeside(noOutput), isRoutine);
    output.measure();
    return unread;
  }

  /** Takes the leader's steps, for its own exceeded limit and for the voters that are full. */
  relieve(own: MemoryLimit | null, present: Pressure, isDiskFull: boolean): Pressure {
    const pressure = this.#makeRoom(own, present, isDiskFull);
    const isPinned = this.#ledger.awaitsCheckpoint || this.#members.awaitsCheckpoint;
    return pressure === 'none' && isPinned ? 'backpressure' : pressure;
  }

  #makeRoom(own: MemoryLimit | null, present: Pressure, isDiskFull: boolean): Pressure {
    const ledger = this.#ledger;
    const isExceeded = own !== null || this.#members.full.length > 0;
    if (isExceeded && this.#host.hasExpiryBacklog()) {
      return this.#mayEvict(own) ? 'backpressure' : 'full';
    }
    this.#feeds.check();
    if (!isExceeded) return 'none';
    const heapExcess = Math.max(-ledger.free('heap'), this.#members.excess('heap'));
    const totalExcess = Math.max(-ledger.free('memory'), this.#members.excess('memory'));
    const settingExcess = this.#host.isFollowing() ? 0 : -ledger.free('maxmemory');
    const excess = Math.max(heapExcess, totalExcess, settingExcess);
    if (this.#feeds.makesUpFor(excess)) return 'backpressure';
    if (!this.#mayEvict(own)) return 'full';
    // An eviction needs space on disk, and frees some only with a later merge.
    if (excess === 0 || isDiskFull) return 'none';

    const onHeap = heapExcess > 0;
    const slack = Math.max(mebibyte, ledger.dataBytes(onHeap ? 'heap' : 'memory') * slackShare);
    const pace = excess > slack ? 'backpressure' : 'none';
    if (this.#isEvicting || this.#feeds.surplusBytes > 0)
      return present === 'none' ? pace : present;
    this.#isEvicting = true;
    // A heap that is always just above its limit would never let the small keys have their turn.
    const bytes = onHeap ? Math.max(heapExcess, Math.min(excess, slack)) : excess;
    const result = this.#host.evict(bytes, onHeap, this.#evicted);
    if (result === 'found') return pace;
    this.#isEvicting = false;
    // The next sample may find a key, but slow writers must not exhaust the heap meanwhile.
    const mayWait = result === 'searching' && present !== 'full' && bytes < 4 * slack;
    return mayWait ? 'backpressure' : 'full';
  }

  #mayEvict(own: MemoryLimit | null): boolean {
    if (!this.#ledger.evicts || this.#host.isFollowing()) return false;
    if (this.#ledger.dataBytesMax('maxmemory') < 0) return false;
    // Keys on disk take no memory.
    return own === null || own === 'maxmemory' || this.#ledger.data.disk === null;
  }
}
