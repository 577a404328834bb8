import type { Fence } from '@kiwi/state-machine';

/**
 * The places that may still hold a write of one client to one shard, although the client no longer
 * waits for it there. Each must be fenced before the client's next command runs anywhere else.
 */
export class LostWrites {
  /** Names the present guest. Null before its introduction. */
  guest: Fence | null = null;
  readonly #unfenced: Fence[] = [];
  #isGuestHolding = false;

  /** The fence that must get into the log next. */
  get nextFence(): Fence | undefined {
    return this.#unfenced[0];
  }

  /** Whether the present guest holds one. It keeps later commands behind it by itself. */
  get isGuestHolding(): boolean {
    return this.#isGuestHolding;
  }

  /** Whether any of them is not on this node. */
  isOutside(node: number): boolean {
    if (this.#isGuestHolding && this.guest?.node !== node) return true;
    return this.#unfenced.length > 0 && this.#unfenced.some((fence) => fence.node !== node);
  }

  add(fence: Fence): void {
    const { node, incarnation, guest } = fence;
    const isSame = (one: Fence) =>
      one.node === node && one.incarnation === incarnation && one.guest === guest;
    if (!this.#unfenced.some(isSame)) this.#unfenced.push(fence);
  }

  fenced(): void {
    this.#unfenced.shift();
  }

  /** The outcome of a write that the present guest has received is unknown. */
  leftWithGuest(): void {
    this.#isGuestHolding = this.guest !== null;
  }

  guestDropped(): void {
    if (this.#isGuestHolding && this.guest !== null) this.add(this.guest);
    this.#isGuestHolding = false;
    this.guest = null;
  }
}
