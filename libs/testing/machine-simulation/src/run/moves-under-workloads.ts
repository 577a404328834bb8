import type { Stage } from '../stage/stage.ts';
import type { RunningWorkload } from '../workloads/workload.ts';

/**
 * Lets the soak count, for each workload, the runs in which slots have changed their owner between
 * two of its operations. Call the result before the clients stop.
 */
export function countMovesUnder(
  { cluster, reached }: Stage,
  running: ReadonlyMap<string, RunningWorkload>,
): () => void {
  /** By workload: how many operations it had begun at the first move after its start. */
  const before = new Map<string, number>();
  const stop = cluster.slots.onStep((step) => {
    if (step.name !== 'ACTIVATE') return;
    for (const [name, { operations }] of running)
      if (operations > 0 && !before.has(name)) before.set(name, operations);
  });
  return () => {
    stop();
    for (const [name, { operations }] of running)
      if (operations > (before.get(name) ?? Infinity)) reached(`slots move under ${name}`);
  };
}
