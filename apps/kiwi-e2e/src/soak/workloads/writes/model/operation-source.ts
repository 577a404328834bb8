import type { SeededRandom } from '@kiwi/kernel/testing';
import type { Operation } from './operation.ts';

/**
 * Number of keys of each kind per group: enough for interactions, and few enough to be read in
 * every round.
 */
const counts = {
  string: 24,
  counter: 6,
  log: 6,
  blob: 2,
  bits: 2,
  counted: 2,
  small: 8,
  large: 1,
  list: 6,
  queue: 1,
  stream: 4,
  river: 1,
  set: 6,
  crowd: 1,
  lottery: 2,
  ranking: 6,
  scores: 1,
  map: 2,
};
/** In the year 2096, so that nothing expires during a test. */
const firstDeadlineMs = 4_000_000_000_000;

/** The uses of keys. Each kind holds values of one type. */
export type KeyKind = keyof typeof counts;

export const keyKinds = Object.keys(counts) as readonly KeyKind[];

/** Draws keys of one group, and unique values. */
export class OperationSource {
  readonly #prefix: string;
  #serial = 0;

  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  key(dice: SeededRandom, kind: KeyKind): string {
    return `${this.#prefix}${kind}:${dice.integer(1, counts[kind])}`;
  }

  /** Up to `atMost` distinct keys of a kind. */
  keys(dice: SeededRandom, kind: KeyKind, atMost: number): string[] {
    return several(dice, atMost, () => this.key(dice, kind));
  }

  /** Two distinct keys of a kind that has more than one. */
  twoKeys(dice: SeededRandom, kind: KeyKind): [string, string] {
    const one = this.key(dice, kind);
    let other = this.key(dice, kind);
    while (other === one) other = this.key(dice, kind);
    return [one, other];
  }

  serial(): number {
    return this.#serial++;
  }

  /** A recent serial, which may have been used for a value of the same kind. */
  recentSerial(dice: SeededRandom): number {
    return Math.max(0, this.#serial - dice.integer(1, 500));
  }

  /** A unique text. */
  text(): string {
    return `${this.#prefix}${this.serial()}`;
  }

  texts(names: readonly string[]): Map<string, string> {
    return new Map(names.map((name) => [name, this.text()]));
  }

  /** A unique deadline. */
  deadlineMs(): number {
    return firstDeadlineMs + this.serial();
  }
}

/** A kind of operation. */
export interface Recipe {
  /** Its relative frequency. */
  readonly weight: number;
  readonly make: (own: OperationSource, dice: SeededRandom) => Operation;
}

/** One to `atMost` distinct items. */
export function several(
  dice: SeededRandom,
  atMost: number,
  draw: (dice: SeededRandom) => string,
): string[] {
  return [...new Set(Array.from({ length: dice.integer(1, atMost) }, () => draw(dice)))];
}
