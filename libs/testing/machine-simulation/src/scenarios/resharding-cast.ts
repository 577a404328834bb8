// What happens in the scenarios about moving slots.
import type { MoveStep } from '../machines/slot-history.ts';
import { Resharder } from '../operator/resharding.ts';
import type { Stage } from '../stage/stage.ts';
import { nextStep, untilServing } from '../stage/waiting.ts';
import { Violation } from '../violation.ts';

const stepMsMax = 200_000;

/** Restarts the machines with this many processes. The former `Cast` is dead afterwards. */
export async function setProcesses(stage: Stage, count: number): Promise<void> {
  await new Resharder(stage).setProcesses(count);
  await untilServing(stage);
  await stage.scheduler.sleep(2_000);
}

/** Resolves when the cluster has accepted the change. The first steps may be over by then. */
export function beginResharding(stage: Stage, shards: number): Promise<void> {
  return new Resharder(stage).start(shards);
}

/** Resolves when all slots have moved. Emptied shards are retired two minutes later. */
export async function reshard(stage: Stage, shards: number): Promise<void> {
  await beginResharding(stage, shards);
  await new Resharder(stage).untilMoved();
}

/**
 * Resolves right after the first member has applied this step, before any message of it arrives.
 * Call it before the change begins. Returns the shard whose log has the step.
 *
 * @param key only the move of its slot counts
 */
export async function untilStep(stage: Stage, step: MoveStep, key?: string): Promise<number> {
  const shard = await nextStep(stage, step, stepMsMax, key);
  if (shard === null) throw new Violation('liveness', `no ${step} has come`);
  return shard;
}
