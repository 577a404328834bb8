import type { DirectoryOrigin } from '@kiwi/data-directory';

/**
 * Whether the member's data can be trusted.
 *
 * - `sound`: nothing speaks against them. They may be empty.
 * - `rebuilding`: the member has lost or given up its directory, and does not count yet.
 * - `diverged`: a quorum has other data. The member still votes, because its log is sound.
 * - `discarded`: it has diverged, and its next start moves the files aside.
 * - `oldCopy`: a peer knows of entries that it has lost, and its next start moves the files aside.
 * - `forked`: a leader contradicts what it has committed. Only the operator may give that up.
 */
export const dataStates = [
  'sound',
  'rebuilding',
  'diverged',
  'discarded',
  'oldCopy',
  'forked',
] as const;

/**
 * Where the commands of this process's clients run. Without shards, it is always `serving`.
 *
 * - `serving`: they run on this member.
 * - `catchingUp`: they are forwarded. The member has no role, or is behind since it got one.
 * - `forwarding`: they are forwarded for another reason, such as a backlog from loading.
 */
export const serviceStates = ['serving', 'catchingUp', 'forwarding'] as const;

/** How a run of the member ends. */
export type MemberEnd =
  /** The process ends. With shards, the supervisor starts it again unless the machine stops. */
  | { readonly action: 'stop'; readonly reason: string | Error }
  /** The member is assembled again in this process. */
  | { readonly action: 'restart'; readonly reason: string }
  /** The node stops, and leaves its directory to a supervisor with shards. */
  | { readonly action: 'rejoinWithShards'; readonly reason: string }
  /** A member with a higher id takes over the ports and the clients. */
  | { readonly action: 'replace' };

/** The state of one run of a member. Only `step` changes it. */
export interface MemberState {
  readonly hasShards: boolean;
  readonly data: (typeof dataStates)[number];
  readonly service: (typeof serviceStates)[number];
  /** It is null while the run goes on. */
  readonly end: MemberEnd | null;
}

interface MemberStart {
  readonly origin: DirectoryOrigin;
  readonly hasShards: boolean;
  /** Whether it takes the place of an outdated member in a running process. */
  readonly isReplacement: boolean;
}

export function initialState({ origin, hasShards, isReplacement }: MemberStart): MemberState {
  const withShards = isReplacement ? 'catchingUp' : 'forwarding';
  return {
    hasShards,
    data: origin === 'cleared' ? 'rebuilding' : 'sound',
    service: hasShards ? withShards : 'serving',
    end: null,
  };
}

/** Whether a quorum has found the member's data wrong. */
export function hasDiverged({ data }: MemberState): boolean {
  return data === 'diverged' || data === 'discarded';
}

/** Whether the member must show its data to no client, not even for a stale read. */
export function refusesClients(state: MemberState): boolean {
  return hasDiverged(state) || state.data === 'forked';
}

/** Whether the next start moves the files aside, so that nothing is worth saving. */
export function hasGivenUpData({ data }: MemberState): boolean {
  return data === 'discarded' || data === 'oldCopy';
}
