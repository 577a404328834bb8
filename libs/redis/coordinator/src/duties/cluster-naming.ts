import { clusterFrame, pinFrame } from '@kiwi/state-machine';
import type { EncodedFrame } from '@kiwi/state-machine';
import type { Host } from '../cluster/host.ts';
import type { CoordinatorOptions } from '../coordinator-options.ts';
import type { LogSubmitter } from '../submitting/log-submitter.ts';

export interface ClusterNamingHost
  extends
    Host<'stateMachine' | 'logFeatures'>,
    Pick<CoordinatorOptions, 'newClusterId' | 'pinning'> {
  readonly log: LogSubmitter;
}

/** Gives the cluster an id through the log, once, and logs the databases that it pins. */
export class ClusterNaming {
  readonly #host: ClusterNamingHost;
  #isUnderWay = false;

  constructor(host: ClusterNamingHost) {
    this.#host = host;
  }

  /** Call it on the leader, ten times a second. */
  refresh(): void {
    if (!this.#isUnderWay) this.#name();
    if (!this.#isUnderWay) this.#pinInOnlyShard();
  }

  /**
   * The list of a shard shares an entry with its id, so whoever knows the id knows the list. It
   * waits for no announcement: a founder that cannot apply it must stop, because it would misplace
   * keys.
   */
  #name(): void {
    const { newClusterId, stateMachine, logFeatures, pinning } = this.#host;
    if (newClusterId === undefined || stateMachine.cluster.id !== '') return;
    if (!logFeatures.isSupported('clusterId')) return;
    const id = newClusterId();
    const databases = pinning?.hasShards === true ? pinning.databases : [];
    const pin = databases.length > 0 ? [pinFrame.of({ isFounding: true, databases })] : [];
    this.#submit([...pin, clusterFrame.of({ id })]);
  }

  /** The list changes nothing here, but a restore into several shards needs it. */
  #pinInOnlyShard(): void {
    const { stateMachine, logFeatures, pinning } = this.#host;
    if (pinning === undefined || pinning.hasShards || pinning.databases.length === 0) return;
    const { databases } = pinning;
    if (databases.join() === stateMachine.pinned.list.join()) return;
    if (!logFeatures.isSupported('pinnedDatabases')) return;
    this.#submit([pinFrame.of({ isFounding: false, databases })]);
  }

  #submit(frames: readonly EncodedFrame[]): void {
    this.#isUnderWay = true;
    const over = () => (this.#isUnderWay = false);
    this.#host.log.submitOwn(frames, { applied: over, lost: over });
  }
}
