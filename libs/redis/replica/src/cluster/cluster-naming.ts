import { encodeCluster } from '@kiwi/state-machine';
import type { KiwiStateMachine } from '@kiwi/state-machine';
import type { LogSubmitter } from '../operations/log-submitter.ts';
import type { LogFeatures } from './log-features.ts';

export interface ClusterNamingHost {
  /** Creates an id for a new cluster. Without it, the cluster gets none. */
  readonly newClusterId?: () => string;
  readonly stateMachine: KiwiStateMachine;
  readonly logFeatures: LogFeatures;
  readonly log: LogSubmitter;
}

/** Gives the cluster an id through the log, once. */
export class ClusterNaming {
  readonly #host: ClusterNamingHost;
  #isUnderWay = false;

  constructor(host: ClusterNamingHost) {
    this.#host = host;
  }

  /** Call it on the leader, ten times a second. */
  refresh(): void {
    const { newClusterId, stateMachine, logFeatures, log } = this.#host;
    if (newClusterId === undefined || this.#isUnderWay || stateMachine.cluster.id !== '') return;
    if (!logFeatures.isSupported('clusterId')) return;
    this.#isUnderWay = true;
    const id = newClusterId();
    const over = () => (this.#isUnderWay = false);
    const applied = () => {
      stateMachine.cluster.name(id);
      over();
    };
    log.submitOwn([{ db: 0, frame: encodeCluster(id) }], applied, over);
  }
}
