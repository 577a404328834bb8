import { removedFrame } from '@kiwi/state-machine';
import type { Host } from '../cluster/host.ts';
import type { LogSubmitter } from '../submitting/log-submitter.ts';

/** A removed member that still runs has this long to put back what its clients did not get. */
const graceMs = 2_000;

export interface MemberForgettingHost extends Host<'clock' | 'consensus' | 'stateMachine'> {
  readonly log: LogSubmitter;
}

/**
 * Frees the replicated state of nodes that are no longer members, whenever and however they have
 * left. Each node with such state has an origin, because the state came from its batches.
 */
export class MemberForgetting {
  readonly #host: MemberForgettingHost;
  /** The end of the grace period, in monotonic ms. */
  #dueMs = Infinity;
  #isUnderWay = false;

  constructor(host: MemberForgettingHost) {
    this.#host = host;
  }

  /** Call it on the leader, ten times a second. */
  refresh(): void {
    const { clock, consensus, stateMachine, log } = this.#host;
    if (this.#isUnderWay) return;
    const gone = stateMachine.origins.list().filter((run) => !consensus.hasMember(`${run.node}`));
    if (gone.length === 0) return void (this.#dueMs = Infinity);
    const { isMembershipPending, hasPartingPeers } = consensus.raft.status;
    // The frames may reach the log of another leader, so the removal must be committed.
    if (isMembershipPending === true) return void (this.#dueMs = Infinity);
    this.#dueMs = Math.min(this.#dueMs, clock.now() + graceMs);
    // The member must not get them, or it would lose track of which of its batches have run.
    if (clock.now() < this.#dueMs || hasPartingPeers === true) return;
    this.#dueMs = Infinity;
    this.#isUnderWay = true;
    const over = () => (this.#isUnderWay = false);
    const frames = gone.map(({ node, incarnation }) => removedFrame.of({ node, incarnation }));
    log.submitOwn(frames, { applied: over, lost: over });
  }
}
