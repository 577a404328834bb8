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

export async function catchUpBriefly({
  access,
  clock,
}: Services<'access' | 'clock'>): Promise<null> {
  await withTimeout(clock, catchUpMsMax, access.catchUp.run()).catch(() => null);
  return null;
}
