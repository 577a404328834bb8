/**
 * The metrics that the health rules and `kiwi status` read. Any other name does not compile, and a
 * spec of `@kiwi/node-status` checks that a node has each of these.
 */
export const summedMetrics = [
  'kiwi_backup_copying',
  'kiwi_backup_failing',
  'kiwi_backup_keys_checksum',
  'kiwi_backup_lag_seconds',
  'kiwi_backup_last_success_timestamp_seconds',
  'kiwi_backup_lost_files',
  'kiwi_backup_target_exchanged',
  'kiwi_certificate_expiry_timestamp_seconds',
  'kiwi_clock_offset_seconds',
  'kiwi_cluster_detecting_clients',
  'kiwi_connected_clients',
  'kiwi_cpu_throttled_ratio',
  'kiwi_disk_bytes',
  'kiwi_disk_slow',
  'kiwi_disk_used_bytes',
  'kiwi_following_data_missing',
  'kiwi_following_left_out_keys',
  'kiwi_following_link_up',
  'kiwi_free_cores',
  'kiwi_io_threads',
  'kiwi_io_threads_missing',
  'kiwi_keys',
  'kiwi_keyspace_bytes',
  'kiwi_keyspace_heap_bytes',
  'kiwi_keyspace_heap_max_bytes',
  'kiwi_keyspace_max_bytes',
  'kiwi_loading',
  'kiwi_main_thread_busy_ratio',
  'kiwi_max_clients',
  'kiwi_open_to_clients',
  'kiwi_recent_commands_per_second',
  'kiwi_storage_budget_bytes',
  'kiwi_storage_data_bytes',
  'kiwi_storage_hits_total',
  'kiwi_storage_largest_bloom_ratio',
  'kiwi_storage_largest_json_ratio',
  'kiwi_storage_merge_backlog_bytes',
  'kiwi_storage_misses_total',
  'kiwi_storage_on_disk',
  'kiwi_storage_reads_total',
  'kiwi_storage_runs_per_stack',
  'kiwi_storage_stored_bytes',
  'process_max_fds',
  'process_open_fds',
  'process_resident_memory_bytes',
] as const;

/** These are read with their labels. */
export const labelledMetrics = [
  'kiwi_certificate_kept',
  'kiwi_certificate_refused',
  'kiwi_feed_bytes',
  'kiwi_feed_group_lag_records',
  'kiwi_feed_group_trimmed',
  'kiwi_feed_records',
] as const;

export type MetricName = (typeof summedMetrics)[number];
export type LabelledMetric = (typeof labelledMetrics)[number];
export type Metrics = ReadonlyMap<MetricName | `${LabelledMetric}{${string}}`, number>;
/** The labels are in braces, or empty. */
export type Series = readonly [name: string, labels: string, value: number];

const summed: ReadonlySet<string> = new Set(summedMetrics);
const labelled: ReadonlySet<string> = new Set(labelledMetrics);

/** Keeps the metrics that somebody reads. */
export function metricsOf(series: Iterable<Series>): Metrics {
  const sums = new Map<string, number>();
  for (const [name, labels, value] of series) {
    if (!summed.has(name) && !labelled.has(name)) continue;
    const key = labelled.has(name) ? name + labels : name;
    sums.set(key, (sums.get(key) ?? 0) + value);
  }
  return sums as ReadonlyMap<string, number> as Metrics;
}

/** The series of one metric, each with the values of its labels by name. */
export function seriesOf(metrics: Metrics | null, name: LabelledMetric) {
  return [...(metrics ?? [])]
    .filter(([key]) => key.startsWith(`${name}{`))
    .map(([key, value]) => {
      const pairs = Array.from(
        key.matchAll(/(\w+)="([^"]*)"/g),
        ([, label = '', text]) => [label, text] as const,
      );
      return { labels: Object.fromEntries(pairs), value };
    });
}
