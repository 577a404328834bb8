import type { MemberView } from '../node-view.ts';
import { noPubSubPeers } from '../pubsub/member.ts';
import type { Member } from '../pubsub/member.ts';

/** A reachable voter, for `NodeView.members`. */
export const memberView = (id: string, more: Partial<MemberView> = {}): MemberView => ({
  id,
  host: `host${id}`,
  port: 7000 + Number(id),
  role: 'voter',
  reachable: true,
  contactMs: null,
  ackedIndex: null,
  unsentBytes: 0,
  ...more,
});

/** A member with an empty log, for the specs of pub/sub. */
export function standInMember(node: number, changes: Partial<Member> = {}): Member {
  return {
    shard: 0,
    node,
    incarnation: 1,
    peers: noPubSubPeers,
    subscribers: { changed: () => undefined, allChanged: () => undefined },
    scriptsInFlight: { hasAny: false, after: (done) => done() },
    strandedAfterMs: 10_000,
    leader: () => String(node),
    isStandby: () => false,
    isServing: () => true,
    logRoute: '0',
    revocations: () => 0,
    finishedIndex: () => 0,
    mayBeBehind: () => false,
    isBehind: () => false,
    reachReadPoint: () => Promise.resolve(true),
    logStamp: () => ({ route: '0', position: 1, after: '', label: '' }),
    ...changes,
  };
}
