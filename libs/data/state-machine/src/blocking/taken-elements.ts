import type { Home } from './presence.ts';
import type { Incarnation } from '../sessions/watches.ts';

/** What one blocking pop has removed. */
export interface Taken extends Required<Home> {
  /** The name of the pop. It is empty if the state does not keep the elements. */
  readonly name: string;
  /** Grows with each pop whose elements are kept. */
  readonly serial: number;
  readonly db: number;
  /** The command that returns the elements. */
  readonly putBack: readonly string[];
}

/** The taken elements in a checkpoint. */
export interface StoredTaken {
  readonly serial: number;
  readonly pops: readonly Taken[];
}

/** Beyond this size, the oldest are forgotten. Only a crash leaves any for more than a moment. */
const takenBytesMax = 32 * 1024 * 1024;
const bytesPerPop = 200;
const bytesPerArgument = 32;
/** What a pop takes beyond these figures, which old logs depend on. */
const furtherBytes = 160;

/**
 * The elements that blocking pops have removed, until their clients have the replies. It is part of
 * the replicated state. So the elements can return although the reply was lost: to a node that
 * catches up by a snapshot, or on its way to a process that forwards.
 */
export class TakenElements {
  readonly #pops = new Map<string, Taken>();
  #serial = 0;
  #bytes = 0;

  get size(): number {
    return this.#pops.size;
  }

  /** The estimated memory on this node. */
  get heapBytes(): number {
    return this.#bytes + this.size * furtherBytes;
  }

  /** @param name empty for a pop whose reply cannot get lost while its node lives */
  add(home: Home, name: string, db: number, putBack: readonly string[]): Taken {
    const { node, incarnation, forwarder = 0 } = home;
    const bytes = name === '' ? Infinity : bytesOf(putBack);
    if (bytes > takenBytesMax)
      return { node, incarnation, forwarder, name: '', serial: 0, db, putBack };
    const taken = { node, incarnation, forwarder, name, serial: ++this.#serial, db, putBack };
    this.remove(name);
    this.#pops.set(name, taken);
    this.#bytes += bytes;
    if (this.#bytes > takenBytesMax) this.#forgetOldest();
    return taken;
  }

  remove(name: string): Taken | undefined {
    const taken = this.#pops.get(name);
    if (taken === undefined) return undefined;
    this.#pops.delete(name);
    this.#bytes -= bytesOf(taken.putBack);
    return taken;
  }

  /**
   * Nobody knows whether the earlier incarnations of a node have replied. But a forwarder knows.
   */
  incarnationBegan({ node, incarnation }: Incarnation): void {
    for (const taken of this.#pops.values()) {
      const isEarlier = taken.node === node && taken.incarnation < incarnation;
      if (isEarlier && taken.forwarder === 0) this.remove(taken.name);
    }
  }

  /** Part of a checkpoint. Null while no pop was ever kept. */
  stored(): StoredTaken | null {
    return this.#serial === 0 ? null : { serial: this.#serial, pops: [...this.#pops.values()] };
  }

  replaceWith(stored: StoredTaken | null): void {
    const pops = stored?.pops ?? [];
    this.#pops.clear();
    for (const taken of pops) this.#pops.set(taken.name, taken);
    this.#serial = stored?.serial ?? 0;
    this.#bytes = pops.reduce((sum, { putBack }) => sum + bytesOf(putBack), 0);
  }

  #forgetOldest(): void {
    for (const name of this.#pops.keys()) {
      if (this.#bytes <= takenBytesMax) return;
      this.remove(name);
    }
  }
}

function bytesOf(args: readonly string[]): number {
  let bytes = bytesPerPop;
  for (const arg of args) bytes += bytesPerArgument + arg.length;
  return bytes;
}
