import { globMatch } from '@kiwi/commands';
import type { Logger } from '@kiwi/kernel';
import { PubSubMessage } from './message.ts';
import { decodePublished, encodePublished } from './published-codec.ts';
import type { Published } from './published-codec.ts';
import type { PubSubPeers } from './pubsub-peers.ts';
import { Subscriptions } from './subscriptions.ts';

/**
 * The maximum size of the messages that wait for the end of the turn. Above it they are sent at
 * once.
 */
const broadcastBytesMax = 1024 * 1024;

/** A connection that receives messages. */
export interface Subscriber {
  deliver(message: PubSubMessage): void;
}

/**
 * The channels of this node (Redis documentation, "Pub/Sub"). Publishing is not logged. A message
 * reaches the subscribers of this node at once. The other nodes receive it for theirs at most once,
 * in the order in which this node published.
 */
export class PubSub {
  readonly channels = new Subscriptions<Subscriber>();
  readonly patterns = new Subscriptions<Subscriber>();
  readonly shardChannels = new Subscriptions<Subscriber>();
  #peers: PubSubPeers;
  readonly #atEndOfTurn: (task: () => void) => void;
  #unsent: Published[] = [];
  #unsentBytes = 0;

  constructor(peers: PubSubPeers, atEndOfTurn: (task: () => void) => void, logger: Logger) {
    this.#peers = peers;
    this.#atEndOfTurn = atEndOfTurn;
    this.connect(peers, logger);
  }

  /** Exchanges messages with these nodes from now on. */
  connect(peers: PubSubPeers, logger: Logger): void {
    this.#peers = peers;
    peers.onMessage((payload) => {
      try {
        for (const published of decodePublished(payload)) this.deliver(published);
      } catch (error) {
        logger.error('pubsub.message_refused', { error });
      }
    });
  }

  /**
   * PUBLISH, or SPUBLISH for a shard channel. Returns the number of receiving connections on this
   * node.
   */
  publish(channel: string, message: string, isSharded = false): number {
    const published = { isSharded, channel, message };
    const receivers = this.deliver(published);
    if (this.#unsent.length === 0) this.#atEndOfTurn(() => this.#broadcast());
    this.#unsent.push(published);
    this.#unsentBytes += channel.length + message.length;
    if (this.#unsentBytes > broadcastBytesMax) this.#broadcast();
    return receivers;
  }

  #broadcast(): void {
    if (this.#unsent.length === 0) return;
    this.#peers.broadcast(encodePublished(this.#unsent));
    this.#unsent = [];
    this.#unsentBytes = 0;
  }

  /** The connections that would receive a message now, from the channel or through a pattern. */
  subscribersOf(channel: string): ReadonlySet<Subscriber> {
    const found = new Set(this.channels.of(channel));
    for (const [pattern, matching] of this.patterns) {
      if (globMatch(pattern, channel)) for (const subscriber of matching) found.add(subscriber);
    }
    return found;
  }

  /**
   * Delivers a message to the subscribers of this node only. Returns the number of receiving
   * connections.
   * @param among leaves out all other subscribers
   */
  deliver(
    { isSharded, channel, message }: Published,
    among: ReadonlySet<Subscriber> | null = null,
  ): number {
    const kind = isSharded ? 'smessage' : 'message';
    const subscribers = (isSharded ? this.shardChannels : this.channels).of(channel);
    if (subscribers === undefined && (isSharded || this.patterns.size === 0)) return 0;
    let receivers = deliverTo(subscribers, new PubSubMessage([kind, channel, message]), among);
    if (isSharded) return receivers;
    for (const [pattern, matching] of this.patterns) {
      if (!globMatch(pattern, channel)) continue;
      const matched = new PubSubMessage(['pmessage', pattern, channel, message]);
      receivers += deliverTo(matching, matched, among);
    }
    return receivers;
  }
}

function deliverTo(
  subscribers: ReadonlySet<Subscriber> | undefined,
  message: PubSubMessage,
  among: ReadonlySet<Subscriber> | null,
): number {
  if (subscribers === undefined) return 0;
  let receivers = 0;
  for (const subscriber of subscribers) {
    if (among !== null && !among.has(subscriber)) continue;
    subscriber.deliver(message);
    receivers++;
  }
  return receivers;
}
