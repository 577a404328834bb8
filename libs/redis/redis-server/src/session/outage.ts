import type { Services } from './server-context.ts';

export interface OutageContext extends Services<'coordinator'> {
  readonly shards: {
    readonly index: number;
    readonly count: number;
    readonly isServing: boolean;
    readonly users: { readonly failingMs: number };
  } | null;
}

/** Whether an error line, without its `-`, says that the cluster could not serve the command. */
export function isOutageError(line: string): boolean {
  return /^(?:CLUSTERDOWN|INDETERMINATE) /.test(line);
}

/** Whether this process has not heard of the cluster for the time-out of a request. */
export function isStranded({ coordinator, shards }: OutageContext): boolean {
  if (shards === null || isInUse(shards)) return coordinator.isStranded;
  // A process that only forwards has no leader, but asks shard 0 for the users every second.
  return shards.users.failingMs >= coordinator.requestTimeoutMs;
}

/** Whether the writes that run in this process must wait for a leader now. */
export function lacksLeader({ coordinator, shards }: OutageContext): boolean {
  return (shards === null || isInUse(shards)) && coordinator.leader === null;
}

/** No client depends on a group that is not in use, and a new one has no leader at first. */
function isInUse({ isServing, index, count }: NonNullable<OutageContext['shards']>): boolean {
  return isServing && index < count;
}
