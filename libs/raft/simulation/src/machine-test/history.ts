import type { SeededRandom } from '@kiwi/kernel/testing';
import type { Entry, NodeId } from '@kiwi/raft-core';
import type { SimulatedStateMachine } from '../application/simulated-state-machine.ts';
import { SimulatedCluster } from '../cluster/simulated-cluster.ts';
import { Nemesis } from '../swarm/nemesis.ts';
import { drawPlan, withLaterAdditions } from '../swarm/plan.ts';
import { Workload } from '../swarm/workload.ts';

/** A call that a node has made to its state machine. */
export interface Call {
  /** The id is null if the process died in the step in which it started. */
  readonly node: { readonly id: NodeId | null };
  readonly type: 'start' | 'apply' | 'snapshot' | 'restore';
  /** The number of commands in the state after the call. */
  readonly count: number;
}

/** What the state machines of one simulated run were asked to do. */
export interface History {
  /** The committed commands. */
  readonly entries: Entry[];
  readonly calls: Call[];
}

/** The commands are spread over this many election time-outs, so that faults fall between them. */
const timeoutsPerRun = 15;

/**
 * Simulates a cluster under faults until it has committed at least so many commands. A state
 * machine has no influence on Raft. So a real one can receive the calls afterwards, and may take
 * real time for them.
 */
export function recordHistory(random: SeededRandom, commands: number): History {
  const plan = withLaterAdditions(drawPlan(random), random);
  const history: History = { entries: [], calls: [] };
  const cluster = new SimulatedCluster({
    ...plan,
    seed: random.uint32(),
    stateMachine: () => new Recorder(history),
  });
  const spanMs = timeoutsPerRun * plan.timing.electionTimeoutMaxMs;
  const requestEveryMs = (spanMs / commands) * plan.workload.batchMax;
  const workload = new Workload(
    cluster,
    { ...plan.workload, readShare: 0, requestEveryMs },
    random.fork(),
  );
  const nemesis = new Nemesis(cluster, plan.nemesis, random.fork());
  const isDone = () => {
    for (const { id, stateMachine } of cluster.nodes) {
      if (stateMachine instanceof Recorder) stateMachine.id = id;
    }
    return history.entries.length >= commands;
  };
  workload.start();
  nemesis.start();
  cluster.runUntil(isDone, 3 * spanMs);
  nemesis.stop();
  for (const { id } of cluster.nodes) cluster.crash(id);
  cluster.recover();
  cluster.runUntil(isDone, 100 * spanMs);
  workload.stop();
  cluster.demandConvergence();
  return history;
}

class Recorder implements SimulatedStateMachine {
  id: NodeId | null = null;
  readonly #history: History;
  #count = 0;

  constructor(history: History) {
    this.#history = history;
    this.#note('start');
  }

  apply(entries: readonly Entry[]): void {
    for (const entry of entries) this.#history.entries[this.#count++] = entry;
    this.#note('apply');
  }

  snapshot(): Uint8Array {
    this.#note('snapshot');
    return Buffer.from(String(this.#count));
  }

  restore(bytes: Uint8Array): void {
    this.#count = Number(Buffer.from(bytes).toString());
    this.#note('restore');
  }

  #note(type: Call['type']): void {
    this.#history.calls.push({ node: this, type, count: this.#count });
  }
}
