import type { Session } from '@kiwi/redis-server';
import { textOf, typeOf } from '@kiwi/resp-protocol';
import { allShards } from '@kiwi/sharding';
import { ForwardedCall } from './forwarding/forwarded-call.ts';
import type { SessionChannels } from './forwarding/session-channels.ts';
import { encodeRequest, proxyRequest, withoutSlots } from './proxy/proxy-protocol.ts';

interface Client {
  readonly session: Session;
  readonly channels: SessionChannels;
}

/** Other processes may publish in a shard for a moment after it has ceased to be in use. */
const stragglersMs = 2_000;

/** A proxy in a new shard that has not confirmed yet. */
interface Attachment extends Client {
  readonly shard: number;
  call: ForwardedCall | null;
}

/**
 * Keeps a proxy of each subscriber and broadcast tracker of this process in every shard in
 * use, while their number changes. A new shard gets no slots until they have confirmed, unless this
 * process does not answer. Then its subscribers are disconnected, and no cache stays stale: it is
 * invalidated when the table is known, and again when the proxy is there. An emptied shard is
 * retired only when its subscribers have left it.
 */
export class Listeners {
  readonly #pending = new Set<Attachment>();
  readonly #leaving = new Set<object>();
  #count: number | null = null;

  /** Whether all listeners hear exactly the shards in use, as of the last {@link tick}. */
  get areAttached(): boolean {
    return this.#pending.size === 0 && this.#leaving.size === 0;
  }

  /** Takes the number of shards in use, whether or not that has changed. */
  follow(count: number, clients: () => readonly Client[]): void {
    const former = this.#count ?? count;
    this.#count = count;
    if (count === former) return;
    const changed = allShards(Math.max(former, count)).slice(Math.min(former, count));
    for (const { session, channels } of clients()) {
      // A waiting reader of a feed must ask the new parts too.
      channels.onFeedNews?.(null);
      if (!channels.isListening) continue;
      for (const shard of changed) {
        if (shard >= count) this.#leave({ session, channels }, shard);
        else {
          // The proxy in a shard that was not in use may lack subscriptions.
          channels.attaching.add(shard);
          channels.to(shard).replaceProxy();
          this.#pending.add({ session, channels, shard, call: null });
        }
      }
      if (count > former) invalidate({ session, channels });
    }
    this.tick();
  }

  /** Notes the confirmations, and asks again where a question has failed. */
  tick(): void {
    for (const attachment of this.#pending) {
      const { session, channels, shard, call } = attachment;
      const reply = call?.reply ?? null;
      const isConfirmed = reply !== null && typeOf(reply) === '+';
      if (isConfirmed || session.closed || !channels.isListening || !channels.needsProxy(shard)) {
        this.#pending.delete(attachment);
        channels.attaching.delete(shard);
        invalidate(attachment);
      } else if (call === null || reply !== null || channels.to(shard).awaited === undefined) {
        attachment.call = confirmation((line) => {
          if (typeOf(line) !== '+') return;
          channels.attaching.delete(shard);
          if (line !== empty) session.subscriptions.missed();
        });
        channels.send(shard, attachment.call);
      }
    }
  }

  /** A member that still has slots lags, so it has not delivered the last messages of its log. */
  #leave({ session, channels }: Client, shard: number): void {
    const channel = channels.to(shard);
    if (!session.subscriptions.isActive || !channel.isAccepted) return channel.replaceProxy();
    const { clock } = session.context;
    const departure = {};
    const end = () => void this.#leaving.delete(departure);
    this.#leaving.add(departure);
    // A subscriber that does not read may never confirm, and must not hold up the resharding.
    clock.schedule(stragglersMs + channels.network.requestTimeoutMs, end);
    clock.schedule(stragglersMs, () => {
      if (session.closed || shard < channels.network.count) return end();
      if (!channel.isAccepted) {
        session.subscriptions.missed();
        return end();
      }
      const call = confirmation((line) => {
        if (line !== empty) session.subscriptions.missed();
        if (shard >= channels.network.count) channel.replaceProxy();
        end();
      });
      channel.send(call);
    });
  }
}

const empty = `+${withoutSlots}\r\n`;

function confirmation(onReply: (line: string) => void): ForwardedCall {
  const call = new ForwardedCall('read', encodeRequest(proxyRequest.confirm));
  call.onReply = (reply) => onReply(textOf(reply));
  return call;
}

/** A client that tracks the keys that it reads has a proxy wherever it has read. */
function invalidate({ session, channels }: Client): void {
  if (session.closed || (session.tracking?.options.prefixes ?? null) === null) return;
  channels.order.afterReceived(() => session.tracking?.invalidate(null));
}
