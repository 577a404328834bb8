import { isVolatile } from '@kiwi/keyspace';
import type { Keyspace } from '@kiwi/keyspace';
import type { PressurePlan } from './pressure-plan.ts';

export interface WrittenKey {
  readonly db: number;
  readonly key: string;
  readonly bytes: number;
  readonly hasTtl: boolean;
}

/** Upper bounds of what Kiwi adds to a key and to a value, and of what clients and feeds keep. */
const keyBytes = 80;
const valueFactor = 9 / 8;
const reserveBytes = 300_000;
/** A longer string is on the heap. */
const inlineBytesMax = 16 * 1024;

/**
 * Says from the clients' writes alone whether memory can be short. It uses no estimate of Kiwi,
 * and counts neither unread output nor feeds, because both rank below keys. Keys are only added and
 * the room only shrinks, so a decision that was right once stays right, however late it shows.
 */
export class MemoryModel {
  /** The keys that were sent and not refused, whether they have been evicted or not. */
  readonly keys = new Set<WrittenKey>();
  roomBytes = Infinity;
  readonly #plan: PressurePlan;

  constructor(plan: PressurePlan) {
    this.#plan = plan;
  }

  get mayEvict(): boolean {
    return this.#plan.policy !== 'noeviction' && this.#mayFill(() => true);
  }

  /** Whether the keys that the policy protects may fill the room by themselves. */
  get mayRefuse(): boolean {
    const { policy } = this.#plan;
    return this.#mayFill(({ hasTtl }) => (isVolatile(policy) ? !hasTtl : policy === 'noeviction'));
  }

  /** The bare size of the values that a process still holds, as far as the limit counts them. */
  bytesIn({ databases }: Keyspace): number {
    const held = this.#counted.filter(({ db, key }) => databases[db]?.has(key));
    return held.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  #mayFill(isIncluded: (key: WrittenKey) => boolean): boolean {
    const sizes = this.#counted.filter(isIncluded).map(({ bytes }) => bytes);
    const total = sizes.reduce((sum, bytes) => sum + keyBytes + bytes * valueFactor, reserveBytes);
    return total > this.roomBytes;
  }

  get #counted(): WrittenKey[] {
    const bytesMin = this.#plan.limit === 'heap' ? inlineBytesMax : 0;
    return [...this.keys].filter(({ bytes }) => bytes > bytesMin);
  }
}
