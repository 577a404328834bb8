import { ClusterError } from '@kiwi/admin-api';
import type { GrpcRemoteNodes } from '@kiwi/admin-api';
import type { MemberAddress } from '@kiwi/cluster-config';
import type { Cancel, Logger, Timers } from '@kiwi/kernel';
import type { RaftNode } from '@kiwi/raft-core';

/** Delay between two rounds. It doubles up to the maximum. */
const retryMinMs = 500;
const retryMaxMs = 8_000;

/** Adds this node to a cluster while it is not a member of any. */
export class ClusterJoiner {
  readonly #raft: RaftNode;
  readonly #remote: GrpcRemoteNodes;
  readonly #self: MemberAddress;
  readonly #logger: Logger;
  readonly #clock: Timers;
  #cancelRetry: Cancel | null = null;
  #stopped = false;
  /** Why the last attempt failed, or null. */
  refusal: string | null = null;

  constructor(options: {
    raft: RaftNode;
    remote: GrpcRemoteNodes;
    self: MemberAddress;
    logger: Logger;
    clock: Timers;
  }) {
    this.#raft = options.raft;
    this.#remote = options.remote;
    this.#self = options.self;
    this.#logger = options.logger;
    this.#clock = options.clock;
  }

  /** Asks repeatedly until this node is a member. Logs each rejection. */
  start(seeds: readonly string[], retryMs = retryMinMs): void {
    if (this.#stopped || seeds.length === 0 || this.#isMember()) return;
    this.join(seeds).then(
      () => this.#logger.info('joined', { address: this.#self.address }),
      (error: Error) => {
        this.refusal = error.message;
        this.#logger.warn('join_failed', { reason: error.message });
        const next = Math.min(2 * retryMs, retryMaxMs);
        this.#cancelRetry = this.#clock.schedule(retryMs, () => this.start(seeds, next));
      },
    );
  }

  stop(): void {
    this.#stopped = true;
    this.#cancelRetry?.();
  }

  /**
   * Asks the nodes at these addresses in turn until one adds this node.
   * @throws ClusterError of the last one
   */
  async join(addresses: readonly string[]): Promise<void> {
    if (this.#isMember()) {
      throw new ClusterError('already_member', `node ${this.#self.id} is in a cluster already`);
    }
    const { id: nodeId, address } = this.#self;
    let last: unknown = new ClusterError('invalid_request', 'no address was given');
    for (const seed of addresses) {
      try {
        await this.#remote.ask(seed, { type: 'addMember', nodeId, address, promote: true });
        return;
      } catch (error) {
        last = error;
      }
    }
    throw last;
  }

  #isMember(): boolean {
    return this.#raft.status.membership.members.length > 0;
  }
}
