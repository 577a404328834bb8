import type { ClientGroup } from '../clients/client-group.ts';
import { withClient } from '../clients/simulated-client.ts';
import type { SimulatedClient } from '../clients/simulated-client.ts';
import type { Choice } from '../plan/choice.ts';
import type { Settings } from '../plan/plan.ts';
import type { Stage } from '../stage/stage.ts';

/** Clients that use one feature on keys of their own. Each seed enables a random subset. */
export interface Workload extends Choice {
  /** What all machines of a run with this workload have, beside the settings of the plan. */
  readonly settings?: Readonly<Settings>;
  /** Starts the clients. */
  start(stage: Stage): RunningWorkload;
}

/** The methods throw a `Violation` when Kiwi has broken a promise. */
export interface RunningWorkload {
  /** The number of operations that the clients have begun. */
  readonly operations: number;
  /**
   * Runs each kind of command once through this address, while a majority is connected. If one
   * fails, it throws a violation of `liveness`, and the run calls it again until its time is up.
   */
  probe(address: string): Promise<void>;
  /** Ends the clients. It resolves when none has an operation in flight. */
  stop(): Promise<void>;
  /** Reads the final state from the healed cluster, and checks the whole history. */
  check(): Promise<void>;
}

export interface Checks {
  /** Runs each kind of command on a key that has no history. It is called for each shard. */
  readonly probe: (client: SimulatedClient, key: string) => Promise<void>;
  /** By default, it stops the group. */
  readonly stop?: () => Promise<void>;
  readonly check: () => Promise<void>;
}

const probePatienceMs = 5_000;

/** The running workload of a group of clients. */
export function running(stage: Stage, group: ClientGroup, checks: Checks): RunningWorkload {
  let probes = 0;
  return {
    get operations() {
      return group.operations;
    },
    probe: (address) => {
      const name = `${group.name}-probe-${++probes}`;
      const patienceMs = stage.plan.requestTimeoutMs + probePatienceMs;
      return withClient(stage, name, { address, patienceMs }, async (client) => {
        for (const key of stage.cluster.slots.keyPerShard(name).values())
          await checks.probe(client, key);
      });
    },
    stop: checks.stop ?? (() => group.stop()),
    check: checks.check,
  };
}
