import type { Fence } from '@kiwi/state-machine';

/**
 * The places that may still hold a write of one client to one shard, although the client no longer
 * waits for it there. Each must be fenced before the client's next command runs anywhere else.
 */
export class LostWrites {
  /** Names the present proxy. Null before its introduction. */
  proxy: Fence | null = null;
  readonly #unfenced: Fence[] = [];
  #isProxyHolding = false;

  /** The fence that must get into the log next. */
  get nextFence(): Fence | undefined {
    return this.#unfenced[0];
  }

  /** Whether the present proxy holds one. It keeps later commands behind it by itself. */
  get isProxyHolding(): boolean {
    return this.#isProxyHolding;
  }

  get isEmpty(): boolean {
    return this.#unfenced.length === 0 && !this.#isProxyHolding;
  }

  /** All places but the present proxy. */
  get unfenced(): readonly Fence[] {
    return this.#unfenced;
  }

  /** Whether any of them is not on this node. */
  isOutside(node: number): boolean {
    if (this.#isProxyHolding && this.proxy?.node !== node) return true;
    return this.#unfenced.length > 0 && this.#unfenced.some((fence) => fence.node !== node);
  }

  add(fence: Fence): void {
    const { node, incarnation, proxy } = fence;
    const isSame = (one: Fence) =>
      one.node === node && one.incarnation === incarnation && one.proxy === proxy;
    if (!this.#unfenced.some(isSame)) this.#unfenced.push(fence);
  }

  fenced(): void {
    this.#unfenced.shift();
  }

  /** The outcome of a write that the present proxy has received is unknown. */
  leftWithProxy(): void {
    this.#isProxyHolding = this.proxy !== null;
  }

  proxyDropped(): void {
    if (this.#isProxyHolding && this.proxy !== null) this.add(this.proxy);
    this.#isProxyHolding = false;
    this.proxy = null;
  }
}
