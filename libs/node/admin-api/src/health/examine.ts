// The one judge of a cluster's health, for `kiwi doctor`, `kiwi status` and the console.
import { counted } from '@kiwi/kernel';
import { bySeverity, warning } from './finding.ts';
import type { Finding } from './finding.ts';

/** A shard, or the processes with one number that only forward. */
export interface GroupHealth {
  readonly shard: number;
  /** Whether any command needs it. */
  readonly isInUse: boolean;
  readonly hasLeader: boolean;
  readonly processes: readonly {
    readonly machine: number;
    /** `voter`, `learner`, `standby` or `forwarder`. */
    readonly role: string;
    readonly isAlive: boolean;
  }[];
  /** What the rules about single members and their data have found. */
  readonly findings: readonly Finding[];
}

/** A cluster without shards has one group, and its members are the machines. */
export interface ClusterHealth {
  readonly hasShards: boolean;
  readonly machines: readonly { readonly id: number; readonly address: string }[];
  readonly groups: readonly GroupHealth[];
  readonly resharding?: {
    readonly from: number;
    readonly to: number;
    readonly waiting: string | null;
  } | null;
  /** The shards that are much busier than the others, with their commands per second. */
  readonly hot?: readonly { shard: number; load: number | null; slot?: number | undefined }[];
}

/** The most serious findings come first. */
export function examine(cluster: ClusterHealth): Finding[] {
  return bySeverity([
    ...cluster.machines.map((machine) => silenceFinding(machine, cluster)),
    ...groupFindings(cluster),
    stuckFinding(cluster),
    ...(cluster.hot ?? []).map(hotFinding),
  ]);
}

/** `spare` says how many more voters may fail. */
export function quorumOf({
  processes,
  hasLeader,
}: {
  readonly processes: readonly Omit<GroupHealth['processes'][number], 'machine'>[];
  readonly hasLeader: boolean;
}) {
  const voters = processes.filter(({ role }) => role === 'voter');
  const total = voters.length;
  const alive = voters.filter(({ isAlive }) => isAlive).length;
  const spare = alive - Math.floor(total / 2) - 1;
  const state =
    spare < 0 ? 'no_majority' : !hasLeader ? 'no_leader' : alive < total ? 'degraded' : 'ok';
  return { state, total, alive, spare } as const;
}

/** What several shards have in common is one finding. */
function groupFindings({ groups, hasShards }: ClusterHealth): Finding[] {
  const used = groups.filter(({ isInUse }) => isInUse);
  const found = new Map<string, { finding: Finding; shards: Set<number> }>();
  for (const group of used) {
    for (const finding of bySeverity([quorumFinding(group, hasShards), ...group.findings])) {
      // Each shard may need another survivor for its recovery.
      const key = `${finding.what} ${finding.advice}`;
      const shards = found.get(key)?.shards ?? new Set();
      found.set(key, { finding, shards: shards.add(group.shard) });
    }
  }
  return [...found.values()].map(({ finding, shards }) => {
    const where = shards.size === used.length ? 'All shards' : `Shard ${[...shards].join(', ')}`;
    return hasShards ? { ...finding, what: `${where}: ${finding.what}` } : finding;
  });
}

function quorumFinding(group: GroupHealth, hasShards: boolean): Finding | null {
  // The rules about lost data directories, and about a node that has not joined, know more.
  const explanations = ['no_majority', 'quorum_lost', 'not_a_member'];
  if (group.findings.some(({ code }) => explanations.includes(code))) return null;
  const { state, total, alive, spare } = quorumOf(group);
  const stopped = {
    severity: 'critical',
    why: 'Reads and writes wait, and then fail.',
  } as const;
  if (state === 'no_majority') {
    const what =
      alive === 0
        ? 'No voter is reachable.'
        : `Only ${alive} of ${total} voters can be reached, and a quorum needs ${alive - spare}.`;
    const advice =
      'Start the missing members with their data. If their addresses have changed, put another ' +
      "member's new address in their cluster.join or cluster.members.";
    return { code: state, ...stopped, what, advice };
  }
  if (state === 'no_leader') {
    const advice =
      'An election takes a few seconds. If this persists, check the network between members.';
    return { code: state, ...stopped, what: 'There is no leader.', advice };
  }
  if (total <= 2 || spare > 0) return null;
  return warning(
    'no_spare_member',
    `${alive} of ${total} voters are reachable.`,
    'If one more fails, the quorum is lost.',
    `Start the missing members, or replace ${hasShards ? 'their machines' : 'them'}.`,
  );
}

/** A process that only forwards counts too, because it has clients. */
function silenceFinding(
  { id, address }: ClusterHealth['machines'][number],
  { groups, hasShards }: ClusterHealth,
): Finding | null {
  const all = groups.flatMap(({ shard, processes }) => {
    const process = processes.findLast(({ machine }) => machine === id);
    return process === undefined ? [] : [{ ...process, shard }];
  });
  const silent = all.filter(({ isAlive }) => !isAlive);
  if (silent.length === 0) return null;
  const hasMember = silent.some(({ role }) => role !== 'forwarder');
  const ofMember = silent.some(({ role }) => role === 'standby')
    ? 'This standby falls behind, and upgrades wait for it.'
    : 'The cluster tolerates fewer failures.';
  const isWhole = silent.length === all.length;
  const which = isWhole ? '' : ` for shard ${silent.map(({ shard }) => shard).join(', ')}`;
  const removal = hasShards
    ? `run "kiwi remove ${id}" and "kiwi rebalance"`
    : 'remove it and add a member';
  return warning(
    hasMember ? 'member_silent' : 'process_silent',
    `${hasShards ? 'Machine' : 'Member'} ${id} (${address}) is unreachable${which}.`,
    hasMember ? ofMember : 'Clients may be unable to reach it.',
    isWhole
      ? `Start it, also if its disk is new. If its host is lost, ${removal}.`
      : '"kiwi serve" restarts a process that exits or hangs, and logs why. Check the ports too.',
  );
}

/** A resharding that advances is no problem. */
function stuckFinding({ resharding }: ClusterHealth): Finding | null {
  if (!resharding?.waiting) return null;
  const { from, to, waiting } = resharding;
  return warning(
    'resharding_stuck',
    `Resharding from ${from} to ${counted(to, 'shard')} is waiting: ${waiting.replace(/\.?$/, '.')}`,
    'It cannot finish until that is resolved.',
    'Fix the cause, and it resumes automatically. To cancel it, run "kiwi reshard --stop".',
  );
}

function hotFinding({ shard, load, slot }: NonNullable<ClusterHealth['hot']>[number]): Finding {
  const busiest = slot === undefined ? '' : ` Slot ${slot} has been its busiest.`;
  return warning(
    'hot_shard',
    `Shard ${shard} runs ${load} commands per second, far more than the others.${busiest}`,
    'It will be the first bottleneck, and adding shards cannot split a single slot.',
    '"CLUSTER SLOT-STATS ORDERBY CPU-USEC" shows the busy slots, and MONITOR their keys. Split such a key or hash tag.',
  );
}
