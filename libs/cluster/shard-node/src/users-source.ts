// How shard 0 serves the users and cluster-wide parameters that `UsersCopy` fetches.
import { createHash } from 'node:crypto';
import type { StoredUser } from '@kiwi/access-control';
import { adoptUsers, parameterLogOf, reachReadPoint } from '@kiwi/redis-server';
import { flag, integer, message, orMissing, orNull, repeated, rpc, text } from '@kiwi/rpc';
import type { ParameterChange, UsersView } from '@kiwi/state-machine';
import { storedRevocations } from './copies/revocation-copies.ts';
import type { MemberComponents } from './member-components.ts';
import type { PinnedAgreement } from './pinned-agreement.ts';
import type { ShardPeers } from './shard-peers.ts';

const users = repeated(
  message<StoredUser>({ name: text, rules: repeated(text), selectors: repeated(repeated(text)) }),
);
const changes = repeated(message<ParameterChange>({ name: text, value: orNull(text) }));

/** A voter of shard 0 reads linearizably. The request is the digest of the caller's users. */
export const readUsers = rpc(
  'readUsers',
  text,
  message({
    index: integer,
    digest: text,
    /** It is null if the caller has these users already. */
    users: orNull(users),
    /** They come with the users, unless there are none. */
    revocations: orMissing(storedRevocations),
    /** It is missing until the log has enabled them. */
    parameters: orMissing(changes),
    isFollowing: flag,
    subscribedBytes: integer,
    /** Those of shard 0. */
    enabledFeatures: repeated(text),
  }),
);
/** A voter of shard 0 logs configured users. The response is an error line or null. */
export const logUsers = rpc('adoptUsers', message({ users, replaces: flag }), orNull(text));
/** A voter of shard 0 logs cluster-wide parameters. The response is an error line or null. */
export const logParameters = rpc('logParameters', message({ changes }), orNull(text));

/** @param serving throws unless this process serves its shard */
export function serveUsers(
  peers: ShardPeers,
  serving: () => MemberComponents,
  agreement: PinnedAgreement,
): void {
  peers.serve(readUsers, async (knownDigest) => {
    const { coordinator, redis } = serving();
    const failure = await reachReadPoint(coordinator);
    if (failure !== null) throw new Error(failure);
    // The member may have applied the list of its cluster during this read.
    const fault = agreement.faultOf(coordinator.stateMachine);
    if (fault !== null) throw fault;
    const { users, followed, features, appliedIndex: index } = coordinator.stateMachine;
    const { revocations } = coordinator.stateMachine;
    const digest = `${cachedDigestOf(users)}${revocations.sharedVersion || ''}`;
    const { copy, isEnabled } = parameterLogOf(coordinator);
    return {
      index,
      digest,
      users: digest === knownDigest ? null : users.list(),
      revocations: digest === knownDigest ? undefined : (revocations.stored() ?? undefined),
      parameters: isEnabled ? copy.list : undefined,
      isFollowing: followed.isFollowing,
      subscribedBytes: redis.context.pubsub.census.loggedBytes,
      enabledFeatures: features.list(),
    };
  });
  peers.serve(logUsers, (offer) => adoptUsers(serving().coordinator, offer.users, offer.replaces));
  peers.serve(logParameters, ({ changes }) => {
    const log = parameterLogOf(serving().coordinator);
    if (!log.isEnabled) return 'TRYAGAIN This process cannot log parameters for shard 0';
    return changes.length === 0 ? null : log.change(changes);
  });
}

const digests = new WeakMap<UsersView, string>();

function cachedDigestOf(users: UsersView): string {
  return digests.getOrInsertComputed(users, () => {
    const cancel = users.onChanged(() => {
      digests.delete(users);
      cancel();
    });
    return digestOf(users.list());
  });
}

/** The digest of their JSON, which may be too large for the heap as one string. */
function digestOf(list: readonly StoredUser[]): string {
  const hash = createHash('sha256').update('[');
  list.forEach((user, i) => hash.update(`${i === 0 ? '' : ','}${JSON.stringify(user)}`));
  return hash.update(']').digest('hex');
}
