import { NameSet } from '@kiwi/datatypes';
import type { ReadonlyNameSet } from '@kiwi/datatypes';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import type { PubSub } from '../pubsub/pubsub.ts';
import type { PubSubMessage } from '../pubsub/message.ts';
import type { Subscriptions } from '../pubsub/subscriptions.ts';
import type { Subscriber } from '../pubsub/pubsub.ts';
import { subscriptionBytes } from '../pubsub/subscriptions.ts';
import type { Session } from './session.ts';

/** The kinds of subscriptions, as named in messages to clients. */
export const subscriptionKinds = ['channel', 'pattern', 'shard'] as const;
export type SubscriptionKind = (typeof subscriptionKinds)[number];

/** The maximum number of channels and patterns per connection. */
const subscriptionsMax = 2 ** 20;

interface Kind {
  /** Subscriptions of this connection. */
  readonly names: NameSet;
  /** Subscriptions of all connections of the node. */
  readonly all: Subscriptions<Subscriber>;
  readonly subscribe: string;
  readonly unsubscribe: string;
}

/** The subscriptions of one connection, and the messages it receives. */
export class SessionSubscriptions implements Subscriber {
  /** Whether there are any. A field rather than a getter, because it is read for every command. */
  isActive = false;
  readonly session: Session;
  readonly #kinds: Readonly<Record<SubscriptionKind, Kind>>;

  constructor(session: Session, pubsub: PubSub) {
    this.session = session;
    const kind = (all: Subscriptions<Subscriber>, prefix: string): Kind => ({
      names: new NameSet(),
      all,
      subscribe: `${prefix}subscribe`,
      unsubscribe: `${prefix}unsubscribe`,
    });
    this.#kinds = {
      channel: kind(pubsub.channels, ''),
      pattern: kind(pubsub.patterns, 'p'),
      shard: kind(pubsub.shardChannels, 's'),
    };
  }

  count(kind: SubscriptionKind): number {
    return this.#kinds[kind].names.size;
  }

  namesOf(kind: SubscriptionKind): ReadonlyNameSet {
    return this.#kinds[kind].names;
  }

  /** The names of all subscriptions. */
  channelNames(): readonly { readonly name: string; readonly isPattern: boolean }[] {
    return subscriptionKinds.flatMap((kind) =>
      Array.from(this.#kinds[kind].names, (name) => ({ name, isPattern: kind === 'pattern' })),
    );
  }

  /** Subscribes to these names, with one reply for each. */
  subscribe(kind: SubscriptionKind, names: readonly string[]): void {
    const { names: own, subscribe } = this.#kinds[kind];
    const { reply } = this.session;
    for (const name of names) {
      const refusal = own.has(name) ? null : this.#refusalOfAnother(own, name);
      if (refusal !== null) {
        reply.error(refusal);
        continue;
      }
      this.add(kind, name);
      this.#tell(kind, subscribe, name);
    }
  }

  /**
   * Ends these subscriptions, or all of this kind if none is named. Writes one reply for each, but
   * at least one.
   */
  unsubscribe(kind: SubscriptionKind, names: readonly string[]): void {
    const { names: own, unsubscribe } = this.#kinds[kind];
    const ended = names.length === 0 ? [...own] : names;
    for (const name of ended) {
      this.remove(kind, name);
      this.#tell(kind, unsubscribe, name);
    }
    if (ended.length === 0) this.#tell(kind, unsubscribe, null);
  }

  /** Ends all subscriptions without a reply. */
  clear(): void {
    for (const kind of subscriptionKinds) {
      for (const name of [...this.#kinds[kind].names]) this.remove(kind, name);
    }
  }

  deliver(message: PubSubMessage): void {
    // Then a guest on another machine brings the messages of this shard.
    if (this.session.router?.network.isServing === false) return;
    this.session.push(message.encoded(this.session.reply.protocol));
  }

  /** Subscribes without a reply to the client. */
  add(kind: SubscriptionKind, name: string): void {
    const { names, all } = this.#kinds[kind];
    names.add(name);
    all.add(name, this);
    this.isActive = true;
  }

  /** Unsubscribes without a reply to the client. */
  remove(kind: SubscriptionKind, name: string): void {
    const { names, all } = this.#kinds[kind];
    if (!names.delete(name)) return;
    all.remove(name, this);
    const { channel, pattern, shard } = this.#kinds;
    this.isActive = channel.names.size + pattern.names.size + shard.names.size > 0;
  }

  #refusalOfAnother(own: ReadonlyNameSet, name: string): string | null {
    if (own.size >= subscriptionsMax) {
      return `ERR a connection may have ${subscriptionsMax} subscriptions at most`;
    }
    const { clientState } = this.session.context.memory;
    return clientState.refusalOf('subscriptions', subscriptionBytes(name));
  }

  #tell(kind: SubscriptionKind, event: string, name: string | null): void {
    const session = this.session;
    const { reply, replyMode } = session;
    if (replyMode !== 'off' && replyMode !== 'skipping') {
      this.#encode(reply, kind, event, name);
      return;
    }
    // As in Redis, this is not a reply, so CLIENT REPLY does not suppress it.
    const encoder = new ReplyEncoder();
    encoder.protocol = reply.protocol;
    this.#encode(encoder, kind, event, name);
    session.push([encoder.take()].flat().join(''));
  }

  #encode(encoder: ReplyEncoder, kind: SubscriptionKind, event: string, name: string | null): void {
    const { channel, pattern, shard } = this.#kinds;
    encoder.push(3);
    encoder.bulk(event);
    encoder.bulkOrNull(name);
    encoder.integer(kind === 'shard' ? shard.names.size : channel.names.size + pattern.names.size);
  }
}
