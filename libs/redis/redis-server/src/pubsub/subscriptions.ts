import { mapEntryBytes, NameMap, setBytes, stringBytes } from '@kiwi/datatypes';

/** Memory of a name besides its text: its entry and its set of subscribers. */
const nameBytes = mapEntryBytes + setBytes(1);

/** Memory of one subscription, whose connection has its own copy of the name. */
function subscriberBytes(name: string): number {
  return stringBytes(name.length) + 2 * mapEntryBytes;
}

/** The most memory that a subscription to this name takes. */
export function subscriptionBytes(name: string): number {
  return nameBytes + subscriberBytes(name);
}

/** The subscribers of channels, patterns or shard channels. */
export class Subscriptions<S> {
  /** Estimated memory, including the part in the connections. */
  memoryBytes = 0;
  readonly #byName = new NameMap<Set<S>>();

  /** The number of names with subscribers. */
  get size(): number {
    return this.#byName.size;
  }

  add(name: string, subscriber: S): void {
    let subscribers = this.#byName.get(name);
    if (subscribers === undefined) {
      this.#byName.set(name, (subscribers = new Set()));
      this.memoryBytes += nameBytes;
    }
    if (!subscribers.has(subscriber)) this.memoryBytes += subscriberBytes(name);
    subscribers.add(subscriber);
  }

  remove(name: string, subscriber: S): void {
    const subscribers = this.#byName.get(name);
    if (subscribers?.delete(subscriber) !== true) return;
    this.memoryBytes -= subscriberBytes(name);
    if (subscribers.size > 0) return;
    this.#byName.delete(name);
    this.memoryBytes -= nameBytes;
  }

  /** The subscribers of a name, in the order of their subscriptions. */
  of(name: string): ReadonlySet<S> | undefined {
    return this.#byName.get(name);
  }

  names(): IterableIterator<string> {
    return this.#byName.keys();
  }

  [Symbol.iterator](): IterableIterator<[string, ReadonlySet<S>]> {
    return this.#byName.entries();
  }
}
