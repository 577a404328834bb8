import { CommandError } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { revision } from '@kiwi/keyspace';
import type { FollowedData } from './followed-data.ts';

interface ReplicaOfState {
  readonly followed: FollowedData;
  readonly slots: { readonly isBusy: boolean };
  readonly pinned: { readonly isChanging: boolean };
  readonly resharding: { readonly isRunning: boolean };
}

/** Each shard takes its own keys from the Redis, so no key may change its shard meanwhile. */
const keysMove =
  'ERR The cluster is changing its shards or pinned databases. Repeat REPLICAOF when that has ended';

/** Why REPLICAOF NO ONE is refused, as an error line, or null. */
function takeoverRefusalOf(followed: FollowedData): string | null {
  const { state } = followed;
  const isLoading = state?.data === 'partial' && state.loss === undefined;
  // Earlier revisions deleted the partial data instead.
  if (isLoading && followed.revision >= revision.ninth) return incompleteSync;
  // Before the first copy begins, the cluster still has its own data.
  if (state?.loss === undefined || state.data === 'none') return null;
  return lacksData(state.loss.reason, 'Send REPLICAOF with its address to copy everything again');
}

/** The error line for a takeover that would lose data. */
export function lacksData(reason: string, remedy: string): string {
  return `ERR Kiwi lacks data of the Redis that it follows: ${reason}. ${remedy}, or REPLICAOF NONE FORCE to take over without them`;
}

export const incompleteSync = lacksData(
  'a full sync is incomplete',
  'Wait for master_link_status:up',
);

/**
 * The logged command that makes the cluster follow a Redis. Sessions check and write it.
 *
 *     REPLICAOF <host> <port>
 *     REPLICAOF NO ONE
 *     REPLICAOF NONE FORCE     also when the cluster lacks data; needs the second revision
 */
export function replicaOf(state: ReplicaOfState): DataCommand {
  const { followed } = state;
  return {
    name: 'replicaof',
    arity: 3,
    flags: ['admin', 'noscript', 'stale'],
    group: 'server',
    categories: ['admin', 'slow', 'dangerous'],
    keys: [],
    since: '5.0.0',
    summary: 'Chooses the Redis that the cluster follows.',
    complexity: 'O(1)',
    isLogged: true,
    logFeature: 'following',
    work: 'constant',
    handler: (_, [, host = '', port = ''], reply) => {
      if (host === 'NO' && port === 'ONE') {
        const refusal = takeoverRefusalOf(followed);
        if (refusal !== null) throw new CommandError(refusal);
        followed.end(false);
      } else if (port === 'FORCE') followed.end(true);
      else if (state.slots.isBusy || state.pinned.isChanging || state.resharding.isRunning) {
        throw new CommandError(keysMove);
      } else followed.begin(host, Number(port));
      reply.ok();
    },
  };
}
