import type { NodeId } from '@kiwi/raft-core';
import { BatchCheck, opensSequence } from '@kiwi/state-machine';
import type { Host } from '../cluster/host.ts';
import { peerMessage } from '../messages/catalog.ts';
import type { FlowControl } from '../disk/flow-control.ts';
import { LeaderIntake } from './leader-intake.ts';
import type { IntakeHooks, IntakeResult, LeaderClock } from './leader-intake.ts';

/** Delay before trying again when the leader rejected a batch or could not be reached. */
export const retryMs = 20;

export interface LeaderLinkHost
  extends Host<'stateMachine' | 'consensus' | 'peers' | 'logger'>, Omit<IntakeHooks, 'admits'> {
  readonly clocks: LeaderClock;
  /** Returns a uniform number in [0, 1). */
  readonly random: () => number;
  readonly flow: Pick<FlowControl, 'admits'>;
}

/**
 * Passes batches to the leader, whichever node that is. As leader, accepts the batches of all
 * nodes.
 */
export class LeaderLink {
  readonly #host: LeaderLinkHost;
  readonly #intake: LeaderIntake;
  #check: BatchCheck | null = null;

  constructor(host: LeaderLinkHost) {
    this.#host = host;
    this.#intake = new LeaderIntake(host.clocks, host.random, host.stateMachine.origins, {
      admits: (batch) => {
        // The log forgets a removed member, so such a batch could run for the second time.
        if (opensSequence(batch) && !host.consensus.hasMember(String(batch.node))) return false;
        return host.flow.admits(batch.node);
      },
      beforeAppend: host.beforeAppend,
      aroundScripts: host.aroundScripts,
    });
  }

  /** There is a new leader, or none is known. */
  leaderChanged(): void {
    this.#intake.termChanged();
    this.#check?.termChanged();
  }

  /**
   * Sends an entry to the leader. Returns false if there is no leader or it does not accept entries
   * now.
   */
  deliver(entry: Buffer, batch: { readonly mayRunScript: boolean }): boolean {
    const { consensus, peers } = this.#host;
    const { leader } = consensus;
    if (leader === null || consensus.isStopped) return false;
    if (!consensus.isLeader) return peers.send(leader, peerMessage.batch.kind, entry);
    const result = this.#intake.append(consensus.raft, entry, batch.mayRunScript);
    return result === 'appended' || result === 'duplicate';
  }

  /** Another node considers this one the leader and sends a batch. */
  batchReceived(from: NodeId, entry: Buffer): void {
    const { consensus, peers, logger } = this.#host;
    let result: IntakeResult = 'notLeader';
    try {
      if (consensus.isLeader) result = this.#append(from, entry);
    } catch (error) {
      // The batch is from a newer release, or no batch at all. If it got into the log, every node
      // would stop at it.
      logger.error('batch_refused', { from, error });
      return;
    }
    if (result !== 'appended' && result !== 'duplicate') {
      peers.send(from, ...peerMessage.retry.of());
    }
  }

  #append(from: NodeId, entry: Buffer): IntakeResult {
    const { raft } = this.#host.consensus;
    const check = (this.#check ??= this.#newCheck());
    const origin = check.check(Number(from), entry);
    if (origin === null) return 'gap';
    raft.peerAwaits(from);
    const result = this.#intake.append(raft, entry, check.mayRunScript);
    if (result === 'appended') check.appended(origin);
    return result;
  }

  #newCheck(): BatchCheck {
    const { consensus, stateMachine } = this.#host;
    return new BatchCheck({
      commands: stateMachine.commands,
      earlierState: () => {
        const { raft } = consensus;
        // The state machine itself does not see a leader's first entry.
        return raft.termAt(raft.status.appliedIndex) === raft.term ? stateMachine : null;
      },
    });
  }
}
