import type { NodeId } from '@kiwi/raft-core';
import { encodeSkipEntry } from '@kiwi/state-machine';
import type { OpenBatches } from '../batching/open-batches.ts';
import type { Clocks } from '../clock/clocks.ts';
import type { Host } from '../cluster/host.ts';
import { peerMessage } from '../messages/catalog.ts';

/** A follower waits this long for its leader's decision. The leader may be replaying its log. */
const decisionTimeoutMs = 60_000;

export interface CommandSkippingHost extends Host<
  'clock' | 'stateMachine' | 'consensus' | 'peers' | 'logger'
> {
  /** The ids of the commands that the operator wants to be skipped. Default: none. */
  readonly skipCommands?: readonly string[];
  readonly openBatches: OpenBatches;
  readonly clocks: Clocks;
}

/** Takes the operator's request to skip a command through the log; see `SkippedCommands`. */
export class CommandSkipping {
  readonly #host: CommandSkippingHost;
  /** The ids that this node has appended, each with its term. */
  readonly #appended = new Set<string>();
  /**
   * Since this time, this node has awaited a decision from another leader. It is null while it does
   * not.
   */
  #awaitedSinceMs: number | null = null;
  #needsCheckpoint = false;

  constructor(host: CommandSkippingHost) {
    this.#host = host;
    const { skips } = host.stateMachine;
    skips.request(host.skipCommands ?? []);
    skips.onSkipped((command) => {
      host.logger.warn('command_skipped', { ...command });
      this.#needsCheckpoint = true;
    });
  }

  /** A member that was away learns what was skipped, before it meets these commands in the log. */
  peerConnected(peer: NodeId): void {
    const { stateMachine, peers } = this.#host;
    const ids = stateMachine.skips.list();
    if (ids.length > 0) peers.send(peer, ...peerMessage.skipped.of(ids));
  }

  told(ids: readonly string[]): void {
    const { skips } = this.#host.stateMachine;
    for (const id of ids) skips.decided(id);
  }

  /** Call it ten times a second. */
  refresh(): void {
    const { stateMachine, consensus } = this.#host;
    const { awaited } = stateMachine.skips;
    if (consensus.isLeader) for (const id of awaited) this.#append(id);
    if (awaited.length > 0 && consensus.leader !== null && !consensus.isLeader) this.#await();
    else this.#awaitedSinceMs = null;
    if (this.#needsCheckpoint && !stateMachine.isPaused) this.#afterSkipping();
  }

  #append(id: string): void {
    const { consensus, clocks } = this.#host;
    const { raft } = consensus;
    const attempt = `${raft.term} ${id}`;
    if (this.#appended.has(attempt)) return;
    if (raft.offer([encodeSkipEntry(id, clocks.now())]) === 'accepted') this.#appended.add(attempt);
  }

  #await(): void {
    const { clock, stateMachine, openBatches } = this.#host;
    this.#awaitedSinceMs ??= clock.now();
    if (clock.now() - this.#awaitedSinceMs < decisionTimeoutMs) return;
    this.#awaitedSinceMs = null;
    stateMachine.skips.giveUp();
    openBatches.requestTick(0);
  }

  /** After a checkpoint, a restart does not meet the command again. */
  #afterSkipping(): void {
    const { raft, node } = this.#host.consensus;
    this.#needsCheckpoint = false;
    for (const { id } of raft.membership.members) if (id !== node) this.peerConnected(id);
    // The event `snapshotFailed` reports errors.
    raft.snapshot().catch(() => undefined);
  }
}
