import type { SeededRandom } from '@kiwi/kernel/testing';
import { raftConfig } from '@kiwi/raft-core';
import type { NodeId } from '@kiwi/raft-core';
import type { ClusterAge, Past } from '../age/cluster-age.ts';
import type { NodeWorld } from '../node/node-options.ts';
import { SimulatedClock } from '../node/simulated-clock.ts';
import { raftCoreFactory } from '../node/simulated-core.ts';
import { SimulatedNode } from '../node/simulated-node.ts';
import { defaultBehaviour } from './cluster-options.ts';
import type {
  SimulatedClusterOptions,
  SimulationFaults,
  SimulationTiming,
} from './cluster-options.ts';

type RosterOptions = SimulatedClusterOptions & {
  readonly timing: SimulationTiming;
  readonly age: ClusterAge;
};

/**
 * All nodes that ever existed. A node's position never changes, and its id (n1, n2, ...) is never
 * reused.
 */
export class Roster {
  readonly #all: SimulatedNode[];
  readonly #options: RosterOptions;
  readonly #faults: SimulationFaults;
  readonly #random: SeededRandom;
  readonly #world: NodeWorld;
  readonly #positions = new Map<NodeId, number>();
  #present: readonly SimulatedNode[] = [];

  /** @param all filled here, read by others */
  constructor(
    all: SimulatedNode[],
    options: RosterOptions,
    faults: SimulationFaults,
    random: SeededRandom,
    world: NodeWorld,
  ) {
    this.#all = all;
    this.#options = options;
    this.#faults = faults;
    this.#random = random;
    this.#world = world;
  }

  /** All nodes that were not shut down. */
  get present(): readonly SimulatedNode[] {
    return this.#present;
  }

  at(position: number): SimulatedNode | undefined {
    return this.#all[position];
  }

  /** @throws RangeError if there never was such a node */
  position(id: NodeId): number {
    const position = this.#positions.get(id);
    if (position === undefined) throw new RangeError(`no node ${id}`);
    return position;
  }

  /** @throws RangeError if there is no such node, or it was shut down */
  node(id: NodeId): SimulatedNode {
    const node = this.#all[this.position(id)];
    if (node === undefined || !this.#present.includes(node)) throw new RangeError(`no node ${id}`);
    return node;
  }

  /** Creates the next node but does not start it. */
  add(voters: readonly NodeId[], past: Past | null = null): SimulatedNode {
    const { timing, limits, leaseReads = null, trailingPeers = false } = this.#options;
    const { slowDiskTimeoutMs = 0, followerCommit = false, age } = this.#options;
    const random = this.#random;
    const position = this.#all.length;
    const id = `n${position + 1}`;
    const share = random.between(-1, 1);
    // Leases depend on the drift bound, so only clocks at the bound test them.
    const drift = this.#faults.clockDriftMax * (leaseReads === null ? share : Math.sign(share));
    const offsetMs = random.integer(0, 1_000_000);
    // Aged clocks differ by up to a second, so that all of them cross a boundary during the run.
    const startMs = age.clockMs === 0 ? offsetMs : Math.max(0, age.clockMs - offsetMs / 1000);
    const node = new SimulatedNode({
      id,
      position,
      config: raftConfig({
        id,
        ...timing,
        leaseReads,
        trailingPeers,
        slowDiskTimeoutMs,
        limits,
        followerCommit: followerCommit === 'allButFirst' ? position > 0 : followerCommit,
      }),
      membership: {
        members: voters.map((voter) => ({ id: voter, address: voter, role: 'voter' })),
        outgoing: [],
      },
      recordsDirectories: this.#options.recordsDirectories ?? false,
      age,
      past,
      snapshots: this.#options.snapshots ?? null,
      behaviour: { ...defaultBehaviour, ...this.#options.behaviour },
      diskFaults: this.#faults.disk,
      clock: new SimulatedClock(startMs, 1 + drift),
      random: random.fork(),
      coreFactory: this.#options.coreFactory ?? raftCoreFactory,
      stateMachine: this.#options.stateMachine,
      world: this.#world,
    });
    this.#positions.set(id, position);
    this.#all.push(node);
    this.#present = [...this.#present, node];
    return node;
  }

  shutDown(id: NodeId): void {
    const gone = this.node(id);
    this.#present = this.#present.filter((node) => node !== gone);
  }
}
