import { timingSafeEqual } from 'node:crypto';
import type { SecureContextOptions } from 'node:tls';
import { status as grpcStatus } from '@grpc/grpc-js';
import type { handleUnaryCall } from '@grpc/grpc-js';
import type { Logger } from '@kiwi/kernel';
import type { NodeId } from '@kiwi/raft-core';
import type { GrpcNetwork, SignSender, SignTarget } from '../network/grpc-network.ts';
import type { BusySign } from '../wire/frames.ts';
import type { NodeServices } from '../wire/services.ts';

/** A certificate with its key, its authorities and the allowed algorithms. */
export type MemberCertificate = SecureContextOptions;

export interface BusySignOptions {
  /**
   * For how long one computation may block the event loop before the signals end. 0: no signals.
   */
  readonly busyTimeoutMs: number;
  /**
   * Needed if `credentials` are those of TLS, because another thread cannot use them. It returns
   * the same object until the certificate changes.
   */
  readonly certificate?: () => MemberCertificate;
}

/** What the signals need from the settings of the transport. */
interface SignalSettings {
  readonly id: NodeId;
  readonly grpc: GrpcNetwork;
  readonly timing: { readonly pingIntervalMs: number };
  readonly logger: Logger;
  readonly randomBytes: (length: number) => Buffer;
}

const tokenBytes = 24;

/**
 * Tells the peers that this node is alive while a long computation blocks its event loop. The
 * sender starts with the first peer.
 */
export class BusySignals {
  readonly #settings: SignalSettings;
  readonly #options: BusySignOptions;
  readonly #method: NodeServices['busy'];
  readonly #targets = new Map<NodeId, SignTarget>();
  #sender: SignSender | undefined;

  constructor(settings: SignalSettings, options: BusySignOptions, method: NodeServices['busy']) {
    this.#settings = settings;
    this.#options = options;
    this.#method = method;
  }

  /** Returns the token that the peer must get over a stream of this node, to know its signals. */
  add(peer: NodeId, address: string): Buffer {
    const { id, grpc, timing, logger, randomBytes } = this.#settings;
    const token = randomBytes(tokenBytes);
    const message = this.#method.requestSerialize({ fromId: id, token });
    this.#targets.set(peer, { address, message });
    this.#sender ??= grpc.startSignSender?.({
      path: this.#method.path,
      intervalMs: timing.pingIntervalMs,
      busyTimeoutMs: this.#options.busyTimeoutMs,
      certificate: this.#options.certificate ?? (() => null),
      logger,
    });
    this.#sender?.setTargets([...this.#targets.values()]);
    return token;
  }

  remove(peer: NodeId): void {
    if (this.#targets.delete(peer)) this.#sender?.setTargets([...this.#targets.values()]);
  }

  async stop(): Promise<void> {
    await this.#sender?.stop();
  }
}

const tokenBytesMax = 64;

/**
 * Receives the signals of busy peers. A signal comes over a connection without a handshake, so it
 * must show the token that its sender has given over one with a handshake.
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
