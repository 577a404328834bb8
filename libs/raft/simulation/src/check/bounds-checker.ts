import type { RaftEffect, RaftStatus } from '@kiwi/raft-core';
import type { ObservedNode } from './observed-node.ts';
import { violated } from './violation-error.ts';

/** Limits above which a queue counts as leaking. */
export interface SimulationBounds {
  /** Effects of one step, not counting answers to waiting requests. */
  readonly effectsMax: number;
  /** Messages of one node that wait for its disk. */
  readonly heldMessagesMax: number;
  /** Everything scheduled in the whole cluster: messages in flight, timers, disk writes. */
  readonly scheduledMax: number;
  /** Append messages in flight to one peer, as counted by the leader. */
  readonly inflightMessagesMax: number;
}

/** Checks that memory and queues stay bounded. */
export class BoundsChecker {
  readonly #bounds: SimulationBounds;

  constructor(bounds: SimulationBounds) {
    this.#bounds = bounds;
  }

  stepped(node: ObservedNode, effects: readonly RaftEffect[]): void {
    if (effects.length <= this.#bounds.effectsMax) return;
    const own = effects.filter((effect) => effect.type !== 'respond').length;
    if (own > this.#bounds.effectsMax) {
      violated('bounded', `${node.id} asks for ${own} things in one step`);
    }
  }

  holding(node: ObservedNode, messages: number): void {
    if (messages > this.#bounds.heldMessagesMax) {
      violated('bounded', `${node.id} holds back ${messages} messages`);
    }
  }

  scheduled(items: number): void {
    if (items > this.#bounds.scheduledMax) violated('bounded', `${items} things are in flight`);
  }

  /**
   * Checks the leader's own counters. It costs more than the other checks, so it need not run at
   * each step.
   */
  audit(status: RaftStatus): void {
    for (const peer of status.peers) {
      if (peer.inflight > this.#bounds.inflightMessagesMax) {
        violated('bounded', `${status.id} has ${peer.inflight} appends in flight to ${peer.id}`);
      }
      if (peer.matchIndex > status.lastIndex || peer.nextIndex <= peer.matchIndex) {
        violated(
          'status-consistent',
          `${status.id}: peer ${peer.id} match ${peer.matchIndex}, next ${peer.nextIndex}`,
        );
      }
    }
  }
}
