import { seesAllKeys, seesMessage } from '@kiwi/access-control';
import type { User } from '@kiwi/access-control';
import { NameMap, NameSet } from '@kiwi/datatypes';
import type { ReadonlyNameSet } from '@kiwi/datatypes';
import type { ReplyEncoder } from '@kiwi/resp-protocol';
import { loggedNameBytes, subscriberLimits } from '@kiwi/state-machine';
import { encodedReply } from '../encoded-reply.ts';
import { Inbox } from '../pubsub/order/inbox.ts';
import type { Stamp } from '../pubsub/order/stamp.ts';
import type { PubSub, Subscriber } from '../pubsub/pubsub.ts';
import {
  contentOfMessage,
  subscriptionBytes,
  subscriptionKinds,
  subscriptionOf,
} from '../pubsub/subscriptions.ts';
import type {
  ByKind,
  PubSubMessage,
  SubscriptionKind,
  Subscriptions,
} from '../pubsub/subscriptions.ts';
import type { FormerLogin } from './former-logins.ts';
import type { Services } from './server-context.ts';
import type { SessionOutput } from './session-output.ts';
import type { SessionReply } from './session-reply.ts';

interface SubscribingClient {
  readonly context: Services<'pubsub' | 'memory' | 'statistics' | 'clock'> & {
    readonly shards: {
      readonly isServing: boolean;
      readonly users: { readonly subscribedBytes: number };
    } | null;
  };
  readonly closed: boolean;
  readonly access: { readonly user: User };
  readonly reply: SessionReply;
  readonly output: Pick<SessionOutput, 'hold' | 'release'>;
  readonly destination: { askToReach(route: string, position: number): boolean };
  push(encoded: string): void;
  abort(): void;
}

/** The maximum number of channels and patterns per connection. */
const subscriptionsMax = 2 ** 20;
/** Within these, a connection may use the reserve, so that a greedy one does not lock it out. */
const modest = { names: 100, nameLength: 256 };

interface Kind {
  /** Subscriptions of this connection. */
  readonly names: NameSet;
  /** The rounds of those that may not have started yet; see `SubscriptionStarts`. */
  starting: NameMap<number> | null;
  /** Who has made those that are older than the connection's present user. */
  logins: NameMap<FormerLogin> | null;
  /** Subscriptions of all connections of the node. */
  readonly all: Subscriptions<Subscriber>;
  readonly subscribe: string;
  readonly unsubscribe: string;
}

interface ChannelName {
  readonly name: string;
  readonly isPattern: boolean;
  /** It is null if the connection's present user has subscribed. */
  readonly login: FormerLogin | null;
}

function emptyKinds({ subscriptions }: PubSub): ByKind<Kind> {
  const kind = (all: Subscriptions<Subscriber>, prefix: string): Kind => ({
    names: new NameSet(),
    starting: null,
    logins: null,
    all,
    subscribe: `${prefix}subscribe`,
    unsubscribe: `${prefix}unsubscribe`,
  });
  return {
    channel: kind(subscriptions.channel, ''),
    pattern: kind(subscriptions.pattern, 'p'),
    shard: kind(subscriptions.shard, 's'),
  };
}

/** The subscriptions of one connection, and the messages it receives. */
export class SessionSubscriptions implements Subscriber {
  /** Whether there are any. A field rather than a getter, because it is read for every command. */
  isActive = false;
  /** Whether the client counts on new subscriptions before this session has confirmed them. */
  isConfirmedElsewhere = false;
  readonly session: SubscribingClient;
  readonly #pubsub: PubSub;
  /** Most connections never subscribe, so it is null before its first use. */
  #byKind: ByKind<Kind> | null = null;
  /** It is null before the first message. */
  #inbox: Inbox | null = null;
  /** The `Census.round` for which the output is held back, or 0. */
  #heldRound = 0;
  /** The round of `SubscriptionStarts` that its newest subscription has. */
  #startRound = 0;
  #hasMissed = false;

  constructor(session: SubscribingClient, pubsub: PubSub) {
    this.session = session;
    this.#pubsub = pubsub;
  }

  /**
   * Whether only subscription commands are allowed. In RESP2, clients could not distinguish
   * messages from replies.
   */
  get isExclusive(): boolean {
    return this.isActive && this.session.reply.protocol === 2;
  }

  count(kind: SubscriptionKind): number {
    return this.#kinds()[kind].names.size;
  }

  namesOf(kind: SubscriptionKind): ReadonlyNameSet {
    return this.#kinds()[kind].names;
  }

  /** The names of all subscriptions. */
  channelNames(): readonly ChannelName[] {
    return subscriptionKinds.flatMap((kind) => {
      const { names, logins } = this.#kinds()[kind];
      const isPattern = kind === 'pattern';
      return Array.from(names, (name) => ({ name, isPattern, login: logins?.get(name) ?? null }));
    });
  }

  /** The connection changes its user. This login has made the subscriptions that have none yet. */
  assignTo(login: FormerLogin): void {
    for (const kind of Object.values(this.#kinds())) {
      const logins = (kind.logins ??= new NameMap());
      if (logins.size === kind.names.size) continue;
      for (const name of kind.names) if (!logins.has(name)) logins.set(name, login);
    }
  }

  /** Subscribes to these names, with one reply for each. */
  subscribe(kind: SubscriptionKind, names: readonly string[]): void {
    const { names: own, subscribe } = this.#kinds()[kind];
    const { reply } = this.session;
    for (const name of names) {
      const refusal = own.has(name) ? null : this.#refusalOfAnother(kind, name);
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
    const { names: own, unsubscribe } = this.#kinds()[kind];
    const ended = names.length === 0 ? [...own] : names;
    for (const name of ended) {
      this.remove(kind, name);
      this.#tell(kind, unsubscribe, name);
    }
    if (ended.length === 0) this.#tell(kind, unsubscribe, null);
  }

  /** Ends all subscriptions without a reply. */
  clear(): void {
    if (this.#byKind === null) return;
    for (const kind of subscriptionKinds) {
      for (const name of [...this.#kinds()[kind].names]) this.remove(kind, name);
    }
  }

  deliver(message: PubSubMessage, stamp: Stamp | null): void {
    const { reply, context } = this.session;
    // Otherwise the messages of this shard come from a member on another machine.
    if (context.shards?.isServing !== false) this.receive(message.encoded(reply.protocol), stamp);
  }

  takesOld(kind: SubscriptionKind, name: string): boolean {
    const { starts } = this.#pubsub;
    const round = this.#kinds()[kind].starting?.get(name) ?? 0;
    if (starts.hasStarted(round)) return true;
    if (starts.isConfirmed(round) || this.isConfirmedElsewhere) this.missed();
    return false;
  }

  /** Takes a message from the member in this process, or from another process. */
  receive(encoded: string, stamp: Stamp | null): void {
    if (stamp === null) this.#release(encoded, false);
    else (this.#inbox ??= this.#createInbox()).receive(stamp, encoded);
  }

  /** See `Inbox.reached`. */
  readonly reached = (route: string, position: number): void =>
    this.#inbox?.reached(route, position);

  /** As in Redis, only a lost connection tells a subscriber that it has to reload its state. */
  missed(): void {
    if (!this.isActive) return void (this.#inbox = null);
    if (this.#hasMissed) return;
    this.#hasMissed = true;
    const { session } = this;
    if (session.closed) return;
    session.context.statistics.subscribersDisconnected++;
    // It may be in the middle of a delivery or of `apply`.
    session.context.clock.atEndOfTurn(() => session.abort());
  }

  /** Subscribes without a reply to the client. */
  add(kind: SubscriptionKind, name: string): void {
    const { names, all } = this.#kinds()[kind];
    if (!names.has(name)) this.#start(kind, name);
    names.add(name);
    all.add(name, this);
    this.isActive = true;
    this.#announce(kind, name);
  }

  /** Unsubscribes without a reply to the client. */
  remove(kind: SubscriptionKind, name: string): void {
    const { names, starting, logins, all } = this.#kinds()[kind];
    if (!names.delete(name)) return;
    starting?.delete(name);
    logins?.delete(name);
    all.remove(name, this);
    const { channel, pattern, shard } = this.#kinds();
    this.isActive = channel.names.size + pattern.names.size + shard.names.size > 0;
    this.#announce(kind, name);
  }

  #start(kind: SubscriptionKind, name: string): void {
    const round = this.#pubsub.starts.add();
    if (round === 0) return;
    this.#startRound = round;
    (this.#kinds()[kind].starting ??= new NameMap()).set(name, round);
  }

  /**
   * Holds back the confirmation until the other members count the change, and the subscription has
   * started. Commands go on.
   */
  #announce(kind: SubscriptionKind, name: string): void {
    const { census, starts } = this.#pubsub;
    census.changed(kind, name);
    const { round } = census;
    const mustWait = census.delaysConfirmation || !starts.isConfirmed(this.#startRound);
    if (!mustWait || this.session.closed || this.#heldRound === round) return;
    this.#heldRound = round;
    this.session.output.hold();
    census.whenKnown(() => {
      if (this.#heldRound === round) this.#heldRound = 0;
      starts.whenConfirmed(this.#startRound, () => this.#confirm());
    });
  }

  #confirm(): void {
    if (this.#pubsub.starts.hasStarted(this.#startRound)) {
      for (const kind of subscriptionKinds) this.#kinds()[kind].starting = null;
    }
    this.session.output.release();
  }

  #kinds(): ByKind<Kind> {
    return (this.#byKind ??= emptyKinds(this.#pubsub));
  }

  #createInbox(): Inbox {
    const { session } = this;
    return new Inbox({
      release: (encoded, hasWaited) => this.#release(encoded, hasWaited),
      ask: (route, position) => session.destination.askToReach(route, position),
      missed: () => this.missed(),
    });
  }

  /** The client may have unsubscribed or changed its protocol since the message was encoded. */
  #release(encoded: string, hasWaited: boolean): void {
    if (!this.isActive || this.#hasMissed) return;
    if (hasWaited) {
      const { kind, name } = subscriptionOf(encoded);
      if (!this.#kinds()[kind].names.has(name)) return;
    }
    const { user } = this.session.access;
    if (!seesAllKeys(user) && encoded.includes('\n__')) {
      const [channel = '', message] = contentOfMessage(encoded);
      if (!seesMessage(user, channel, message)) return;
    }
    const type = this.session.reply.protocol === 3 ? '>' : '*';
    this.session.push(encoded[0] === type ? encoded : type + encoded.slice(1));
  }

  #refusalOfAnother(kind: SubscriptionKind, name: string): string | null {
    if (this.count(kind) >= subscriptionsMax) {
      return `ERR a connection may have ${subscriptionsMax} subscriptions at most`;
    }
    const { accounts } = this.session.context.memory;
    return (
      this.#refusalOfName(kind, name) ?? accounts.subscriptions.refusalOf(subscriptionBytes(name))
    );
  }

  /** Scripts count subscribers by the log, so every name must fit in there. */
  #refusalOfName(kind: SubscriptionKind, name: string): string | null {
    const { nameLength, admittedBytes, reserveBytes } = subscriberLimits;
    if (name.length > nameLength)
      return `ERR A channel or pattern may have up to ${nameLength} bytes`;
    const { census } = this.#pubsub;
    const { shards } = this.session.context;
    const usedBytes = Math.max(
      census.loggedBytes,
      shards?.isServing === false ? shards.users.subscribedBytes : 0,
    );
    const isModest = this.count(kind) < modest.names && name.length <= modest.nameLength;
    const fits = usedBytes + loggedNameBytes(name) <= admittedBytes + (isModest ? reserveBytes : 0);
    if (fits || census.forScripts.count(kind, name) > 0) return null;
    return `OOM no memory is left for more subscriptions. Their names may take ${admittedBytes} bytes in the cluster.`;
  }

  #tell(kind: SubscriptionKind, event: string, name: string | null): void {
    const session = this.session;
    const { reply } = session;
    if (!reply.isDropped) {
      this.#encode(reply, kind, event, name);
      return;
    }
    // As in Redis, this is not a reply, so CLIENT REPLY does not suppress it.
    session.push(
      encodedReply(reply.protocol, (encoder) => this.#encode(encoder, kind, event, name)),
    );
  }

  #encode(encoder: ReplyEncoder, kind: SubscriptionKind, event: string, name: string | null): void {
    const { channel, pattern, shard } = this.#kinds();
    encoder.push(3);
    encoder.bulk(event);
    encoder.bulkOrNull(name);
    encoder.integer(kind === 'shard' ? shard.names.size : channel.names.size + pattern.names.size);
  }
}
