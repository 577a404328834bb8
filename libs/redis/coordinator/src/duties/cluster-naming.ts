import { clusterFrame, pinBeginFrame, pinFrame } from '@kiwi/state-machine';
import type { EncodedFrame } from '@kiwi/state-machine';
import type { Host } from '../cluster/host.ts';
import type { CoordinatorOptions } from '../coordinator-options.ts';
import type { LogSubmitter } from '../submitting/log-submitter.ts';

export interface ClusterNamingHost
  extends Host<'stateMachine'>, Pick<CoordinatorOptions, 'newClusterId' | 'pinnedDatabases'> {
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
    const { newClusterId, stateMachine, pinnedDatabases = [] } = this.#host;
    if (newClusterId === undefined || stateMachine.cluster.id !== '') return;
    const id = newClusterId();
    // A shard that is added later has no slots yet, and gets its list from shard 0.
    const { isAlone, slots } = stateMachine.slots;
    const databases = !isAlone && slots.length > 0 ? pinnedDatabases : [];
    const pin = databases.length > 0 ? [pinFrame.of({ isFounding: true, databases })] : [];
    this.#submit([...pin, clusterFrame.of({ id })]);
  }

  /**
   * The list changes nothing here until the cluster gets more shards. The setting only adds to it,
   * so leaders with different values do not undo each other.
   */
  #pinInOnlyShard(): void {
    const { stateMachine, pinnedDatabases = [] } = this.#host;
    const { pinned, slots, resharding } = stateMachine;
    if (!slots.isAlone || resharding.isRunning) return;
    const missing = pinnedDatabases.filter((database) => !pinned.list.includes(database));
    if (missing.length === 0) return;
    const pin = (database: number) => ({ database, isPinned: true, isOfSetting: true });
    this.#submit(missing.map((database) => pinBeginFrame.of(pin(database))));
  }

  #submit(frames: readonly EncodedFrame[]): void {
    this.#isUnderWay = true;
    const over = () => (this.#isUnderWay = false);
    this.#host.log.submitOwn(frames, { applied: over, lost: over });
  }
}
