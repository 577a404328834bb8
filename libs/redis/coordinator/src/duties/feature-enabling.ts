import type { NodeId } from '@kiwi/raft-core';
import { encodeFeaturesEntry, logFeatures } from '@kiwi/state-machine';
import type { KeyspaceView, LogFeature } from '@kiwi/state-machine';
import type { Clocks } from '../clock/clocks.ts';
import type { Host } from '../cluster/host.ts';
import { peerMessage } from '../messages/catalog.ts';

export interface FeatureEnablingHost extends Host<
  'stateMachine' | 'consensus' | 'logFeatures' | 'peers' | 'logger'
> {
  readonly keyspace: Pick<KeyspaceView, 'disk' | 'diskSettings'>;
  readonly clocks: Clocks;
  /** Whether a member has announced its features since this node started. Default: all have. */
  readonly hasAnnounced?: (member: NodeId) => boolean;
}

/** The leader enables log features through the log, as soon as all members support them. */
export class FeatureEnabling {
  readonly #host: FeatureEnablingHost;
  /** The features that this node has appended since it became the leader. */
  #appended: readonly LogFeature[] = [];
  /** The members that have asked for the limits of size. */
  readonly #onDisk = new Set<NodeId>();

  constructor(host: FeatureEnablingHost) {
    this.#host = host;
    host.stateMachine.features.onEnabled((features) =>
      host.logger.info('log_features_enabled', { features }),
    );
  }

  /** Call it before any batch is sent, so that the first command already follows the new rules. */
  leaderChanged(): void {
    this.#appended = [];
    this.refresh();
  }

  /** Whether a feature is enabled for the entry that this leader appends next. */
  isInLog(feature: LogFeature): boolean {
    return this.#host.stateMachine.features.has(feature) || this.#appended.includes(feature);
  }

  /** Call it ten times a second on a follower, because messages get lost and leaders change. */
  askForLimits(): void {
    const { consensus, stateMachine, peers } = this.#host;
    if (consensus.leader === null || stateMachine.features.has('sizeLimits')) return;
    if (this.#isOnDisk) peers.send(consensus.leader, ...peerMessage.onDisk.of());
  }

  /** Another member has a budget or data on disk, so it needs the limits of size. */
  limitsAsked(member: NodeId): void {
    if (this.#isMember(member)) this.#onDisk.add(member);
  }

  /**
   * Call it ten times a second.
   * @param isFinalizing whether the operator wants the features that members hold
   */
  refresh(isFinalizing = false): void {
    const { consensus, stateMachine, clocks } = this.#host;
    if (!consensus.isLeader) return;
    const isMissing = (feature: LogFeature): boolean =>
      feature !== 'indexes' &&
      (feature !== 'sizeLimits' || this.#isOnDisk || this.#isAnotherOnDisk) &&
      !stateMachine.features.has(feature) &&
      !this.#appended.includes(feature);
    const features = logFeatures.filter(
      (one) => isMissing(one) && this.#mayEnable(one, isFinalizing),
    );
    // A removed member gets entries until it knows of its removal, and may run an older release.
    if (features.length === 0 || consensus.raft.status.hasPartingPeers === true) return;
    if (consensus.raft.offer([encodeFeaturesEntry(features, clocks.now())]) !== 'accepted') return;
    this.#appended = [...this.#appended, ...features];
  }

  get #isOnDisk(): boolean {
    const { disk, diskSettings } = this.#host.keyspace;
    return disk !== null || diskSettings.memoryBytes !== null;
  }

  get #isAnotherOnDisk(): boolean {
    for (const member of this.#onDisk) if (!this.#isMember(member)) this.#onDisk.delete(member);
    return this.#onDisk.size > 0;
  }

  #isMember(member: NodeId): boolean {
    return this.#host.consensus.raft.membership.members.some(({ id }) => id === member);
  }

  #mayEnable(feature: LogFeature, isFinalizing: boolean): boolean {
    const { consensus, logFeatures: support, hasAnnounced = () => true } = this.#host;
    if (support.isSupported(feature)) return true;
    if (isFinalizing) return support.unsupportedBy(feature, true).length === 0;
    // A new log holds only the entry with which a leader begins.
    const isNewLog = consensus.raft.status.lastIndex === 1;
    return isNewLog && support.isSupportedByFounders(feature, hasAnnounced);
  }
}
