import { ReplyEncoder } from '@kiwi/resp-protocol';
import type { SubscriptionKind } from './subscription-kind.ts';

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

/** The subscription through which an encoded message has come. */
export function subscriptionOf(encoded: string): { kind: SubscriptionKind; name: string } {
  const [head = '', prefix, length] =
    /^.\d\r\n\$\d\r\n([ps]?)message\r\n\$(\d+)\r\n/.exec(encoded) ?? [];
  const kind = prefix === 'p' ? 'pattern' : prefix === 's' ? 'shard' : 'channel';
  return { kind, name: encoded.slice(head.length, head.length + Number(length)) };
}
