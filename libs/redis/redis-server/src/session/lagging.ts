import { withTimeout } from '@kiwi/kernel';
import type { Services } from './server-context.ts';

/** An operator must be able to look at a node that has lost its cluster. */
const catchUpMsMax = 1_000;

/** Whether another node may have confirmed a change that this one can fetch. */
export function mayLag({
  coordinator,
  node,
  persistence,
  shards,
}: Services<'coordinator' | 'node' | 'persistence' | 'shards'>): boolean {
  if (shards !== null) return true;
  if (!node.isMember || persistence.loading !== null || coordinator.isStranded) return false;
  return node.members.length > 1 || node.appliedIndex < node.lastIndex;
}

/** Whether this node may lag, and need not wait for an election to find out. */
export function mayCatchUp(
  context: Services<'coordinator' | 'node' | 'persistence' | 'shards'>,
): boolean {
  return mayLag(context) && (context.shards !== null || context.coordinator.leader !== null);
}

/** Resolves with whether the node has caught up in the time that an operator would wait. */
export function catchesUpSoon({ access, clock }: Services<'access' | 'clock'>): Promise<boolean> {
  return withTimeout(clock, catchUpMsMax, access.catchUp.run()).then(
    (failure) => failure === null,
    () => false,
  );
}

export async function catchUpBriefly(context: Services<'access' | 'clock'>): Promise<null> {
  await catchesUpSoon(context);
  return null;
}
