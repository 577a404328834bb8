import { timingSafeEqual } from 'node:crypto';
import { status as grpcStatus } from '@grpc/grpc-js';
import type { handleUnaryCall } from '@grpc/grpc-js';
import type { NodeId } from '@kiwi/raft-core';
import type { BusySign } from '../wire/frames.ts';

const tokenBytesMax = 64;

/**
 * Receives the signs of busy peers. A sign comes over a connection without a handshake, so it must
 * show the token that its sender has given over one with a handshake.
 */
export class BusyPeers {
  readonly #tokens = new Map<NodeId, Buffer>();
  readonly #onBusy: (peer: NodeId) => void;

  constructor(onBusy: (peer: NodeId) => void) {
    this.#onBusy = onBusy;
  }

  expect(peer: NodeId, token: Uint8Array): void {
    if (token.length <= tokenBytesMax) this.#tokens.set(peer, Buffer.from(token));
  }

  forget(peer: NodeId): void {
    this.#tokens.delete(peer);
  }

  /** The implementation of `Peer.Busy`. */
  readonly receive: handleUnaryCall<BusySign, object> = ({ request }, respond) => {
    const { fromId, token } = request;
    const expected = this.#tokens.get(fromId);
    if (expected?.length !== token.length || !timingSafeEqual(expected, token)) {
      respond({ code: grpcStatus.UNAUTHENTICATED, details: 'the token is not that of this peer' });
      return;
    }
    this.#onBusy(fromId);
    respond(null, {});
  };
}
