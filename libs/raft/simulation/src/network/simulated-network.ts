import type { SeededRandom } from '@kiwi/kernel/testing';
import { isControlMessage } from '@kiwi/raft-core';
import type { RaftMessage } from '@kiwi/raft-core';
import type { NetworkFaults } from './network-faults.ts';

/**
 * The maximum number of messages that one closed link holds. Further ones are lost, as the
 * transport contract allows.
 */
export const heldMessagesMax = 64;

/** A link from one node to another. Each direction has its own link. */
class Link {
  /** `blocked` loses messages. `clogged` holds them until the link opens. */
  state: 'open' | 'blocked' | 'clogged' = 'open';
  /** The start of the lag, which grows gradually from this time up to its limit. */
  lagSinceMs = 0;
  lagMaxMs = 0;
  /**
   * Latest arrivals so far of control messages and of data. Later messages of the same kind arrive
   * after them.
   */
  lastControlArrivalMs = 0;
  lastDataArrivalMs = 0;
  #held: RaftMessage[] = [];

  /**
   * The delay of a message that leaves now. It grows by half a millisecond per millisecond, so
   * there is no silence that would reveal it.
   */
  lagMs(nowMs: number): number {
    return this.lagMaxMs === 0 ? 0 : Math.min(this.lagMaxMs, (nowMs - this.lagSinceMs) / 2);
  }

  /** Holds a message of a clogged link. Returns false if there is no room. */
  hold(message: RaftMessage): boolean {
    if (this.#held.length >= heldMessagesMax) return false;
    this.#held.push(message);
    return true;
  }

  /** Removes and returns all held messages, oldest first. */
  release(): readonly RaftMessage[] {
    const held = this.#held;
    this.#held = [];
    return held;
  }
}

/** What the network needs from the cluster. Nodes are identified by their position. */
export interface NetworkWire {
  readonly nowMs: number;
  deliver(delayMs: number, from: number, to: number, message: RaftMessage): void;
  /** Notifies node `at` about its connection to `peer`. */
  notice(delayMs: number, at: number, peer: number, type: 'peerUnreachable' | 'peerClosed'): void;
}

/**
 * Decides what happens to each message: when it arrives, and whether it is lost, held or
 * duplicated. It never changes a message.
 */
export class SimulatedNetwork {
  faults: NetworkFaults;
  readonly #random: SeededRandom;
  readonly #wire: NetworkWire;
  /** The first index is the sender, and the second the receiver. */
  readonly #links: Link[][] = [];
  readonly #down: boolean[] = [];

  constructor(size: number, faults: NetworkFaults, random: SeededRandom, wire: NetworkWire) {
    this.faults = faults;
    this.#random = random;
    this.#wire = wire;
    for (let node = 0; node < size; node += 1) this.addNode();
  }

  /** Adds a node at the next position, with open links to and from all others. */
  addNode(): void {
    for (const links of this.#links) links.push(new Link());
    this.#links.push(Array.from({ length: this.#links.length + 1 }, () => new Link()));
    this.#down.push(false);
  }

  send(from: number, to: number, message: RaftMessage): void {
    const link = this.#link(from, to);
    if (link.state === 'clogged') {
      if (!link.hold(message)) this.#lost(from, to);
      return;
    }
    const gone = link.state === 'blocked' || this.#down[to] === true;
    if (gone || this.#random.chance(this.faults.lossRate)) {
      this.#lost(from, to);
      return;
    }
    this.#forward(link, from, to, message);
    if (this.#random.chance(this.faults.duplicateRate)) {
      const delayMs = this.#latencyMs(message) + this.#random.exponential(20);
      this.#wire.deliver(delayMs, from, to, message);
    }
  }

  /** Cuts the link from one node to another. The reverse link stays as it is. */
  block(from: number, to: number): void {
    const held = this.#random.chance(this.faults.holdRate);
    this.#link(from, to).state = held ? 'clogged' : 'blocked';
  }

  /** Holds all messages from one node to another until the link opens. */
  clog(from: number, to: number): void {
    this.#link(from, to).state = 'clogged';
  }

  /**
   * Delays messages from one node to another more and more, up to `lagMaxMs`, until the link opens.
   */
  lag(from: number, to: number, lagMaxMs: number): void {
    const link = this.#link(from, to);
    link.lagSinceMs = this.#wire.nowMs;
    link.lagMaxMs = lagMaxMs;
  }

  /** Opens the link at normal latency. Held messages leave at once. */
  open(from: number, to: number): void {
    const link = this.#link(from, to);
    link.state = 'open';
    if (link.lagMaxMs > 0) {
      // This is like a new connection: messages that are still late delay no others.
      link.lagMaxMs = 0;
      link.lastControlArrivalMs = 0;
      link.lastDataArrivalMs = 0;
    }
    for (const message of link.release()) this.#forward(link, from, to, message);
  }

  /** Opens every link. */
  heal(): void {
    for (let from = 0; from < this.#links.length; from += 1) {
      for (let to = 0; to < this.#links.length; to += 1) this.open(from, to);
    }
  }

  /**
   * A node's process ended. Messages that it had sent may still arrive. Its peers see their
   * connections close, unless the whole machine failed or the link to them is cut.
   */
  nodeDown(node: number): void {
    this.#down[node] = true;
    const announced = this.#random.chance(this.faults.closeNoticeRate);
    for (let peer = 0; peer < this.#links.length; peer += 1) {
      if (peer === node || this.#link(node, peer).state !== 'open' || !announced) continue;
      this.#wire.notice(this.#random.exponential(2), peer, node, 'peerClosed');
    }
  }

  /** Closes the connection between two nodes and opens it again at once. */
  close(one: number, other: number): void {
    this.#wire.notice(this.#random.exponential(2), one, other, 'peerClosed');
    this.#wire.notice(this.#random.exponential(2), other, one, 'peerClosed');
  }

  nodeUp(node: number): void {
    this.#down[node] = false;
  }

  #forward(link: Link, from: number, to: number, message: RaftMessage): void {
    const { nowMs } = this.#wire;
    let arrivalMs = nowMs + link.lagMs(nowMs) + this.#latencyMs(message);
    if (!this.faults.reorder) {
      if (isControlMessage(message)) {
        arrivalMs = Math.max(arrivalMs, link.lastControlArrivalMs);
        link.lastControlArrivalMs = arrivalMs;
      } else {
        arrivalMs = Math.max(arrivalMs, link.lastDataArrivalMs);
        link.lastDataArrivalMs = arrivalMs;
      }
    }
    this.#wire.deliver(arrivalMs - nowMs, from, to, message);
  }

  #lost(from: number, to: number): void {
    if (!this.#random.chance(this.faults.unreachableNoticeRate)) return;
    this.#wire.notice(this.#random.exponential(5), from, to, 'peerUnreachable');
  }

  #latencyMs(message: RaftMessage): number {
    const { latencyMinMs, latencyMeanMs, dataLatencyFactor } = this.faults;
    const latencyMs = latencyMinMs + this.#random.exponential(latencyMeanMs);
    return isControlMessage(message) ? latencyMs : latencyMs * dataLatencyFactor;
  }

  #link(from: number, to: number): Link {
    const link = this.#links[from]?.[to];
    if (link === undefined) throw new RangeError(`no link from ${from} to ${to}`);
    return link;
  }
}
