import type { Announcements } from '@kiwi/membership';
import type { GrpcTransport } from '@kiwi/raft-transport';
import type { PubSubPeers } from '@kiwi/redis-server';
import type { LogFeature } from '@kiwi/state-machine';

const feature: LogFeature = 'messageOrder';

/** Adapts the transport's application messages to pub/sub. */
export function pubSubPeers(transport: GrpcTransport, announcements: Announcements): PubSubPeers {
  return {
    get ids() {
      return transport.status.peers.map(({ id }) => id);
    },
    send: (to, kind, payload) => transport.sendPeer(to, kind, payload),
    onMessage: (handler) => void transport.onPeerMessage(handler),
    onLink: (handler) =>
      void transport.onPeerState((peer, state) => handler(peer, state === 'connected')),
    isOfEarlierRelease: (peer) =>
      announcements.of(peer) !== null && !announcements.logFeaturesOf(peer).includes(feature),
  };
}
