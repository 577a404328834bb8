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

interface ClusterJoinerOptions {
  readonly raft: Consensus;
  readonly remote: Pick<GrpcRemoteNodes, 'ask'>;
  readonly self: MemberAddress;
  readonly logger: Logger;
  readonly clock: Timers;
}

/**
 * Adds this node to a cluster while it is not a member of any. A leader sends the log before the
 * addition is committed, and the next leader may undo it. So the node asks until it is sure.
 */
export class ClusterJoiner {
  readonly #options: ClusterJoinerOptions;
  #cancelRetry: Cancel | null = null;
  #stopped = false;
  /** Why the last attempt failed, or null. */
  refusal: string | null = null;

  constructor(options: ClusterJoinerOptions) {
    this.#options = options;
  }

  /** Asks repeatedly until this node is a member. Logs each rejection. */
  start(seeds: readonly string[], retryMs = retryMinMs): void {
    const { logger, self, clock, raft } = this.#options;
    if (this.#stopped || seeds.length === 0 || this.#hasJoined()) return;
    this.join(seeds).then(
      () => logger.info('joined', { address: self.address }),
      (error: Error) => {
        const next = Math.min(2 * retryMs, retryMaxMs);
        this.#cancelRetry = clock.schedule(retryMs, () => this.start(seeds, next));
        // A node that has some of the log and is listed already only has to catch up.
        const isListed = error instanceof ClusterError && error.reason === 'already_member';
        if (isListed && raft.status.membership.members.length > 0) return;
        this.refusal = error.message;
        logger.warn('join_failed', { reason: error.message });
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
    const { self, remote } = this.#options;
    if (this.#hasJoined()) {
      throw new ClusterError('already_member', `node ${self.id} is in a cluster already`);
    }
    const { id: nodeId, address } = self;
    let last: unknown = new ClusterError('invalid_request', 'no address was given');
    for (const seed of addresses) {
      try {
        await remote.ask(seed, { type: 'addMember', nodeId, address, promote: true });
        return;
      } catch (error) {
        last = error;
      }
    }
    throw last;
  }

  /** Whether a cluster has taken this node in for good. It may have removed it since. */
  #hasJoined(): boolean {
    const { membership, isMembershipPending = false } = this.#options.raft.status;
    const id = String(this.#options.self.id);
    const own = membership.members.find((member) => member.id === id);
    if (own === undefined) return membership.removed?.includes(id) === true;
    return own.role === 'voter' || !isMembershipPending;
  }
}
