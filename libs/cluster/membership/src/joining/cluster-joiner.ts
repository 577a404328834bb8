import { ClusterError } from '@kiwi/admin-api';
import type { GrpcRemoteNodes } from '@kiwi/admin-api';
import type { MemberAddress } from '@kiwi/cluster-config';
import type { Cancel, Logger, Timers } from '@kiwi/kernel';
import type { RaftNode } from '@kiwi/raft-core';

/** Delay between two rounds. It doubles up to the maximum. */
const retryMinMs = 500;
const retryMaxMs = 8_000;

interface Consensus {
  readonly status: Pick<RaftNode['status'], 'membership' | 'isMembershipPending'>;
}

/**
 * Adds this node to a cluster while it is not a member of any. A leader sends the log before the
 * addition is committed, and the next leader may undo it. So the node asks until it is sure.
 */
export class ClusterJoiner {
  readonly #raft: Consensus;
  readonly #remote: Pick<GrpcRemoteNodes, 'ask'>;
  readonly #self: MemberAddress;
  readonly #logger: Logger;
  readonly #clock: Timers;
  #cancelRetry: Cancel | null = null;
  #stopped = false;
  /** Why the last attempt failed, or null. */
  refusal: string | null = null;

  constructor(options: {
    raft: Consensus;
    remote: Pick<GrpcRemoteNodes, 'ask'>;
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
    if (this.#stopped || seeds.length === 0 || this.#hasJoined()) return;
    this.join(seeds).then(
      () => this.#logger.info('joined', { address: this.#self.address }),
      (error: Error) => {
        const next = Math.min(2 * retryMs, retryMaxMs);
        this.#cancelRetry = this.#clock.schedule(retryMs, () => this.start(seeds, next));
        // A node that has some of the log and is listed already only has to catch up.
        const isListed = error instanceof ClusterError && error.reason === 'already_member';
        if (isListed && this.#raft.status.membership.members.length > 0) return;
        this.refusal = error.message;
        this.#logger.warn('join_failed', { reason: error.message });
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
    if (this.#hasJoined()) {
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

  /** Whether a cluster has taken this node in for good. It may have removed it since. */
  #hasJoined(): boolean {
    const { membership, isMembershipPending = false } = this.#raft.status;
    const id = String(this.#self.id);
    const own = membership.members.find((member) => member.id === id);
    if (own === undefined) return membership.removed?.includes(id) === true;
    return own.role === 'voter' || !isMembershipPending;
  }
}
