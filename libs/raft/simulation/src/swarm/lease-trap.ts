import type { SeededRandom } from '@kiwi/kernel/testing';
import type { NodeId } from '@kiwi/raft-core';
import type { SimulatedCluster } from '../cluster/simulated-cluster.ts';

/**
 * What happens to the voters:
 * - they restart
 * - they stall
 * - their connection to the leader closes
 * - they no longer hear the leader
 * - they no longer hear the leader, while their answers reach it late
 * - one of them is asked to take over the leadership
 */
const kinds = ['restart', 'stall', 'close', 'cut', 'lag', 'transfer'] as const;
type Kind = (typeof kinds)[number];

/**
 * Tempts voters to break the promise on which a lease depends. A rival that does not hear the
 * leader keeps asking them for votes. Then something happens to the voters, or to the leader's
 * links, that must not make them forget the promise.
 */
export class LeaseTrap {
  readonly #cluster: SimulatedCluster;
  readonly #random: SeededRandom;
  /** Calls back unless the nemesis was stopped by then. */
  readonly #after: (virtualMs: number, run: () => void) => void;

  constructor(
    cluster: SimulatedCluster,
    random: SeededRandom,
    after: (virtualMs: number, run: () => void) => void,
  ) {
    this.#cluster = cluster;
    this.#random = random;
    this.#after = after;
  }

  /** Sets the trap, which snaps after a while. */
  lay(): void {
    const { leader, members, timing } = this.#cluster;
    const others = members.filter((node) => node !== leader && node.running).map(({ id }) => id);
    if (leader === null || others.length < 2) return;
    const [rival = '', ...voters] = this.#random.shuffled(others);
    const kind = this.#random.pick(kinds);
    this.#cluster.partition([leader.id], [rival]);
    if (kind === 'lag') {
      const lagMs = timing.electionTimeoutMinMs * this.#random.between(0.3, 0.9);
      this.#cluster.lag(voters, [leader.id], lagMs);
    }
    this.#after(timing.electionTimeoutMaxMs * this.#random.between(1, 2), () => {
      const present = this.#cluster.nodes.map(({ id }) => id);
      if (this.#cluster.leader === leader && voters.every((id) => present.includes(id))) {
        for (const voter of voters) this.#snap(kind, leader.id, voter);
      }
      this.#after(timing.electionTimeoutMaxMs * 2, () => this.#cluster.heal());
    });
  }

  #snap(kind: Kind, leader: NodeId, voter: NodeId): void {
    const cluster = this.#cluster;
    const thereAgain = (afterMs: number, run: () => void): void =>
      this.#after(afterMs, () => {
        if (cluster.nodes.some(({ id }) => id === voter)) run();
      });
    switch (kind) {
      case 'restart':
        cluster.crash(voter);
        thereAgain(1, () => cluster.restart(voter));
        return;
      case 'stall':
        cluster.pause(voter);
        thereAgain(cluster.timing.electionTimeoutMinMs, () => cluster.resume(voter));
        return;
      case 'close':
        cluster.closeConnection(leader, voter);
        return;
      case 'transfer':
        cluster.transferLeadership(leader, voter);
        return;
      case 'cut':
      case 'lag':
        cluster.cut([leader], [voter]);
        return;
    }
  }
}
