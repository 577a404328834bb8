import type { Membership, NodeId } from '@kiwi/raft-core';
import { newLogFeatures } from '@kiwi/state-machine';
import type { LogFeature } from '@kiwi/state-machine';

export interface LogFeaturesHost {
  readonly node: NodeId;
  membership(): Membership;
  /** Whether the log has enabled a feature. */
  isEnabled(feature: LogFeature): boolean;
  /** The features that a member supported when it last connected, without those that it holds. */
  featuresOf(member: NodeId): readonly string[];
  readonly hold?: FeatureHold | undefined;
}

/** With `cluster.finalize_upgrades = "manual"`, a member holds the features of its release. */
export interface FeatureHold {
  /** Whether this node has that setting. */
  readonly isManual: boolean;
  /** The features that another member has announced as held. */
  heldBy(member: NodeId): readonly string[];
  /** Whether shard 0 has finalized the upgrade, so that this shard must follow. */
  isLifted(): boolean;
  /** Whether the cluster began with this Raft group. Resharding creates later ones. */
  isFirstGroup(): boolean;
}

/**
 * The features that log entries may use. A node stops at an entry that it cannot decode, so entries
 * of a new kind are submitted only after every member has announced its support. This makes rolling
 * upgrades possible.
 *
 * For an absent member, its last announcement counts. A member that has not connected since this
 * node started supports no new feature. So the leader records supported features in the log
 * (`FeatureEnabling`), and from then on no announcement matters.
 */
export class LogFeatures {
  readonly #host: LogFeaturesHost;

  constructor(host: LogFeaturesHost) {
    this.#host = host;
  }

  /** Whether the log has enabled all features of this release. */
  get isFinalized(): boolean {
    return newLogFeatures.every((feature) => this.#host.isEnabled(feature));
  }

  /** Whether this node keeps the way back to the previous release open. */
  get isHolding(): boolean {
    return this.#host.hold?.isManual === true && !this.isFinalized && !this.#isLifted;
  }

  /** Whether every member supports a feature, including learners and voters about to leave. */
  isSupported(feature: LogFeature): boolean {
    if (!newLogFeatures.includes(feature) || this.#host.isEnabled(feature)) return true;
    return this.unsupportedBy(feature).length === 0;
  }

  /** The members that are not known to support a new feature, or that hold it. */
  unsupportedBy(feature: LogFeature, isFinalizing = this.#isLifted): readonly NodeId[] {
    const { node, featuresOf, hold } = this.#host;
    const { members, outgoing } = this.#host.membership();
    const supports = (id: NodeId) =>
      id === node
        ? isFinalizing || hold?.isManual !== true
        : featuresOf(id).includes(feature) || (isFinalizing && hold?.heldBy(id).includes(feature));
    return [...new Set([...members.map(({ id }) => id), ...outgoing])].filter(
      (id) => !supports(id),
    );
  }

  /**
   * Whether the leader of a log that is still empty may enable a feature. A new cluster has no
   * release to go back to, so nobody holds it. It has the release of the majority that founds it,
   * and does not wait for members that start later.
   */
  isSupportedByFounders(feature: LogFeature, hasAnnounced: (member: NodeId) => boolean): boolean {
    const isNewCluster = this.#host.hold?.isFirstGroup() === true;
    if (this.isHolding && !isNewCluster) return false;
    const lacking = this.unsupportedBy(feature, isNewCluster || this.#isLifted);
    const isMinority = 2 * lacking.length < this.#host.membership().members.length;
    return isMinority && !lacking.some(hasAnnounced);
  }

  get #isLifted(): boolean {
    return this.#host.hold?.isLifted() === true;
  }
}
