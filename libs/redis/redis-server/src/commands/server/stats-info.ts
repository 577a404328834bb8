import { sumOf } from '@kiwi/kernel';
import type { Services } from '../../session/server-context.ts';
import type { SlowCalls } from '../../statistics/command-timing.ts';
import type { InfoFields, SectionFields } from '../reply-fields.ts';

/** The fields of INFO stats. */
export function statsFields(
  context: Services<'commands' | 'coordinator' | 'keyspace' | 'pubsub' | 'statistics' | 'tracking'>,
): SectionFields {
  const { statistics, coordinator, pubsub, keyspace } = context;
  const { eventLoop, rates } = statistics;
  const totals = commandTotals(context);
  const expired = keyspace.databases.map(({ expiryCounts }) => expiryCounts);
  return [
    {
      total_connections_received: statistics.connectionsReceived,
      total_commands_processed: statistics.commandsProcessed,
      instantaneous_ops_per_sec: rates.commands,
      total_net_input_bytes: statistics.bytesIn,
      total_net_output_bytes: statistics.bytesOut,
      instantaneous_input_kbps: rates.inputKiB.toFixed(2),
      instantaneous_output_kbps: rates.outputKiB.toFixed(2),
      rejected_connections: statistics.connectionsRejected,
      sync_full: statistics.synchronizations.full,
      sync_partial_ok: statistics.synchronizations.partial,
      sync_partial_err: statistics.synchronizations.refused,
      expired_subkeys: sumOf(expired, ({ fields }) => fields),
      expired_subkeys_active: sumOf(expired, ({ fieldsInBackground }) => fieldsInBackground),
      expired_keys: coordinator.statistics.expiredKeys,
      expired_keys_active: sumOf(expired, ({ keysInBackground }) => keysInBackground),
      evicted_keys: coordinator.statistics.evictedKeys,
      evicted_clients: statistics.evictedClients,
      client_query_buffer_limit_disconnections: statistics.queryBufferDisconnections,
      total_eviction_exceeded_time: Math.round(coordinator.memory.exceededMs.total),
      current_eviction_exceeded_time: Math.round(coordinator.memory.exceededMs.current),
      keyspace_hits: keyspace.lookups.hits,
      keyspace_misses: keyspace.lookups.misses,
      pubsub_channels: pubsub.subscriptions.channel.size,
      pubsub_patterns: pubsub.subscriptions.pattern.size,
      pubsubshard_channels: pubsub.subscriptions.shard.size,
      // Kiwi does not fork, and keeps no sockets for MIGRATE, but monitoring templates need these.
      latest_fork_usec: 0,
      migrate_cached_sockets: 0,
      tracking_total_keys: context.tracking.keyCount,
      tracking_total_items: context.tracking.itemCount,
      tracking_total_prefixes: context.tracking.prefixCount,
      eventloop_cycles: eventLoop.cycles,
      eventloop_duration_sum: eventLoop.busyMicroseconds,
      eventloop_duration_cmd_sum: Math.round(totals.microseconds),
      instantaneous_eventloop_cycles_per_sec: rates.cycles,
      instantaneous_eventloop_duration_usec: rates.cycleMicroseconds,
      unexpected_error_replies: 0,
      total_error_replies: sumOf(statistics.errors.values()),
      acl_access_denied_auth: statistics.authenticationFailures,
      acl_access_denied_cmd: statistics.accessDenials.command,
      acl_access_denied_key: statistics.accessDenials.key,
      acl_access_denied_channel: statistics.accessDenials.channel,
      acl_access_denied_db: statistics.accessDenials.database,
      slowlog_commands_count: totals.count,
      slowlog_commands_time_ms_max: totals.maxMs.toFixed(2),
      slowlog_commands_time_ms_sum: totals.sumMs.toFixed(2),
      kiwi_pubsub_gap_disconnections: statistics.subscribersDisconnected,
      kiwi_batches: coordinator.statistics.batches,
      kiwi_batched_operations: coordinator.statistics.batchedOperations,
    },
  ];
}

/** The time of all commands, and their slow calls. */
function commandTotals({ commands }: Services<'commands'>): SlowCalls & { microseconds: number } {
  const totals = { microseconds: 0, count: 0, sumMs: 0, maxMs: 0 };
  for (const { timing } of commands.counted) {
    totals.microseconds += timing.microseconds;
    const { slow } = timing;
    if (slow.count === 0) continue;
    totals.count += slow.count;
    totals.sumMs += slow.sumMs;
    totals.maxMs = Math.max(totals.maxMs, slow.maxMs);
  }
  return totals;
}

/**
 * Returns the fields of INFO commandstats. Times cover the execution of a command, without the wait
 * for the log.
 */
export function commandStatistics(context: Services<'commands'>): InfoFields {
  return context.commands.counted
    .filter(({ calls, rejectedCalls }) => calls > 0 || rejectedCalls > 0)
    .map(({ info, calls, rejectedCalls, timing }) => {
      const usec = Math.round(timing.microseconds);
      const each = timing.calls === 0 ? 0 : timing.microseconds / timing.calls;
      return [
        `cmdstat_${info.name}`,
        `calls=${calls},usec=${usec},usec_per_call=${each.toFixed(2)},` +
          `rejected_calls=${rejectedCalls},failed_calls=${timing.failedCalls}${slowFigures(timing.slow)}`,
      ];
    });
}

/** The end of a line of INFO commandstats. As in Redis, it is empty without slow calls. */
export function slowFigures({ count, sumMs, maxMs }: SlowCalls): string {
  if (count === 0) return '';
  const times = `slowlog_time_ms_sum=${sumMs.toFixed(2)},slowlog_time_ms_max=${maxMs.toFixed(2)}`;
  return `,slowlog_count=${count},${times}`;
}

/** Returns the fields of INFO errorstats. */
export function errorStatistics({ statistics }: Services<'statistics'>): InfoFields {
  return [...statistics.errors].map(([prefix, count]) => [`errorstat_${prefix}`, `count=${count}`]);
}

/** Returns the fields of INFO latencystats. */
export function latencyStatistics(context: Services<'commands' | 'settings'>): InfoFields {
  const { latencyTracking, latencyPercentiles } = context.settings;
  if (!latencyTracking) return [];
  return context.commands.counted.flatMap(({ info, timing: { histogram } }) => {
    if (histogram === null) return [];
    const shares = latencyPercentiles.map(
      (percent) => `p${percent}=${histogram.percentile(percent).toFixed(3)}`,
    );
    return [[`latency_percentiles_usec_${info.name}`, shares.join(',')] as const];
  });
}
