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
  readonly remote: Pick<GrpcRemoteNodes, 'ask'> & {
    identify(address: string): Promise<{ readonly members: readonly unknown[] }>;
  };
  /** Finds the addresses behind seeds. */
  readonly discover: (seeds: readonly string[]) => Promise<readonly string[]>;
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
   * Asks the members behind these seeds in turn until one adds this node.
   * @throws ClusterError of the last one that was asked
   */
  async join(seeds: readonly string[]): Promise<void> {
    const { self, remote, discover } = this.#options;
    if (this.#hasJoined()) {
      throw new ClusterError('already_member', `node ${self.id} is in a cluster already`);
    }
    if (seeds.length === 0) throw new ClusterError('invalid_request', 'no address was given');
    const { id: nodeId, address } = self;
    let last: unknown = new ClusterError(
      'unreachable',
      `no address was found for ${seeds.join(', ')}`,
    );
    for await (const member of this.#candidates(await discover(seeds))) {
      try {
        await remote.ask(member, { type: 'addMember', nodeId, address, promote: true });
        return;
      } catch (error) {
        last = error;
      }
    }
    throw last;
  }

  /**
   * The members among these addresses, in the order in which they answer. A name may also lead to
   * dead machines, to other new nodes and to this one, which must not delay the join.
   */
  async *#candidates(addresses: readonly string[]): AsyncGenerator<string> {
    if (addresses.length < 2) return yield* addresses;
    const probe = (address: string) =>
      this.#options.remote.identify(address).then(
        ({ members }) => ({
          address,
          problem: members.length > 0 ? null : `the node at ${address} is in no cluster`,
        }),
        ({ message }: Error) => ({ address, problem: message }),
      );
    const probes = new Map(addresses.map((address) => [address, probe(address)]));
    const problems: string[] = [];
    while (probes.size > 0) {
      const { address, problem } = await Promise.race(probes.values());
      probes.delete(address);
      if (problem === null) yield address;
      else problems.push(problem);
    }
    if (problems.length < addresses.length) return;
    throw new ClusterError('unreachable', problems.sort().join('; '));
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
