import { isDeepStrictEqual } from 'node:util';
import type { PlainReply } from '@kiwi/resp-protocol/testing';

/** The content of a key of one type. Its fields hold plain data, which can be cloned. */
export abstract class Content {
  copy(): this {
    return Object.setPrototypeOf(
      structuredClone(this),
      Object.getPrototypeOf(this) as object,
    ) as this;
  }

  /** Whether the content `found` on a server matches this expected one. */
  equals(found: Content): boolean {
    return isDeepStrictEqual(this, found);
  }

  /** A short description for reports. */
  abstract describe(): string;
}

/** How to read a type from a server. */
export interface ContentReader {
  /** The type as reported by TYPE. */
  readonly type: string;
  /**
   * Commands whose replies together contain everything that is replicated about the value,
   * including orders.
   */
  readonly commands: (key: string) => readonly (readonly string[])[];
  readonly parse: (replies: readonly PlainReply[]) => Content;
}

/** Converts a RESP2 map, in which names and values alternate. */
export function pairsOf<Value = PlainReply>(reply: PlainReply | undefined): Map<string, Value> {
  const flat = reply as readonly unknown[];
  const map = new Map<string, Value>();
  for (let i = 0; i + 1 < flat.length; i += 2) map.set(String(flat[i]), flat[i + 1] as Value);
  return map;
}

/**
 * The deadline of a key in Unix ms. `null`: none. `some`: only the server knows it, because EXPIRE
 * is relative.
 */
type Deadline = number | null | 'some';

export interface StoredValue {
  readonly content: Content;
  deadline: Deadline;
}

/** The content of a part of the keyspace. */
export type KeyValues = Map<string, StoredValue>;

export function copyOf(state: KeyValues): KeyValues {
  const copy: KeyValues = new Map();
  for (const [key, { content, deadline }] of state) {
    copy.set(key, { content: content.copy(), deadline });
  }
  return copy;
}

/** The content of a key of this type. Writers never use a key for several types. */
export function contentAt<T extends Content>(
  state: KeyValues,
  key: string,
  type: new () => T,
): T | undefined {
  const content = state.get(key)?.content;
  return content instanceof type ? content : undefined;
}

/** As `contentAt`, but creates the content if needed. */
export function contentFor<T extends Content>(state: KeyValues, key: string, type: new () => T): T {
  const existing = contentAt(state, key, type);
  if (existing !== undefined) return existing;
  const content = new type();
  state.set(key, { content, deadline: null });
  return content;
}

/** Whether a value that was read matches the expected one. */
export function sameValue(expected: StoredValue, found: StoredValue): boolean {
  return sameDeadline(expected.deadline, found.deadline) && expected.content.equals(found.content);
}

/** A short description of a value for reports. */
export function describeValue(value: StoredValue | undefined): string {
  if (value === undefined) return 'nothing';
  const until = value.deadline === null ? '' : `, expires ${value.deadline}`;
  return `${value.content.describe()}${until}`;
}

function sameDeadline(expected: Deadline, found: Deadline): boolean {
  return expected === 'some' ? found !== null : expected === found;
}
