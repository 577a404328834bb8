import { hasAnswered, hasSlowDisk, isAlive } from './cluster-view.ts';
import type { Members, MemberView } from './cluster-view.ts';
import { nameOf } from './finding.ts';
import type { Finding, FindingCode } from './finding.ts';

/** A member this far behind needs longer than a moment to catch up. */
const lagEntriesMax = 10_000;
const clockOffsetSecondsMax = 0.5;
const usedShareMax = 0.9;

type Warn = (code: FindingCode, what: string, why: string, advice: string) => void;

/** Whether one member runs, keeps up, and has room. */
export function memberFindings(one: MemberView, lag: number | null): readonly Finding[] {
  const findings: Finding[] = [];
  const warn: Warn = (code, what, why, advice) => {
    findings.push({ code, severity: 'warning', what: `${nameOf(one)} ${what}`, why, advice });
  };
  if (!hasAnswered(one)) {
    const advice = "Run kiwi doctor on a member's host, or allow HTTP connections from this host.";
    const why = 'The leader can reach it, but it cannot be checked from here.';
    if (isAlive(one)) warn('member_out_of_reach', 'is unreachable from this host.', why, advice);
    return findings;
  }
  const { readiness } = one;
  if (readiness !== null && readiness.status !== 'ready') {
    const reason = readiness.reason ?? readiness.status;
    const why = 'Its clients get errors.';
    warn('member_not_ready', `is not serving clients: ${reason}.`, why, 'Its log has the details.');
  }
  for (const warning of readiness?.warnings ?? []) {
    const advice = 'See "Clocks" in docs/operating/operations.md, and docs/operating/upgrades.md.';
    warn('member_warning', `warns: ${warning}`, 'It is running in a degraded state.', advice);
  }
  for (const { state, description } of one.status?.lookups ?? []) {
    const why = 'Connections to that host may be delayed, use an outdated address, or fail.';
    const advice = "Check the name and this member's DNS servers. See docs/operating/members.md.";
    warn(`lookup_${state}`, `reports that ${description}.`, why, advice);
  }
  if (hasSlowDisk(one)) {
    const what = 'has a disk that hangs, or is much slower than those of the others.';
    const why = 'It avoids leadership. If another member fails, writes may wait for this disk.';
    warn(
      'disk_slow',
      what,
      why,
      'Check the disk, and what else uses it. See docs/operating/recovery.md.',
    );
  }
  if (lag !== null && lag > lagEntriesMax) {
    const why = 'If another member fails, writes may have to wait until it catches up.';
    const advice = 'Wait if it has just started. Otherwise check its disk and network.';
    warn('member_lags', `is ${lag} log entries behind.`, why, advice);
  }
  const offset = Math.abs(one.metrics?.get('kiwi_clock_offset_seconds') ?? 0);
  if (offset > clockOffsetSecondsMax) {
    const what = `has a clock that differs by ${offset.toFixed(1)} s from the others.`;
    const why = 'Keys may expire early or late.';
    warn('clock_wrong', what, why, 'Synchronize the clocks of all members with NTP.');
  }
  for (const { code, used, limit, what, why, advice } of resources) {
    const part = one.metrics?.get(used);
    const whole = one.metrics?.get(limit);
    if (part === undefined || !whole || part / whole < usedShareMax) continue;
    if (findings.some((finding) => finding.code === code)) continue;
    warn(code, what(Math.round((100 * part) / whole)), why, advice);
  }
  return findings;
}

/** All members repeat the verdict of the leader. */
export function fullMemoryFinding({ members }: Members): Finding | null {
  const shortage = members.find(({ status }) => status?.memory_shortage)?.status?.memory_shortage;
  if (shortage === undefined) return null;
  const ofTokens = shortage.includes('tokens') ? ' For tokens, see docs/using/once.md.' : '';
  return {
    code: 'memory_full',
    severity: 'critical',
    what: shortage,
    why: 'All members reject commands that add data.',
    advice: `Delete keys, raise maxmemory or the memory of that member, or set storage.memory_bytes.${ofTokens}`,
  };
}

/** Large values and collections fill the heap before the rest of the memory. */
const memory = {
  code: 'memory_nearly_full',
  what: (percent: number) => `uses ${percent} % of the memory for data.`,
  why: 'When it is full, the cluster rejects writes or evicts keys.',
  advice:
    'Delete keys, set a maxmemory_policy, give all members more memory, or set storage.memory_bytes.',
} as const;

/** Pairs of metrics of which the first must stay below a share of the second. */
const resources = [
  {
    code: 'disk_nearly_full',
    used: 'kiwi_disk_used_bytes',
    limit: 'kiwi_disk_bytes',
    what: (percent: number) => `has a disk that is ${percent} % full.`,
    why: 'When the disk is full, writes are rejected or the member stops replicating.',
    advice: 'Free or add space on the volume of its data directory.',
  },
  { ...memory, used: 'kiwi_keyspace_bytes', limit: 'kiwi_keyspace_max_bytes' },
  { ...memory, used: 'kiwi_keyspace_heap_bytes', limit: 'kiwi_keyspace_heap_max_bytes' },
  {
    code: 'descriptors_nearly_used',
    used: 'process_open_fds',
    limit: 'process_max_fds',
    what: (percent: number) => `uses ${percent} % of its file descriptors.`,
    why: 'When they run out, it rejects new connections.',
    advice: 'Raise the limit (ulimit -n, LimitNOFILE), or lower maxclients.',
  },
  {
    code: 'connections_nearly_used',
    used: 'kiwi_connected_clients',
    limit: 'kiwi_max_clients',
    what: (percent: number) => `has ${percent} % of the connections that maxclients allows.`,
    why: 'At the limit, it rejects new connections.',
    advice: 'Look for a leak with CLIENT LIST, spread the clients, or raise maxclients.',
  },
] as const;
