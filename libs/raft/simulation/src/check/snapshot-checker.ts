import type { Entry, LogIndex, SnapshotMeta, Term } from '@kiwi/raft-core';
import type { SimulatedStateMachine } from '../application/simulated-state-machine.ts';
import type { CommittedLog } from './committed-log.ts';
import type { MembershipChecker } from './membership-checker.ts';
import type { ObservedNode } from './observed-node.ts';
import { violated } from './violation-error.ts';

/**
 * A snapshot replaces the log up to its index. It must have the same state and the same members,
 * and entries may be deleted only after the snapshot is durable.
 */
export class SnapshotChecker {
  readonly #committed: CommittedLog;
  readonly #memberships: MembershipChecker;
  readonly #stateMachine: SimulatedStateMachine | null;
  /** The digest of the state after applying all committed entries up to each index. */
  readonly #digests = new Map<LogIndex, string>();

  /** @param stateMachine a separate instance; null to skip the comparison of states */
  constructor(
    committed: CommittedLog,
    memberships: MembershipChecker,
    stateMachine: SimulatedStateMachine | null,
  ) {
    this.#committed = committed;
    this.#memberships = memberships;
    this.#stateMachine = stateMachine;
  }

  /** Call for each entry that becomes committed. */
  committed(entry: Entry): void {
    const reference = this.#stateMachine;
    if (reference?.digest === undefined) return;
    if (entry.kind === 'command') reference.apply([entry]);
    this.#digests.set(entry.index, reference.digest());
  }

  /** Call when a node takes a snapshot of its state machine. */
  saving(node: ObservedNode, snapshot: SnapshotMeta, digest: string | null): void {
    if (snapshot.index !== node.appliedIndex) {
      violated(
        'snapshot-state',
        `${node.id} has applied ${node.appliedIndex}, not ${snapshot.index}`,
      );
    }
    this.loaded(node, snapshot, digest);
  }

  /** Call after a node's state machine has loaded a snapshot. */
  loaded(node: ObservedNode, snapshot: SnapshotMeta, digest: string | null): void {
    const { index, term } = snapshot;
    const truth = this.#committed.entry(index);
    if (truth?.term !== term) {
      violated(
        'snapshot-state',
        `${node.id}: a snapshot of ${index}@${term}, which is not committed`,
      );
    }
    const expected = this.#digests.get(index);
    if (expected !== undefined && digest !== null && digest !== expected) {
      violated(
        'snapshot-state',
        `${node.id}: the snapshot at ${index} is ${digest}, not ${expected}`,
      );
    }
    this.#memberships.carrying(node, snapshot);
  }

  /** Call when a snapshot has durably become a node's newest one. */
  saved(node: ObservedNode, before: SnapshotMeta | null, after: SnapshotMeta): void {
    if (before !== null && after.index <= before.index) {
      violated(
        'snapshot-monotonic',
        `${node.id}: ${after.index} takes the place of ${before.index}`,
      );
    }
  }

  /**
   * Call before entries up to `index` are deleted. `needed`: the indexes of the snapshots that
   * peers are receiving.
   */
  compacting(node: ObservedNode, index: LogIndex, term: Term, needed: readonly LogIndex[]): void {
    const covered = node.snapshot?.index ?? 0;
    if (index > covered) {
      violated('snapshot-durable', `${node.id} forgets ${index}, its snapshot ends at ${covered}`);
    }
    if (node.disk.durableLog.lastIndex < index) {
      violated('snapshot-durable', `${node.id} forgets ${index} before it is on its disk`);
    }
    if (this.#committed.entry(index)?.term !== term) {
      violated(
        'snapshot-state',
        `${node.id} forgets up to ${index}@${term}, which is not committed`,
      );
    }
    const sent = needed.find((snapshotIndex) => index > snapshotIndex);
    if (sent !== undefined) {
      violated(
        'compacted-needed',
        `${node.id} forgets ${index}; a peer is being sent the snapshot at ${sent}`,
      );
    }
  }
}
