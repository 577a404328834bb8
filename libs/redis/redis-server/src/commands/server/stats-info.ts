import { sumOf } from '@kiwi/kernel';
import type { RegisteredCommand } from '../../session/command-registry.ts';
import type { ServerContext } from '../../session/server-context.ts';
import type { SlowCalls } from '../../statistics/command-timing.ts';
import type { InfoFields } from '../reply-fields.ts';

/** INFO stats, without what Kiwi does not have: forks, threads. */
export function statsFields(context: ServerContext): InfoFields {
  const { statistics, coordinator, pubsub, keyspace } = context;
  const { eventLoop, rates } = statistics;
  const commandMicroseconds = sumOf(countedCommands(context), ({ timing }) => timing.microseconds);
  const expired = keyspace.databases.map(({ expiryCounts }) => expiryCounts);
  return [
    ['total_connections_received', statistics.connectionsReceived],
    ['total_commands_processed', statistics.commandsProcessed],
    ['instantaneous_ops_per_sec', rates.commands],
    ['total_net_input_bytes', statistics.bytesIn],
    ['total_net_output_bytes', statistics.bytesOut],
    ['instantaneous_input_kbps', rates.inputKiB.toFixed(2)],
    ['instantaneous_output_kbps', rates.outputKiB.toFixed(2)],
    ['rejected_connections', statistics.connectionsRejected],
    ['sync_full', statistics.synchronizations.full],
    ['sync_partial_ok', statistics.synchronizations.partial],
    ['sync_partial_err', statistics.synchronizations.refused],
    ['expired_subkeys', sumOf(expired, ({ fields }) => fields)],
    ['expired_subkeys_active', sumOf(expired, ({ fieldsInBackground }) => fieldsInBackground)],
    ['expired_keys', coordinator.statistics.expiredKeys],
    ['expired_keys_active', sumOf(expired, ({ keysInBackground }) => keysInBackground)],
    ['evicted_keys', coordinator.statistics.evictedKeys],
    ['total_eviction_exceeded_time', Math.round(coordinator.memory.exceededMs.total)],
    ['current_eviction_exceeded_time', Math.round(coordinator.memory.exceededMs.current)],
    ['keyspace_hits', keyspace.lookups.hits],
    ['keyspace_misses', keyspace.lookups.misses],
    ['pubsub_channels', pubsub.subscriptions.channel.size],
    ['pubsub_patterns', pubsub.subscriptions.pattern.size],
    ['pubsubshard_channels', pubsub.subscriptions.shard.size],
    ['tracking_total_keys', context.tracking.keyCount],
    ['tracking_total_items', context.tracking.itemCount],
    ['tracking_total_prefixes', context.tracking.prefixCount],
    ['eventloop_cycles', eventLoop.cycles],
    ['eventloop_duration_sum', eventLoop.busyMicroseconds],
    ['eventloop_duration_cmd_sum', Math.round(commandMicroseconds)],
    ['instantaneous_eventloop_cycles_per_sec', rates.cycles],
    ['instantaneous_eventloop_duration_usec', rates.cycleMicroseconds],
    ['unexpected_error_replies', 0],
    ['total_error_replies', sumOf(statistics.errors.values())],
    ['acl_access_denied_auth', statistics.authenticationFailures],
    ['acl_access_denied_cmd', statistics.accessDenials.command],
    ['acl_access_denied_key', statistics.accessDenials.key],
    ['acl_access_denied_channel', statistics.accessDenials.channel],
    ['acl_access_denied_db', statistics.accessDenials.database],
    ...slowFields(context),
    ['kiwi_batches', coordinator.statistics.batches],
    ['kiwi_batched_operations', coordinator.statistics.batchedOperations],
  ];
}

function slowFields(context: ServerContext): InfoFields {
  const all = countedCommands(context).map(({ timing }) => timing.slow);
  return [
    ['slowlog_commands_count', all.reduce((sum, { count }) => sum + count, 0)],
    ['slowlog_commands_time_ms_max', Math.max(...all.map(({ maxMs }) => maxMs)).toFixed(2)],
    ['slowlog_commands_time_ms_sum', all.reduce((sum, { sumMs }) => sum + sumMs, 0).toFixed(2)],
  ];
}

/** All commands. Subcommands with their own statistics are listed separately. */
export function countedCommands({ commands }: ServerContext): readonly RegisteredCommand[] {
  return commands.all.flatMap((command) => [command, ...(command.subcommands?.values() ?? [])]);
}

/**
 * Returns the fields of INFO commandstats. Times cover the execution of a command, without the wait
 * for the log.
 */
export function commandStatistics(context: ServerContext): InfoFields {
  return countedCommands(context)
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
export function errorStatistics({ statistics }: ServerContext): InfoFields {
  return [...statistics.errors].map(([prefix, count]) => [`errorstat_${prefix}`, `count=${count}`]);
}

/** Returns the fields of INFO latencystats. */
export function latencyStatistics(context: ServerContext): InfoFields {
  const { latencyTracking, latencyPercentiles } = context.settings;
  if (!latencyTracking) return [];
  return countedCommands(context).flatMap(({ info, timing: { histogram } }) => {
    if (histogram === null) return [];
    const shares = latencyPercentiles.map(
      (percent) => `p${percent}=${histogram.percentile(percent).toFixed(3)}`,
    );
    return [[`latency_percentiles_usec_${info.name}`, shares.join(',')] as const];
  });
}
