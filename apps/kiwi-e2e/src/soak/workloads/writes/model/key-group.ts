import { copyOf, describeValue, sameValue } from './stored-value.ts';
import type { KeyValues } from './stored-value.ts';
import type { Operation } from './operation.ts';

interface Step {
  readonly operation: Operation;
  /** Undefined when the outcome is unknown. */
  readonly reply: string | undefined;
}

/**
 * A group of keys written by one connection at a time, with their expected values. Operations with
 * an unknown outcome are kept in order. A node forwards the commands of a connection in order and
 * without gaps. So of the operations with an unknown outcome, the first ones took effect, up to
 * some point and across all keys of the group, and the rest did not. Once an outcome is unknown,
 * the group is not written until it has been read back (`settle`), because a command of a dead node
 * may still be in flight.
 */
export class KeyGroup {
  /** The prefix of all keys in the group. */
  readonly prefix: string;
  readonly database: number;
  acknowledged = 0;
  unknown = 0;
  #state: KeyValues = new Map();
  #tail: Step[] = [];

  constructor(prefix: string, database: number) {
    this.prefix = prefix;
    this.database = database;
  }

  /** False while an outcome is unknown. Then the group must not be written. */
  get certain(): boolean {
    return this.#tail.length === 0;
  }

  /** The keys that exist as far as known. */
  get keys(): Iterable<string> {
    return this.#state.keys();
  }

  /**
   * Records the reply to an operation. Returns an error if the reply is wrong, otherwise null. It
   * cannot be checked while outcomes are unknown.
   */
  acknowledge(operation: Operation, reply: string): string | null {
    this.acknowledged++;
    if (!this.certain) {
      this.#tail.push({ operation, reply });
      return null;
    }
    const expected = operation.apply(this.#state, reply);
    if (expected === reply) return null;
    const command = operation.commands
      .map((args) => args.join(' '))
      .join(' ')
      .slice(0, 100);
    return `${command} was answered ${reply.slice(0, 100)} instead of ${expected}`;
  }

  /** Records that the outcome of an operation is unknown. */
  lose(operation: Operation): void {
    this.unknown++;
    this.#tail.push({ operation, reply: undefined });
  }

  /**
   * Compares the model with values that were read when no operation was in flight, and adopts them.
   * Returns the differences. There are none if the values match one of the possible outcomes.
   */
  settle(found: KeyValues): string[] {
    const unknown = this.#tail.filter(({ reply }) => reply === undefined).length;
    let closest: string[] | null = null;
    for (let effective = unknown; effective >= 0; effective--) {
      const candidate = this.#outcome(effective);
      const differences = compare(candidate, found);
      if (differences.length === 0) {
        // Adopt the actual state, which contains details that only the server knows.
        this.#state = copyOf(found);
        this.#tail = [];
        return [];
      }
      if (closest === null || differences.length < closest.length) closest = differences;
    }
    this.#state = copyOf(found);
    this.#tail = [];
    const note = unknown === 0 ? '' : ` (${unknown} operations with unknown outcome)`;
    return (closest ?? []).map((difference) => difference + note);
  }

  /** The state if the first `effective` operations with an unknown outcome took effect. */
  #outcome(effective: number): KeyValues {
    if (this.certain) return this.#state;
    const state = copyOf(this.#state);
    let left = effective;
    for (const { operation, reply } of this.#tail) {
      if (reply !== undefined || left-- > 0) operation.apply(state, reply);
    }
    return state;
  }
}

function compare(expected: KeyValues, found: KeyValues): string[] {
  const differences: string[] = [];
  for (const [key, value] of expected) {
    const other = found.get(key);
    if (other !== undefined && sameValue(value, other)) continue;
    differences.push(`${key} holds ${describeValue(other)} instead of ${describeValue(value)}`);
  }
  for (const [key, value] of found) {
    if (!expected.has(key)) differences.push(`${key} holds ${describeValue(value)}, not nothing`);
  }
  return differences;
}
