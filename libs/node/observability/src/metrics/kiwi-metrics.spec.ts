import { describe, expect, test } from '@jest/globals';
import type {
  CommandKind,
  CommandTotals,
  MetricsSource,
  PersistenceSample,
  RaftSample,
} from './metrics-source.ts';
import { ErrorCounter } from './error-counter.ts';
import { commandSecondsBounds, FastHistogram } from './histogram.ts';
import { KiwiMetrics } from './kiwi-metrics.ts';
import { metricTable } from './table/metric-table.ts';

function setUp(): {
  metrics: KiwiMetrics;
  stats: { totals: CommandTotals[]; latency: Record<CommandKind, FastHistogram> };
  errors: ErrorCounter;
  fsync: FastHistogram;
  raft: { now: RaftSample };
  persistence: { now: PersistenceSample };
  source: MetricsSource;
} {
  const latencies = () => new FastHistogram(commandSecondsBounds);
  const stats = {
    totals: [],
    latency: { read: latencies(), write: latencies(), local: latencies() },
  };
  const errors = new ErrorCounter();
  const fsync = new FastHistogram([0.001, 0.01]);
  const counts = new FastHistogram([1, 10]);
  const raft = {
    now: {
      role: 'leader',
      term: 3,
      leader: '1',
      commitIndex: 100,
      appliedIndex: 99,
      lastIndex: 101,
      suspended: false,
      voters: 3,
      isVoter: true,
      electionsStarted: 1,
      leaderChanges: 2,
      peers: [
        { id: '2', matchIndex: 90, lagEntries: 11, lastContactMs: 50, roundTripMs: 0.5 },
        { id: '3', matchIndex: null, lagEntries: null, lastContactMs: null, roundTripMs: null },
      ],
    } as RaftSample,
  };
  const persistence = {
    now: {
      loading: false,
      checkpointInProgress: true,
      checkpoints: 3,
      checkpointFailures: 1,
      checkpointFailuresInRow: 0,
      lastCheckpointMs: 1_700_000_000_500,
      lastCheckpointDurationMs: 250,
      checkpointBytes: 4096,
      checkpointIndex: 90,
      logBytes: 2048,
      logFirstIndex: 71,
      snapshotsSent: 2,
      snapshotsInstalled: 0,
    } as PersistenceSample,
  };
  const source: MetricsSource = {
    raft: () => raft.now,
    clients: () => ({
      connected: 2,
      connectionsAccepted: 7,
      connectionsRejected: 1,
      loginsFailed: 0,
      bytesIn: 1000,
      bytesOut: 2000,
    }),
    commands: () => ({
      totals: stats.totals,
      latencySeconds: stats.latency,
      errors: errors.totals(),
    }),
    log: () => ({
      fsyncSeconds: fsync,
      entriesPerWrite: counts,
      entryBytes: counts,
      commandsPerBatch: counts,
    }),
    persistence: () => persistence.now,
  };
  const metrics = new KiwiMetrics({ source, version: '1.2.3', processMetrics: false });
  return { metrics, stats, errors, fsync, raft, persistence, source };
}

/** The samples of a scrape, `name{labels}` to value. */
async function scrape(metrics: KiwiMetrics, showsNames = false): Promise<Map<string, number>> {
  const lines = (await metrics.scrape({ showsNames }))
    .split('\n')
    .filter((l) => l !== '' && !l.startsWith('#'));
  return new Map(
    lines.map((line) => {
      const space = line.lastIndexOf(' ');
      return [line.slice(0, space), Number(line.slice(space + 1))];
    }),
  );
}

describe('text that users have chosen', () => {
  function withNames(): KiwiMetrics {
    const { source, errors } = setUp();
    for (const line of ['ann@secret.example', 'SECRET word', 'WRONGTYPE no']) errors.count(line);
    const groups = ['secret-g', 'secret-h'].map((name) => ({ name, lag: 2, isTrimmed: true }));
    const feed = { records: 3, bytes: 10, groupCount: 2, groups };
    const index = {
      state: 'failed',
      documents: 4,
      bytes: 1,
      notedKeys: 0,
      failures: 0,
      fault: null,
    } as const;
    const feeds = () => ['secret-a', 'secret-b'].map((name) => ({ ...feed, name }));
    const indexes = () =>
      [0.5, 1].map((progress) => ({ ...index, name: `secret${progress}`, progress }));
    return new KiwiMetrics({
      source: { ...source, feeds, indexes },
      version: '1',
      processMetrics: false,
    });
  }

  test('appears only on request, also if scrapes overlap', async () => {
    const metrics = withNames();
    const [before, named, after] = await Promise.all(
      [false, true, false].map((showsNames) => metrics.scrape({ showsNames })),
    );
    expect(`${before}${after}`).not.toMatch(/^kiwi.*\{.*secret/im);
    expect(named).toContain('kiwi_error_replies_total{prefix="ann@secret.example"} 1');
    expect(named).toContain('kiwi_feed_group_lag_records{feed="secret-b",group="secret-h"} 2');
  });

  test('is merged so that amounts add up, and flags and ratios keep their range', async () => {
    expect(Object.fromEntries(await scrape(withNames()))).toMatchObject({
      'kiwi_error_replies_total{prefix="other"}': 2,
      'kiwi_error_replies_total{prefix="WRONGTYPE"}': 1,
      'kiwi_feed_records{feed=""}': 6,
      'kiwi_feed_group_lag_records{feed="",group=""}': 8,
      'kiwi_feed_group_trimmed{feed="",group=""}': 1,
      'kiwi_index_documents{index=""}': 8,
      'kiwi_index_backfill_ratio{index=""}': 0.5,
      'kiwi_index_failed{index=""}': 1,
    });
  });
});

describe('the metrics', () => {
  test('show consensus as the source sees it', async () => {
    const samples = await scrape(setUp().metrics);
    expect(samples.get('kiwi_raft_term')).toBe(3);
    expect(samples.get('kiwi_raft_commit_index')).toBe(100);
    expect(samples.get('kiwi_raft_applied_index')).toBe(99);
    expect(samples.get('kiwi_raft_role{role="leader"}')).toBe(1);
    expect(samples.get('kiwi_raft_role{role="follower"}')).toBe(0);
    expect(samples.get('kiwi_raft_leader{leader="1"}')).toBe(1);
    expect(samples.get('kiwi_raft_leader_changes_total')).toBe(2);
    expect(samples.get('kiwi_raft_peer_lag_entries{peer="2"}')).toBe(11);
    expect(samples.get('kiwi_raft_peer_last_contact_seconds{peer="2"}')).toBe(0.05);
  });

  test('omit what the source does not know', async () => {
    const { metrics, raft } = setUp();
    raft.now = { ...raft.now, leader: null, role: 'candidate' };
    const samples = await scrape(metrics);
    expect(samples.has('kiwi_raft_peer_lag_entries{peer="3"}')).toBe(false);
    expect([...samples.keys()].some((name) => name.startsWith('kiwi_raft_leader{'))).toBe(false);
    expect(samples.get('kiwi_raft_has_leader')).toBe(0);
  });

  test('no longer contain a former leader', async () => {
    const { metrics, raft } = setUp();
    await metrics.scrape();
    raft.now = { ...raft.now, leader: '2', role: 'follower' };
    const samples = await scrape(metrics);
    expect(samples.has('kiwi_raft_leader{leader="1"}')).toBe(false);
    expect(samples.get('kiwi_raft_leader{leader="2"}')).toBe(1);
  });

  test('show checkpoints, the log and snapshots between members', async () => {
    const samples = await scrape(setUp().metrics);
    expect(samples.get('kiwi_loading')).toBe(0);
    expect(samples.get('kiwi_checkpoint_in_progress')).toBe(1);
    expect(samples.get('kiwi_checkpoint_last_success_timestamp_seconds')).toBe(1_700_000_000.5);
    expect(samples.get('kiwi_checkpoint_last_duration_seconds')).toBe(0.25);
    expect(samples.get('kiwi_checkpoint_bytes')).toBe(4096);
    expect(samples.get('kiwi_checkpoint_index')).toBe(90);
    expect(samples.get('kiwi_checkpoints_total')).toBe(3);
    expect(samples.get('kiwi_checkpoint_failures_total')).toBe(1);
    expect(samples.get('kiwi_log_bytes')).toBe(2048);
    expect(samples.get('kiwi_log_first_index')).toBe(71);
    expect(samples.get('kiwi_snapshots_sent_total')).toBe(2);
    expect(samples.get('kiwi_snapshots_installed_total')).toBe(0);
  });

  test('contain no checkpoint time before the first checkpoint', async () => {
    const { metrics, persistence } = setUp();
    persistence.now = {
      ...persistence.now,
      lastCheckpointMs: null,
      lastCheckpointDurationMs: null,
    };
    const samples = await scrape(metrics);
    expect(samples.has('kiwi_checkpoint_last_success_timestamp_seconds')).toBe(false);
    expect(samples.has('kiwi_checkpoint_last_duration_seconds')).toBe(false);
    expect(samples.get('kiwi_checkpoints_total')).toBe(3);
  });

  test('contain nothing about checkpoints if there are none', async () => {
    const { raft, clients, commands, log } = setUp().source;
    const source = { raft, clients, commands, log };
    const metrics = new KiwiMetrics({ source, version: '1', processMetrics: false });
    const names = [...(await scrape(metrics)).keys()];
    expect(names.filter((name) => /checkpoint|snapshot|log_bytes|loading/.test(name))).toEqual([]);
    expect(names).toContain('kiwi_raft_term');
  });

  test('show clock differences if clocks are compared', async () => {
    const { source } = setUp();
    const clocks = { offsetMs: -1500 as number | null, logAheadMs: 0 };
    const metrics = new KiwiMetrics({
      source: { ...source, clocks: () => clocks },
      version: '1',
      processMetrics: false,
    });
    const samples = await scrape(metrics);
    expect(samples.get('kiwi_clock_offset_seconds')).toBe(-1.5);
    expect(samples.get('kiwi_log_clock_ahead_seconds')).toBe(0);
    clocks.offsetMs = null;
    expect((await scrape(metrics)).has('kiwi_clock_offset_seconds')).toBe(false);
    expect((await scrape(setUp().metrics)).has('kiwi_log_clock_ahead_seconds')).toBe(false);
  });

  test('show who can use the node without a proof, and until when its certificate is valid', async () => {
    const { source } = setUp();
    const access = {
      isOpenToClients: true,
      certificateExpiresAtMs: 5_000,
      certificateFaults: { refused: 'expired', kept: 'unusable' } as const,
    };
    const metrics = new KiwiMetrics({
      source: { ...source, access: () => access },
      version: '1',
      processMetrics: false,
    });
    const samples = await scrape(metrics);
    expect(samples.get('kiwi_open_to_clients')).toBe(1);
    expect(samples.get('kiwi_certificate_refused{reason="expired"}')).toBe(1);
    expect(samples.get('kiwi_certificate_kept{reason="unusable"}')).toBe(1);
    expect(samples.get('kiwi_certificate_expiry_timestamp_seconds')).toBe(5);
    expect((await scrape(setUp().metrics)).has('kiwi_open_to_clients')).toBe(false);
  });

  test('count commands by name, with failures, latencies by kind and error prefixes', async () => {
    const { metrics, stats, errors } = setUp();
    stats.totals = [{ name: 'set', calls: 2, failures: 1 }];
    stats.latency.write.observe(0.002, 2);
    errors.count('ERR nope');
    const samples = await scrape(metrics);
    expect(samples.get('kiwi_commands_total{command="set"}')).toBe(2);
    expect(samples.has('kiwi_commands_total{command="get"}')).toBe(false);
    expect(samples.get('kiwi_command_failures_total{command="set"}')).toBe(1);
    expect(samples.get('kiwi_command_seconds_count{kind="write"}')).toBe(2);
    expect(samples.get('kiwi_command_seconds_count{kind="read"}')).toBe(0);
    expect(samples.get('kiwi_error_replies_total{prefix="ERR"}')).toBe(1);
  });

  test('accumulate the buckets of a histogram', async () => {
    const { metrics, fsync } = setUp();
    fsync.observe(0.0005);
    fsync.observe(0.005, 2);
    fsync.observe(1);
    const samples = await scrape(metrics);
    expect(samples.get('kiwi_log_fsync_seconds_bucket{le="0.001"}')).toBe(1);
    expect(samples.get('kiwi_log_fsync_seconds_bucket{le="0.01"}')).toBe(3);
    expect(samples.get('kiwi_log_fsync_seconds_bucket{le="+Inf"}')).toBe(4);
    expect(samples.get('kiwi_log_fsync_seconds_count')).toBe(4);
    expect(samples.get('kiwi_log_fsync_seconds_sum')).toBeCloseTo(1.0105);
  });

  test('read the source once per scrape', async () => {
    const { metrics, stats } = setUp();
    stats.totals = [{ name: 'get', calls: 1, failures: 0 }];
    expect((await scrape(metrics)).get('kiwi_commands_total{command="get"}')).toBe(1);
    stats.totals = [{ name: 'get', calls: 2, failures: 0 }];
    expect((await scrape(metrics)).get('kiwi_commands_total{command="get"}')).toBe(2);
    // The value is not 3, because a counter that is read, not incremented, must not add up over
    // scrapes.
    expect((await scrape(metrics)).get('kiwi_commands_total{command="get"}')).toBe(2);
  });

  test('do not use the source before the first scrape', async () => {
    const notYet = (): never => {
      throw new Error('not started');
    };
    const source = { raft: notYet, clients: notYet, commands: notYet, log: notYet };
    const metrics = new KiwiMetrics({ source, version: '1', processMetrics: false });
    await expect(metrics.scrape()).rejects.toThrow('not started');
  });

  test('include the release, and have a content type', async () => {
    const { metrics } = setUp();
    expect((await scrape(metrics)).get('kiwi_build_info{version="1.2.3"}')).toBe(1);
    expect(metrics.contentType).toContain('text/plain; version=0.0.4');
  });

  test('all have HELP and TYPE lines', async () => {
    const { metrics } = setUp();
    const text = await metrics.scrape();
    for (const { name, type, help } of metricTable) {
      expect(text).toContain(`# HELP ${name} ${help}\n# TYPE ${name} ${type}\n`);
    }
  });
});

describe('the table of metrics', () => {
  test('follows the naming rules of Prometheus', () => {
    for (const { name, type } of metricTable) {
      expect(name).toMatch(/^kiwi_[a-z_]+$/);
      expect(name.endsWith('_total')).toBe(type === 'counter');
    }
    expect(new Set(metricTable.map((m) => m.name)).size).toBe(metricTable.length);
  });
});
