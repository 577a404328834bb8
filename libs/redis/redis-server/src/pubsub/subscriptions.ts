import { mapEntryBytes, NameMap, setBytes, stringBytes } from '@kiwi/datatypes';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import { loggedNameBytes } from '@kiwi/state-machine';
import type { SubscriptionKind } from '@kiwi/state-machine';

export { byKind, subscriptionKinds } from '@kiwi/state-machine';
export type { ByKind, SubscriptionKind } from '@kiwi/state-machine';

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
  /** The sum of `loggedNameBytes`. */
  loggedBytes = 0;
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
      this.loggedBytes += loggedNameBytes(name);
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
    this.loggedBytes -= loggedNameBytes(name);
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

/**
 * A message to subscribers. It is encoded once per protocol, however many connections receive it.
 */
export class PubSubMessage {
  readonly #items: readonly string[];
  readonly #encoded: (string | undefined)[] = [];

  /** @param items `message`, channel, payload; or `pmessage`, pattern, channel, payload */
  constructor(items: readonly string[]) {
    this.#items = items;
  }

  /** The bytes for a connection. */
  encoded(protocol: 2 | 3): string {
    let encoded = this.#encoded[protocol];
    if (encoded === undefined) {
      const encoder = new ReplyEncoder();
      encoder.protocol = protocol;
      encoder.push(this.#items.length);
      for (const item of this.#items) encoder.bulk(item);
      const bytes = encoder.take();
      this.#encoded[protocol] = encoded = typeof bytes === 'string' ? bytes : bytes.join('');
    }
    return encoded;
  }
}

/** The channel and the payload of an encoded message, which are its last two items. */
export function contentOfMessage(encoded: string): readonly string[] {
  const items: string[] = [];
  for (let at = encoded.indexOf('$'); at >= 0 && at < encoded.length;) {
    const start = encoded.indexOf('\n', at) + 1;
    const end = start + Number(encoded.slice(at + 1, start - 2));
    items.push(encoded.slice(start, end));
    at = end + 2;
  }
  return items.slice(-2);
}

/** The subscription through which an encoded message has come. */
export function subscriptionOf(encoded: string): { kind: SubscriptionKind; name: string } {
  const [head = '', prefix, length] =
    /^.\d\r\n\$\d\r\n([ps]?)message\r\n\$(\d+)\r\n/.exec(encoded) ?? [];
  const kind = prefix === 'p' ? 'pattern' : prefix === 's' ? 'shard' : 'channel';
  return { kind, name: encoded.slice(head.length, head.length + Number(length)) };
}
