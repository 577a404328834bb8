import type { NodeId } from '@kiwi/raft-core';
import type { SignSender, SignTarget } from '../network/grpc-network.ts';
import type { BusySignOptions, TransportSettings } from '../transport-options.ts';
import type { NodeServices } from '../wire/services.ts';

const tokenBytes = 24;

/**
 * Tells the peers that this node is alive while a long computation blocks its event loop. The
 * sender starts with the first peer.
 */
export class BusySigns {
  readonly #settings: TransportSettings;
  readonly #options: BusySignOptions;
  readonly #method: NodeServices['busy'];
  readonly #targets = new Map<NodeId, SignTarget>();
  #sender: SignSender | undefined;

  constructor(settings: TransportSettings, options: BusySignOptions, method: NodeServices['busy']) {
    this.#settings = settings;
    this.#options = options;
    this.#method = method;
  }

  /** Returns the token that the peer must get over a stream of this node, to know its signs. */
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
