import type { Members } from './cluster-view.ts';
import { namesOf, warning } from './finding.ts';
import type { Finding } from './finding.ts';
import type { MetricName } from './metrics.ts';

/** Whether a library behaves differently than it would with a single Redis. */
export function discoveryFinding({ members }: Members): Finding | null {
  const serving = members.filter(
    ({ metrics }) => (metrics?.get('kiwi_cluster_detecting_clients') ?? 0) > 0,
  );
  if (serving.length === 0) return null;
  return warning(
    'cluster_detected',
    `${namesOf(serving)} can look like a Redis Cluster to connected rueidis or valkey-go clients.`,
    'They then reject cross-slot commands, and applications may change their key names.',
    'If these applications were migrated from a standalone Redis, set ' +
      'server.cluster_discovery = false and restart them. See docs/using/clients.md.',
  );
}

/** I/O threads help only if many small commands fill the main thread, and not a few slow ones. */
export function saturationFinding({ members }: Members): Finding | null {
  const saturated = members.filter(({ metrics }) => {
    const figure = (name: MetricName) => metrics?.get(name) ?? 0;
    const isBusy =
      figure('kiwi_main_thread_busy_ratio') > 0.9 &&
      figure('kiwi_recent_commands_per_second') > 10_000;
    return isBusy && figure('kiwi_free_cores') >= 2 && figure('kiwi_io_threads') === 0;
  });
  if (saturated.length === 0) return null;
  return warning(
    'main_thread_saturated',
    `The main thread of ${namesOf(saturated)} is saturated, while other cores are free.`,
    'Clients wait for it, and much of its time may go to their sockets.',
    'Set server.io_threads = 3, or add shards. See docs/internals/performance.md.',
  );
}

export function throttlingFinding({ members }: Members): Finding | null {
  const throttled = members.filter(
    ({ metrics }) => (metrics?.get('kiwi_cpu_throttled_ratio') ?? 0) > 0.25,
  );
  if (throttled.length === 0) return null;
  return warning(
    'cpu_throttled',
    `A CPU quota has throttled ${namesOf(throttled)} in over a quarter of the last minute.`,
    'Each time, all commands wait for the next period of the quota, usually up to 100 ms.',
    'Raise or remove the CPU limit of the container, or CPUQuota of the systemd unit.',
  );
}

export function missingThreadsFinding({ members }: Members): Finding | null {
  const lacking = members.filter(({ metrics }) => metrics?.get('kiwi_io_threads_missing'));
  if (lacking.length === 0) return null;
  return warning(
    'io_threads_missing',
    `${namesOf(lacking)} cannot use all threads of server.io_threads.`,
    'The remaining threads serve the clients, so throughput may be lower.',
    'Look for io_thread_failed in the log, and restart the node.',
  );
}
