import { hasDiverged, refusesClients } from './member-state.ts';
import type { MemberEnd, MemberState } from './member-state.ts';

/** What the process of a shard sees of its member, ten times a second. */
export interface ShardFacts {
  /** Whether it has a log, and is a voter or a learner that clients may use. */
  readonly hasRole: boolean;
  /** Whether it has applied all that it knows to be committed. */
  readonly hasApplied: boolean;
  /** Whether anything else keeps clients away, such as a backlog or a newer member. */
  readonly isHeldBack: boolean;
}

/** What the disk, the peers, Raft and the operator report. */
export type MemberEvent =
  /** The cluster has recorded that this member runs in another directory than it had. */
  | { readonly type: 'directoryReplaced' }
  /** It counts again, and has reached a read index. */
  | { readonly type: 'rebuilt' }
  /** The digests of a quorum differ from its own. */
  | { readonly type: 'outvoted' }
  /** A leader has committed other entries than this member, which has no leader of its own. */
  | { readonly type: 'contradicted' }
  /** It follows a leader, or leads. */
  | { readonly type: 'leaderFound' }
  /** The operator has removed all other members, and so has decided that this one is right. */
  | { readonly type: 'onlyMemberLeft' }
  /** Its directory now says that the next start must move the files aside. */
  | { readonly type: 'divergedDataGivenUp' }
  | { readonly type: 'oldCopyGivenUp' }
  /** A sound checkpoint or a higher incarnation is ready for the next start. */
  | { readonly type: 'repairPrepared' }
  /** The node has created a cluster. */
  | { readonly type: 'founded' }
  /** The other members know this node as a machine with shards. */
  | { readonly type: 'shardsExpected' }
  | { readonly type: 'shardObserved'; readonly facts: ShardFacts }
  /** Its shard has removed it, or has got a new group, and its clients have moved on. */
  | { readonly type: 'outdated' }
  /** A client has sent SHUTDOWN. */
  | { readonly type: 'shutdownRequested' }
  | { readonly type: 'signalled'; readonly signal: string }
  /** Another site has taken over. */
  | { readonly type: 'superseded'; readonly error: Error }
  | { readonly type: 'failed'; readonly error: Error };

export type MemberEffect =
  | 'recordRebuild'
  | 'finishRebuild'
  /** Asks the leader to make the member a learner, until it may give up its data. */
  | 'askForRebuild'
  /** Sends the clients to the own member, or away from it. */
  | 'rerouteClients'
  /** Asks the supervisor to stop the processes of all shards. */
  | 'stopMachine'
  /** Carries out `MemberState.end`. */
  | 'end';

export interface Step {
  readonly state: MemberState;
  readonly effects: readonly MemberEffect[];
}

/** Decides whether a member serves, gives up its data, restarts or stops. It is a pure function. */
export function step(state: MemberState, event: MemberEvent): Step {
  const { data, hasShards } = state;
  switch (event.type) {
    case 'directoryReplaced':
      return data === 'sound' ? withData(state, 'rebuilding', 'recordRebuild') : unchanged(state);
    case 'rebuilt':
      return data === 'rebuilding' ? withData(state, 'sound', 'finishRebuild') : unchanged(state);
    case 'outvoted':
      if (data === 'oldCopy') return withData(state, 'discarded');
      // The digests of another history say nothing about this one.
      return refusesClients(state)
        ? unchanged(state)
        : withData(state, 'diverged', 'askForRebuild');
    case 'contradicted':
      return data === 'sound' ? withData(state, 'forked') : unchanged(state);
    case 'leaderFound':
      return data === 'forked' ? withData(state, 'sound') : unchanged(state);
    case 'onlyMemberLeft':
      return data === 'diverged' ? withData(state, 'sound') : unchanged(state);
    case 'divergedDataGivenUp':
      return restarted({ ...state, data: 'discarded' });
    case 'oldCopyGivenUp':
      return restarted({ ...state, data: hasDiverged(state) ? 'discarded' : 'oldCopy' });
    case 'repairPrepared':
      return restarted(state);
    case 'founded':
      if (hasShards) return unchanged(state);
      return ended(state, { action: 'restart', reason: 'founded a cluster' });
    case 'shardsExpected':
      return hasShards ? unchanged(state) : rejoining(state);
    case 'shardObserved':
      return hasShards ? observed(state, event.facts) : unchanged(state);
    case 'outdated':
      return hasShards ? ended(state, { action: 'replace' }) : unchanged(state);
    case 'shutdownRequested':
      if (hasShards) return { state, effects: ['stopMachine'] };
      return ended(state, { action: 'stop', reason: 'SHUTDOWN' });
    case 'signalled':
      return ended(state, { action: 'stop', reason: event.signal });
    case 'superseded': {
      const next = ended(state, { action: 'stop', reason: event.error });
      return hasShards ? { state: next.state, effects: ['stopMachine', ...next.effects] } : next;
    }
    case 'failed':
      return ended(state, { action: 'stop', reason: event.error });
  }
}

function unchanged(state: MemberState): Step {
  return { state, effects: [] };
}

function withData(state: MemberState, data: MemberState['data'], ...effects: MemberEffect[]): Step {
  return { state: { ...state, data }, effects };
}

/** The first cause counts. So Raft's failure on data that were given up is no fault. */
function ended(state: MemberState, end: MemberEnd): Step {
  return state.end === null ? { state: { ...state, end }, effects: ['end'] } : unchanged(state);
}

/** The next start completes a repair. With shards, the supervisor makes that start. */
function restarted(state: MemberState): Step {
  return ended(state, { action: state.hasShards ? 'stop' : 'restart', reason: 'repair' });
}

/** A restart that is under way would only bring the node back without shards. */
function rejoining(state: MemberState): Step {
  const action = 'rejoinWithShards';
  if (state.end?.action !== 'restart') return ended(state, { action, reason: 'repair' });
  return unchanged({ ...state, end: { action, reason: state.end.reason } });
}

function observed(state: MemberState, facts: ShardFacts): Step {
  const service = serviceBy(state, facts);
  if (service === state.service) return unchanged(state);
  const changesRoute = service === 'serving' || state.service === 'serving';
  return { state: { ...state, service }, effects: changesRoute ? ['rerouteClients'] : [] };
}

function serviceBy(state: MemberState, facts: ShardFacts): MemberState['service'] {
  if (!facts.hasRole || refusesClients(state)) return 'catchingUp';
  // A new voter may still replay old entries. Subscribers have got the messages of those through
  // another member, and would get them twice.
  if (state.service === 'catchingUp' && !facts.hasApplied) return 'catchingUp';
  return facts.isHeldBack ? 'forwarding' : 'serving';
}
