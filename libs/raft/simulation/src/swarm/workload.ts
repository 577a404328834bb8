import type { SeededRandom } from '@kiwi/kernel/testing';
import type { Entry, NodeId } from '@kiwi/raft-core';
import type { SimulatedStateMachine } from '../application/simulated-state-machine.ts';
import type { SimulatedCluster } from '../cluster/simulated-cluster.ts';
import type { WorkloadPlan } from './plan.ts';

const headBytes = 8;
/** Snapshots grow and shrink, so that some are sent in one chunk and others in many. */
const paddingBytesMax = 61;

/**
 * The state machine of the random runs: a count and a rolling hash of everything applied, in order.
 */
export class ValueLog implements SimulatedStateMachine {
  #count = 0;
  #hash = 0x811c9dc5 | 0;

  apply(entries: readonly Entry[]): readonly number[] {
    return entries.map((entry) => {
      for (const byte of entry.data) this.#hash = Math.imul(this.#hash ^ byte, 0x01000193);
      this.#count += 1;
      return this.#count;
    });
  }

  digest(): string {
    return `${this.#count}:${this.#hash >>> 0}`;
  }

  /** Count and hash, and padding derived from them. */
  snapshot(): Uint8Array {
    const bytes = new Uint8Array(headBytes + (this.#count % paddingBytesMax)).fill(
      this.#hash & 0xff,
    );
    const view = new DataView(bytes.buffer);
    view.setInt32(0, this.#count);
    view.setInt32(4, this.#hash);
    return bytes;
  }

  /** @throws RangeError if the bytes are not exactly one snapshot */
  restore(bytes: Uint8Array): void {
    const view = new DataView(bytes.buffer, bytes.byteOffset);
    const count = view.getInt32(0);
    const hash = view.getInt32(4);
    const padding = bytes.subarray(headBytes);
    const whole = padding.length === count % paddingBytesMax;
    if (!whole || padding.some((byte) => byte !== (hash & 0xff))) {
      throw new RangeError('the bytes are not those of one snapshot');
    }
    this.#count = count;
    this.#hash = hash;
  }
}

/** Clients that read and propose unique values until stopped. */
export class Workload {
  readonly #cluster: SimulatedCluster;
  readonly #plan: WorkloadPlan;
  readonly #random: SeededRandom;
  #value = 0;
  #stopped = false;

  constructor(cluster: SimulatedCluster, plan: WorkloadPlan, random: SeededRandom) {
    this.#cluster = cluster;
    this.#plan = plan;
    this.#random = random;
  }

  start(): void {
    this.#cluster.after(this.#random.exponential(this.#plan.requestEveryMs), () => {
      if (this.#stopped) return;
      this.#request();
      this.start();
    });
  }

  stop(): void {
    this.#stopped = true;
  }

  /** Returns an unused value. */
  nextValue(): Uint8Array {
    this.#value += 1;
    const bytes = new Uint8Array(this.#random.integer(4, this.#plan.valueBytesMax));
    new DataView(bytes.buffer).setUint32(0, this.#value);
    return bytes;
  }

  #request(): void {
    const to = this.#recipient();
    if (this.#random.chance(this.#plan.readShare)) {
      this.#cluster.readIndex(to);
      return;
    }
    const { forwardedShare = 0 } = this.#plan;
    if (forwardedShare > 0 && this.#random.chance(forwardedShare)) {
      this.#cluster.peerAwaits(to, this.#random.pick(this.#cluster.nodes).id);
    }
    const count = this.#random.integer(1, this.#plan.batchMax);
    this.#cluster.propose(
      to,
      Array.from({ length: count }, () => this.nextValue()),
    );
  }

  #recipient(): NodeId {
    const { leader, nodes } = this.#cluster;
    if (leader === null || this.#random.chance(this.#plan.strayShare)) {
      // A node that wrongly believes it leads receives requests as often as any other leader.
      const leaders = nodes.filter((node) => node.role === 'leader');
      return this.#random.pick(this.#random.chance(0.5) && leaders[0] ? leaders : nodes).id;
    }
    return leader.id;
  }
}
