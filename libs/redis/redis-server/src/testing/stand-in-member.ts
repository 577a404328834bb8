import type { Member } from '../pubsub/member.ts';
import { noPubSubPeers } from '../pubsub/pubsub-peers.ts';

/** A member with an empty log, for the specs of pub/sub. */
export function standInMember(node: number, changes: Partial<Member> = {}): Member {
  return {
    ...{ shard: 0, node, incarnation: 1, peers: noPubSubPeers },
    isServing: () => true,
    finishedIndex: () => 0,
    logStamp: () => ({ route: '0', position: 1, after: '', label: '' }),
    ...changes,
  };
}
