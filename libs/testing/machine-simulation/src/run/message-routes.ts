import type { KiwiServer } from '@kiwi/kiwi-server/processes';
import { peerMessageKind } from '@kiwi/replica';
import type { Scheduler } from '../time/scheduler.ts';
import type { LogRecord } from '../machines/surroundings.ts';

/**
 * Notes the route of each published text, which no client can see: the member that has run the
 * PUBLISH, and the members that have relayed it. It changes nothing.
 */
export class MessageRoutes {
  /** Texts with equal values have taken the same route. */
  readonly byText = new Map<string, string>();
  /** For the address of each client, the times at which a process has subscribed it. */
  readonly subscribedAt = new Map<string, number[]>();
  /** For each server, the member through which it has last reached each peer. */
  readonly #relays = new WeakMap<KiwiServer, Map<unknown, unknown>>();
  readonly #scheduler: Scheduler;
  #servers = 0;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  watch(server: KiwiServer): void {
    const name = `server ${++this.#servers}`;
    const relays = new Map<unknown, unknown>();
    this.#relays.set(server, relays);
    const { transport, redis } = server.parts;
    const { pubsub } = redis.context;
    for (const subscriptions of [pubsub.channels, pubsub.patterns]) {
      const add = subscriptions.add.bind(subscriptions);
      subscriptions.add = (channel, subscriber) => {
        const { address } = (subscriber as unknown as { session: { address: string } }).session;
        const times = this.subscribedAt.get(address) ?? [];
        this.subscribedAt.set(address, [...times, this.#scheduler.now]);
        add(channel, subscriber);
      };
    }
    // The texts of one turn leave together, once for each peer.
    let texts: string[] = [];
    let haveLeft = false;

    const publish = pubsub.publish.bind(pubsub);
    pubsub.publish = (channel, text, isSharded) => {
      const receivers = publish(channel, text, isSharded);
      if (haveLeft) [texts, haveLeft] = [[], false];
      texts.push(text);
      this.byText.set(text, name);
      return receivers;
    };
    const sendPeer = transport.sendPeer.bind(transport);
    transport.sendPeer = (to, kind, payload) => {
      const isSent = sendPeer(to, kind, payload);
      if (kind !== peerMessageKind.published) return isSent;
      haveLeft = true;
      const isDirect = transport.status.peers.find(({ id }) => id === to)?.state === 'connected';
      if (!isSent || isDirect) return isSent;
      const detour = `, to ${to} through ${String(relays.get(to))}`;
      for (const text of texts) this.byText.set(text, (this.byText.get(text) ?? name) + detour);
      return isSent;
    };
  }

  logged({ event, fields, process: { server } }: LogRecord): void {
    if (event !== 'peer_relayed' || server === null) return;
    this.#relays.get(server)?.set(fields['peer'], fields['via']);
  }
}
