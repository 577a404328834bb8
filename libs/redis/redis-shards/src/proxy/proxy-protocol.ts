import { countedShareOf } from '@kiwi/redis-server';
import type { CountedShare, Extension, Session, TrackingOptions } from '@kiwi/redis-server';
import { encodeCommand } from '@kiwi/resp-protocol';
import type { Ownership } from '@kiwi/sharding';
import { describedUser } from '@kiwi/state-machine';
import type { Fence } from '@kiwi/state-machine';

/**
 * A client's commands for another shard run in a session there, its proxy. The stream between the
 * two carries RESP. These requests come in addition. They are no commands, so clients cannot send
 * them. Only `begin`, `confirm`, `info`, `introduce`, `share`, `fence`, `hold`, `putBack`,
 * `feedPage`, `extension` and `unlink` have a reply.
 */
export const proxyRequest = {
  /** `ProxyState` as JSON. */
  state: '@state',
  /** The kind of subscription, then names. */
  subscribe: '@subscribe',
  unsubscribe: '@unsubscribe',
  /** The fields of the `Ticket` for the next write, then `ForwardedCall.serialBefore`. */
  ticket: '@ticket',
  /** The epoch at which the next commands are routed. All earlier ones are answered. */
  epoch: '@epoch',
  /** The slots to which the next command is narrowed; see `narrowedRead`. */
  slots: '@slots',
  /** A holder and its command; see `MoveHolds`. Answers with a `HeldShard` as JSON. */
  hold: '@hold',
  /** A holder whose hold ends. It needs `HeldShard.canResume`. */
  resume: '@resume',
  /** As CLIENT CACHING, MULTI and UNWATCH, whatever the user may do. */
  caching: '@caching',
  begin: '@begin',
  unwatch: '@unwatch',
  /** An earlier proxy watched keys, so the next transaction must fail. */
  watchLost: '@watchLost',
  confirm: '@confirm',
  /** As INFO with these sections. It is a part of the client's INFO, so it counts as no command. */
  info: '@info',
  /** Answers in one line with the fields of the proxy's `Fence`, and `Receipts.serial`. */
  introduce: '@introduce',
  /** Makes it the proxy of a `SharedLane`. It answers like `introduce`. */
  share: '@share',
  /** The address and the name of the client that has sent the next commands, then `leftMark`. */
  from: '@from',
  /** The fields of a `Fence`. Answers when it is in the log. */
  fence: '@fence',
  /** The positions and the label of the client's `Publisher`. */
  publisher: '@publisher',
  /** A route and a position, for which to send `proxyNotice.reached`. */
  reach: '@reach',
  /** A name for the next blocking command. */
  pop: '@pop',
  /** The name of a pop whose reply was lost. Answers when its elements are back. */
  putBack: '@putBack',
  /** A call of `feedPage` as JSON, and then the client's command, for the check of its user. */
  feedPage: '@feedPage',
  /** Names of feeds, each with an id. One `proxyNotice.feedNews` follows when any has more. */
  feedNews: '@feedNews',
  /** A request for `ShardedExtension.answerProcess`. */
  extension: '@extension',
  /** As UNLINK in database 0, whatever the user may do. */
  unlink: '@unlink',
} as const;

/** It ends a `proxyRequest.from` once the client has left. A process of 1.4 ignores it. */
export const leftMark = 'left';

/** What the extension of a server with shards has in addition. */
export interface ShardedExtension extends Extension {
  /** Writes one reply to a request of `ShardReach.ask`: a bulk string or an error. */
  answerProcess(proxy: Session, request: string): void;
  /** Answers a question of the topic `extension`, which is for this very process. */
  answerDirectly(request: string): Promise<string>;
}

export interface HeldShard {
  readonly ownership: Ownership;
  /** Whether an earlier move has yet to end. */
  readonly isMoving: boolean;
  readonly canResume?: boolean;
}

/** What a proxy takes over from the client's connection. */
export interface ProxyState {
  readonly address: string;
  readonly name: string;
  /** The client's user, in the form of `describedUser`. */
  readonly user: string;
  /** See `Revocations`. A process of 1.4 sends none. */
  readonly stamp?: string;
  readonly db: number;
  readonly protocol: 2 | 3;
  readonly readOnly: boolean;
  readonly noTouch: boolean;
  readonly tracking: TrackingOptions | null;
  readonly countedShare: CountedShare;
  readonly clientId: number;
  readonly noEvict: boolean;
}

/**
 * What a proxy sends besides replies. A notice has the form of a bulk string, with `@` for `$`. Its
 * first character is its kind.
 */
export const proxyNotice = {
  /** The shard is served here. */
  accepted: 'w',
  /** Bytes for a subscriber or monitor. */
  message: 'm',
  /** Keys that have changed, or null for all, as JSON. */
  invalidation: 'i',
  /** The next call waits. Its request follows, in a form that means the same at any later time. */
  waiting: 'b',
  /** A message for a subscriber, in the form of `withStamp`. */
  stampedMessage: 's',
  /** The route and position of a message that the client has published. */
  published: 'p',
  /** A route, and the position up to which none of its messages follow any more. */
  reached: 'r',
  /** The id of a feed's newest record as JSON. It is null if the feed is gone. */
  feedNews: 'f',
} as const;

export function encodeNotice(kind: string, content = ''): string {
  return `@${content.length + 1}\r\n${kind}${content}\r\n`;
}

/** Stands in place of the reply to a call that has not run. No script can write such a reply. */
export const turnedBackReply = encodeNotice('t');

/** A short request as a byte string. */
export function encodeRequest(...args: readonly string[]): string {
  return encodeCommand(args).toString('latin1');
}

/**
 * The request that gives a proxy the state of its client's connection.
 * @param listens whether the proxy reports changed keys
 */
export function stateRequest(session: Session, listens: boolean): string {
  const { address, tracking } = session;
  const { name, db, readOnly, noTouch } = session.attributes;
  const state: ProxyState = {
    address,
    name,
    db,
    readOnly,
    noTouch,
    user: describedUser(session.access.user),
    stamp: session.stamp,
    protocol: session.reply.protocol,
    countedShare: countedShareOf(session),
    clientId: session.id,
    noEvict: !session.isEvictable,
    tracking: listens && tracking !== null ? tracking.options : null,
  };
  return encodeRequest(proxyRequest.state, JSON.stringify(state));
}

/** The same for the proxy of a lane. Clients can share one if this request is equal for them. */
export function sharedStateRequest({ attributes, access, reply, stamp }: Session): string {
  const state: ProxyState = {
    address: '',
    name: '',
    db: attributes.db,
    readOnly: attributes.readOnly,
    noTouch: attributes.noTouch,
    user: describedUser(access.user),
    stamp,
    protocol: reply.protocol,
    countedShare: 'all',
    clientId: 0,
    // Its replies never wait for a client, and its end would hit the innocent.
    noEvict: true,
    tracking: null,
  };
  return encodeRequest(proxyRequest.state, JSON.stringify(state));
}

/** Reads the reply to `proxyRequest.introduce`. */
export function parseIntroduction(line: string): { proxy: Fence; serial: number } {
  const [node = 0, incarnation = 0, proxy = 0, serial = 0] = line.slice(1).split(' ').map(Number);
  return { proxy: { node, incarnation, proxy }, serial };
}

/** The reply to `proxyRequest.confirm` in place of OK, while the proxy's shard owns no slots. */
export const withoutSlots = 'EMPTY';
