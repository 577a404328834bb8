import { describe, expect, it } from '@jest/globals';
import { madeUpReports } from '../testing/made-up-reports.ts';
import type { MadeUpCluster } from '../testing/made-up-reports.ts';
import { combineReports, lagOf } from './cluster-view.ts';
import type { ClusterView } from './cluster-view.ts';
import { examine } from './examine.ts';
import { clusterHealth, examineMember } from './group-health.ts';
import { metricsOf } from './metrics.ts';
import { noReport } from './process-report.ts';
import type { NodeStatus } from './process-report.ts';

/** A healthy cluster, except for these changes of its members. */
function cluster(
  size: number,
  changes: MadeUpCluster['changes'] = {},
  status: Partial<NodeStatus> = {},
): ClusterView {
  const made = madeUpReports({ size, changes, status });
  return combineReports(made.status, ({ node_id }) => made.reports.get(node_id) ?? noReport);
}

const nowMs = Date.UTC(2030, 0, 1);
const expiry = (days: number) => ({
  kiwi_certificate_expiry_timestamp_seconds: nowMs / 1000 + days * 86_400,
});

const findingsOf = (view: ClusterView, atMs: number) => examine(clusterHealth(view, atMs));
const codesOf = (view: ClusterView): readonly string[] =>
  findingsOf(view, nowMs).map(({ code }) => code);

describe('a member by itself', () => {
  it('finds what the doctor finds about it', () => {
    const status = { damage: { error: 'EIO', obstacle: null } };
    const view = cluster(3, { 2: { status, metrics: { ...expiry(-1), kiwi_disk_slow: 1 } } });
    expect(codesOf(view)).toEqual(['certificate_expired', 'disk_damaged', 'disk_slow']);
    expect(view.members.map((one) => examineMember(one, nowMs))).toEqual([
      [],
      findingsOf(view, nowMs),
      [],
    ]);
  });

  it('misses the backup only if it leads', () => {
    const found = cluster(2).members.map((one) =>
      examineMember({ ...one, metrics: new Map() }, nowMs),
    );
    expect(found).toMatchObject([[{ code: 'no_backup' }], []]);
  });
});

describe('kiwi doctor', () => {
  it('finds nothing in a healthy cluster', () => {
    expect(findingsOf(cluster(3), nowMs)).toEqual([]);
    expect(findingsOf(cluster(1, {}, { mode: 'standalone' }), nowMs)).toEqual([]);
  });

  it('finds checkpoints that keep failing, with the cause, but not a single failure', () => {
    const failing = (count: number) =>
      cluster(3, { 2: { status: { checkpoint_failures: { count, error: 'EIO' } } } });
    expect(findingsOf(failing(2), nowMs)).toEqual([]);
    expect(findingsOf(failing(3), nowMs)).toMatchObject([
      { code: 'checkpoints_fail', severity: 'critical', what: expect.stringContaining('EIO') },
    ]);
  });

  it('knows no lag of a dead member that the leader has never heard', () => {
    const view = cluster(3, { 3: { isSilent: true, member: { match_index: 0 } } });
    expect(view.members.map((one) => lagOf(view, one))).toEqual([0, 0, null]);
  });

  it('suggests I/O threads where they would help', () => {
    const busy = {
      main_thread_busy_ratio: 0.95,
      recent_commands_per_second: 30_000,
      free_cores: 3,
    };
    const codesWith = (figures: Readonly<Record<string, number>>) => {
      const named = Object.entries({ ...busy, ...figures }).map(([name, n]) => [`kiwi_${name}`, n]);
      return codesOf(cluster(3, { 2: { metrics: Object.fromEntries(named) } }));
    };
    expect(codesWith({})).toEqual(['main_thread_saturated']);
    const others = [{ io_threads: 2 }, { free_cores: 1 }, { recent_commands_per_second: 50 }];
    expect([...others, { main_thread_busy_ratio: 0.5 }].flatMap(codesWith)).toEqual([]);
  });

  it('finds a standby that is more than ten seconds behind', () => {
    const codesAt = (lag_seconds: number) => {
      const members = cluster(3, { 3: { member: { lag_seconds } } }).members.map((it) => it.member);
      return codesOf(cluster(3, {}, { members }));
    };
    expect([codesAt(9), codesAt(11)]).toEqual([[], ['standby_lags']]);
  });

  it('names a CPU quota that often stops a member', () => {
    const codesAt = (ratio: number) =>
      codesOf(cluster(3, { 2: { metrics: { kiwi_cpu_throttled_ratio: ratio } } }));
    expect([codesAt(0.1), codesAt(0.5)]).toEqual([[], ['cpu_throttled']]);
  });

  it('says that server.io_threads is not in force', () => {
    const metrics = { kiwi_io_threads_missing: 1 };
    expect(codesOf(cluster(3, { 2: { metrics } }))).toEqual(['io_threads_missing']);
  });

  it('finds what is wrong with data on disk', () => {
    const codesWith = (figures: Readonly<Record<string, number>>, uptime_ms = 1e6) => {
      const named = Object.entries({ on_disk: 1, ...figures });
      const metrics = Object.fromEntries(named.map(([name, n]) => [`kiwi_storage_${name}`, n]));
      return codesOf(cluster(3, { 2: { metrics, status: { uptime_ms } } }));
    };
    const cold = { hits_total: 1e6, misses_total: 9e6, reads_total: 9e6 };
    expect(codesWith({ runs_per_stack: 4 })).toEqual([]);
    expect(codesWith({ on_disk: 0 })).toEqual(['storage_budget_waits']);
    expect(codesWith({ runs_per_stack: 10 })).toEqual(['storage_merges_lag']);
    expect(codesWith({ largest_json_ratio: 0.7, largest_bloom_ratio: 0.3 })).toEqual([]);
    expect(codesWith({ largest_json_ratio: 0.8 })).toEqual(['storage_value_near_limit']);
    expect(codesWith({ largest_bloom_ratio: 0.5 })).toEqual(['storage_value_near_limit']);
    expect(codesWith(cold)).toEqual(['storage_hit_rate_low']);
    expect(codesWith(cold, 60_000)).toEqual([]);
    expect(codesWith(cold, 1e8)).toEqual([]);
    expect(codesWith({ ...cold, hits_total: 9e7 })).toEqual([]);
  });

  it('names a member that differs once, with the slot, whoever has seen it', () => {
    const seen = (node_id: number, is_outvoted: boolean) => ({
      status: { differences: [{ node_id, index: 9, area: 'slot 12', is_outvoted }] },
    });
    const findings = findingsOf(cluster(3, { 1: seen(3, false), 2: seen(3, true) }), nowMs);
    expect(findings.map(({ severity, what }) => [severity, what])).toEqual([
      ['critical', 'Member 3 (a:3) has diverged from the majority in slot 12.'],
    ]);
    expect(findingsOf(cluster(3, { 1: seen(2, false) }), nowMs)[0]?.why).toMatch(/no majority/);
  });

  it('names the loss of the majority first', () => {
    const view = cluster(3, { 2: { isSilent: true }, 3: { isSilent: true } }, { leader_id: null });
    expect(codesOf(view)).toEqual(['no_majority', 'member_silent', 'member_silent']);
    expect(findingsOf(view, nowMs)[0]?.what).toMatch(
      /Only 1 of 3 voters can be reached, and a quorum needs 2/,
    );
  });

  it.each<[string, ClusterView]>([
    ['no_leader', cluster(3, {}, { leader_id: null })],
    ['single_voter', cluster(1)],
    ['even_voters', cluster(4)],
    ['not_a_member', cluster(0, {}, { leader_id: null })],
    ['different_releases', cluster(3, { 2: { status: { version: '0.9.0' } } })],
    ['member_not_ready', cluster(3, { 2: { readiness: { status: 'not_ready', reason: 'x' } } })],
    ['member_warning', cluster(3, { 2: { readiness: { status: 'ready', warnings: ['x'] } } })],
    ['member_lags', cluster(3, { 2: { member: { match_index: 9_000 } } })],
    ['disk_slow', cluster(3, { 2: { metrics: { kiwi_disk_slow: 1 } } })],
    ['clock_wrong', cluster(3, { 2: { metrics: { kiwi_clock_offset_seconds: -3 } } })],
    ['following_link_down', cluster(3, { 2: { metrics: { kiwi_following_link_up: 0 } } })],
    ['backup_lags', cluster(3, { 1: { metrics: { kiwi_backup_lag_seconds: 900 } } })],
    ['backup_files_lost', cluster(3, { 1: { metrics: { kiwi_backup_lost_files: 2 } } })],
    [
      'backup_exchanged',
      cluster(3, {
        1: { metrics: { kiwi_backup_target_exchanged: 1, kiwi_backup_lost_files: 2 } },
      }),
    ],
    ['backup_keys_differ', cluster(3, { 2: { metrics: { kiwi_backup_keys_checksum: 7 } } })],
    ['backup_fails', cluster(3, { 1: { metrics: { kiwi_backup_failing: 1 } } })],
    ['open_to_clients', cluster(3, { 1: { metrics: { kiwi_open_to_clients: 1 } } })],
    ['certificate_expires', cluster(3, { 1: { metrics: expiry(13) } })],
    [
      'certificate_refused',
      cluster(3, { 1: { metrics: { 'kiwi_certificate_refused{reason="wrong_name"}': 1 } } }),
    ],
    [
      'certificate_kept',
      cluster(3, { 1: { metrics: { 'kiwi_certificate_kept{reason="expired"}': 1 } } }),
    ],
    [
      'connections_nearly_used',
      cluster(3, { 1: { metrics: { kiwi_connected_clients: 90, kiwi_max_clients: 100 } } }),
    ],
    ['certificate_expired', cluster(3, { 1: { metrics: expiry(-1) } })],
    ['not_examined', cluster(3, { 1: { refusal: 'This needs a password.' } })],
    ['member_out_of_reach', cluster(3, { 2: { isSilent: true, member: { health: 'healthy' } } })],
    [
      'disk_nearly_full',
      cluster(3, { 2: { metrics: { kiwi_disk_used_bytes: 95, kiwi_disk_bytes: 100 } } }),
    ],
    [
      'memory_nearly_full',
      cluster(3, { 2: { metrics: { kiwi_keyspace_bytes: 95, kiwi_keyspace_max_bytes: 100 } } }),
    ],
    [
      'memory_nearly_full',
      cluster(3, {
        2: {
          metrics: {
            kiwi_keyspace_bytes: 95,
            kiwi_keyspace_max_bytes: 100,
            kiwi_keyspace_heap_bytes: 48,
            kiwi_keyspace_heap_max_bytes: 50,
          },
        },
      }),
    ],
    [
      'descriptors_nearly_used',
      cluster(3, { 2: { metrics: { process_open_fds: 95, process_max_fds: 100 } } }),
    ],
  ])('finds %s', (code, view) => {
    expect(codesOf(view)).toEqual([code]);
  });

  it('accepts a certificate that is valid for longer', () => {
    expect(codesOf(cluster(3, { 1: { metrics: expiry(15) } }))).toEqual([]);
  });

  it('warns when the next failure would stop the cluster', () => {
    expect(codesOf(cluster(3, { 3: { isSilent: true } }))).toEqual([
      'member_silent',
      'no_spare_member',
    ]);
    expect(codesOf(cluster(5, { 3: { isSilent: true } }))).toEqual(['member_silent']);
  });
});

it('names a search index that has failed on a member', () => {
  const sizes = { backfill_ratio: 1, documents: 0, unindexed_documents: 0, bytes: 0 };
  const indexes = [
    { ...sizes, name: 'fine', state: 'ready', fault: null },
    { ...sizes, name: 'users', state: 'failed', fault: 'no memory' },
  ];
  const findings = findingsOf(cluster(3, { 2: { status: { indexes } } }), 0);
  expect(findings.filter(({ code }) => code === 'index_failed')).toMatchObject([
    {
      what: 'Member 2 (a:2) cannot serve the search index users.',
      why: expect.stringMatching(/no memory$/),
    },
  ]);
});

it('recommends turning cluster discovery off while a library detects a cluster', () => {
  const findings = (count: number) =>
    findingsOf(cluster(3, { 2: { metrics: { kiwi_cluster_detecting_clients: count } } }), nowMs);
  expect(findings(0)).toEqual([]);
  expect(findings(1)).toMatchObject([
    { code: 'cluster_detected', advice: expect.stringContaining('server.cluster_discovery') },
  ]);
});

describe('lost data directories', () => {
  const noLeader = { leader_id: null, role: 'follower' };
  const empty = { status: { last_index: 0, waiting: 'its data directory is empty' } };

  it('name the member that is being rebuilt, and do not ask for another voter', () => {
    const rebuild = { reason: 'old_copy', obstacle: null } as const;
    const view = cluster(3, { 2: { member: { role: 'learner' }, status: { rebuild } } });
    expect(findingsOf(view, nowMs).map(({ what }) => what)).toEqual([
      'Member 2 (a:2) is being rebuilt, because its data directory was an old copy.',
    ]);
  });

  it('name the member for which the others wait', () => {
    const [first] = findingsOf(cluster(3, { 1: { isSilent: true }, 2: empty }, noLeader), nowMs);
    expect(first).toMatchObject({ code: 'no_majority', advice: expect.stringMatching(/member 1/) });
  });

  it('name the survivor with the latest term, although another has a longer log', () => {
    const longer = { status: { last_term: 2, last_index: 90 } };
    const later = { status: { last_term: 3, last_index: 80 } };
    const view = cluster(5, { 1: longer, 2: later, 3: empty, 4: empty, 5: empty }, noLeader);
    const [first] = findingsOf(view, nowMs);
    expect(first).toMatchObject({ code: 'quorum_lost', why: expect.stringMatching(/^Member 2 /) });
  });

  it('are told from former ones, whose successors come before a recovery', () => {
    const former = { member: { is_rebuilding: true }, status: { last_index: 40 } };
    const view = cluster(3, { 1: former, 2: former, 3: { status: { last_index: 50 } } }, noLeader);
    const [first] = findingsOf(view, nowMs);
    expect(first?.advice).toMatch(
      /^Restart members 1 and 2 with the later data directory.*member 3/,
    );
  });

  it('are not suspected while all founders of a new cluster are empty', () => {
    const founder = { status: { last_index: 0, waiting: 'it bootstraps only with all founders' } };
    const view = cluster(3, { 1: founder, 2: founder, 3: { isSilent: true } }, noLeader);
    expect(codesOf(view)).not.toContain('quorum_lost');
  });

  it('are reported if only a standby, which the empty founders do not list, has data', () => {
    const [first] = findingsOf(cluster(3, { 1: empty, 2: empty, 3: empty }, noLeader), nowMs);
    expect(first?.advice).toMatch(/mount them and restart members 1, 2, and 3.*from a standby/);
  });

  it('are reported at a standby that still names its last leader', () => {
    const learner = { status: { ...empty.status, role: 'learner' } };
    const { status, reports } = madeUpReports({
      changes: { 1: learner, 2: learner, 3: learner },
      status: noLeader,
    });
    const standby = { ...status, node_id: 4, leader_id: 1 };
    const view = combineReports(standby, ({ node_id }) => reports.get(node_id) ?? noReport);
    expect(codesOf(view)).toContain('quorum_lost');
  });
});

it('warns of an upgrade that has not been finalized for a week', () => {
  const heldFor = (days: number) =>
    findingsOf(
      cluster(3, { 2: { status: { upgrade_held_since_ms: nowMs - days * 86_400_000 } } }),
      nowMs,
    );
  expect(heldFor(6)).toEqual([]);
  expect(heldFor(8)).toMatchObject([{ code: 'upgrade_not_finalized' }]);
});

it('warns before a switchover of a standby that could not continue the backup', () => {
  const member = { role: 'learner', is_standby: true } as const;
  const view = cluster(4, { 4: { member, metrics: { kiwi_backup_keys_checksum: 7 } } });
  expect(codesOf(view)).toEqual(['backup_keys_differ']);
  const members = view.members.map((one, i) => (i === 3 ? { ...one, metrics: new Map() } : one));
  expect(codesOf({ ...view, members })).toEqual(['backup_partial']);
});

it('finds the faults of certificates with shards, where every metric has labels', () => {
  const metrics = metricsOf([
    ['kiwi_certificate_expiry_timestamp_seconds', '{shard="0",machine="1"}', nowMs / 1000 + 60],
    ['kiwi_certificate_kept', '{reason="expired",shard="0",machine="1"}', 1],
  ]);
  expect(codesOf(cluster(3, { 1: { metrics: Object.fromEntries(metrics) } }))).toEqual([
    'certificate_expires',
    'certificate_kept',
  ]);
});
