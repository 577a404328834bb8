import { CliError, UnreachableError } from './cli-error.ts';
import { AdminClient } from './node/admin-client.ts';
import type { Difference, Member, NodeStatus, Readiness } from './node/admin-client.ts';
import { memberTargets } from './node/member-targets.ts';
import type { Target } from './node/target.ts';

export type Metrics = ReadonlyMap<string, number>;

/** What one member says about itself. Null fields: it did not answer in time, or refused. */
export interface MemberView {
  readonly member: Member;
  readonly status: NodeStatus | null;
  readonly readiness: Readiness | null;
  readonly metrics: Metrics | null;
  /** Why the member refused a part of this. */
  readonly refusal: string | null;
}

export interface ClusterView {
  /** The status from the leader, or from the node that was asked when no leader answers. */
  readonly status: NodeStatus;
  readonly members: readonly MemberView[];
}

/** Time for one member, so that a dead one does not delay the answer for long. */
const memberTimeoutMs = 600;
/** With shards, a machine gets the questions for many processes at once. */
export const shardTimeoutMs = 2_000;
/** Time for a member from which the others hear nothing. */
const failedMemberTimeoutMs = 300;

/** Whether the member finds its disk much slower than those of a majority. */
export function hasSlowDisk({ metrics }: MemberView): boolean {
  return metrics?.get('kiwi_disk_slow') === 1;
}

/** Asks the node at `target` for the members, and then all of them at once. */
export async function viewCluster(target: Target): Promise<ClusterView> {
  const asked = await new AdminClient(target, 5_000).status();
  const members = await Promise.all(
    asked.members.map(async (member) => {
      // The target's own address may differ from the one that the members use.
      if (member.node_id === asked.node_id) return viewMember(member, target, asked);
      const targets = memberTargets(target, asked, member.address);
      const views = await Promise.all(targets.map((one) => viewMember(member, one, asked)));
      return views.find(({ status }) => status !== null) ?? (views[0] as MemberView);
    }),
  );
  const leader = members.find(({ status }) => status?.role === 'leader');
  const status = leader?.status ?? asked;
  // Only the leader knows how far the others are.
  const known = new Map(status.members.map((member) => [member.node_id, member]));
  return {
    status,
    members: members.map((view) => ({
      ...view,
      member: known.get(view.member.node_id) ?? view.member,
    })),
  };
}

async function viewMember(member: Member, target: Target, asked: NodeStatus): Promise<MemberView> {
  const hasShards = asked.shard !== undefined;
  const timeoutMs = hasShards ? shardTimeoutMs : memberTimeoutMs;
  const client = new AdminClient(
    target,
    member.health === 'failed' ? failedMemberTimeoutMs : timeoutMs,
  );
  const refusals: string[] = [];
  const unlessFailed = <T>(answer: Promise<T>): Promise<T | null> =>
    answer.catch((error: unknown) => {
      const isRefusal = error instanceof CliError && !(error instanceof UnreachableError);
      if (isRefusal) refusals.push(error.message);
      return null;
    });
  const [status, readiness, metrics] = await Promise.all([
    unlessFailed(client.status()),
    unlessFailed(client.readiness(hasShards)),
    unlessFailed(client.metrics()),
  ]);
  // Another node may use the address by now.
  if (status !== null && status.node_id !== member.node_id) {
    return { member, status: null, readiness: null, metrics: null, refusal: null };
  }
  return { member, status, readiness, metrics, refusal: refusals[0] ?? null };
}

export function hasAnswered({ status, readiness }: MemberView): boolean {
  return status !== null || readiness !== null;
}

/** Whether a member runs, as far as it or the leader says. */
export function isAlive(view: MemberView): boolean {
  return hasAnswered(view) || view.member.health === 'healthy';
}

/** Log entries that a member lacks. Null when nobody knows. */
export function lagOf({ status }: ClusterView, view: MemberView): number | null {
  const position = view.member.match_index ?? view.status?.last_index ?? null;
  return position === null ? null : Math.max(0, status.last_index - position);
}

/** Where the data of a member differs, as any member has seen it. */
export function differencesOf({ members }: ClusterView, { member }: MemberView): Difference[] {
  return members
    .flatMap(({ status }) => status?.differences ?? [])
    .filter(({ node_id }) => node_id === member.node_id);
}

export function isLeader({ status }: ClusterView, { member }: MemberView): boolean {
  return member.node_id === status.leader_id;
}
