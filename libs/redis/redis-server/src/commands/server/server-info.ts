import { permittedPatternsOf } from '@kiwi/access-control';
import { NameSet } from '@kiwi/datatypes';
import { announcementOf } from '../../compatibility.ts';
import type { Client } from '../../session/client.ts';
import type { Services } from '../../session/server-context.ts';
import type { InfoFields, SectionFields } from '../reply-fields.ts';

/** Returns the fields of INFO server. */
export function serverFields(
  context: Services<
    'clock' | 'extension' | 'node' | 'process' | 'settings' | 'shards' | 'statistics'
  >,
  {
    mode,
    portKind,
    access,
    db,
  }: Client<'clock' | 'extension' | 'node' | 'process' | 'settings' | 'shards' | 'statistics'>,
): SectionFields {
  const { settings, node, process } = context;
  const uptimeS = Math.floor((context.clock.wallClock() - context.statistics.startedMs) / 1000);
  const hidesKeys = (permittedPatternsOf(access.user)?.(db) ?? null) !== null;
  return [
    {
      redis_version: announcementOf(context).version,
      // Redis shows these values when it was not built from its repository.
      redis_git_sha1: '00000000',
      redis_git_dirty: 0,
      redis_mode: redisMode(context, mode),
      kiwi_version: node.kiwiVersion,
      os: process.system,
      arch_bits: 64,
      multiplexing_api: 'libuv',
      node_version: process.nodeVersion,
      process_id: process.pid,
      process_supervised: 'no',
      // Nchan takes two addresses with one id for one server, and would drop the master.
      run_id: portKind === 'replica' ? [...node.runId].reverse().join('') : node.runId,
      tcp_port: settings.port,
      server_time_usec: Math.floor(context.clock.wallClock() * 1000),
      uptime_in_seconds: uptimeS,
      uptime_in_days: Math.floor(uptimeS / 86_400),
      executable: process.executable,
      config_file: settings.configFile,
      io_threads_active: Number(context.statistics.ioThreads.count > 0),
      ...(hidesKeys && { kiwi_hides_keys: 1 }),
    },
  ];
}

/** Returns the fields of INFO modules. */
export function moduleFields(context: Services<'extension'>): InfoFields {
  return announcementOf(context).modules.map(({ name, version }) => [
    'module',
    `name=${name},ver=${version},api=1,filters=0,usedby=[],using=[],options=[]`,
  ]);
}

/** In mode `proxy`, every node behaves like a standalone server. */
export function redisMode(
  context: Services<'node' | 'settings' | 'shards'>,
  mode = context.settings.mode,
): 'cluster' | 'standalone' {
  const { node, shards } = context;
  const isCluster = mode === 'redirect' && (node.clustered || shards !== null);
  return isCluster ? 'cluster' : 'standalone';
}

/** Returns the fields of INFO cpu. There are no child processes. */
export function cpuFields({ process }: Services<'process'>): InfoFields {
  const usage = process.cpuUsage();
  return [
    ['used_cpu_sys', (usage.system / 1e6).toFixed(6)],
    ['used_cpu_user', (usage.user / 1e6).toFixed(6)],
    ['used_cpu_sys_children', '0.000000'],
    ['used_cpu_user_children', '0.000000'],
  ];
}

/** Returns the fields of INFO clients. */
export function clientFields(
  context: Services<'coordinator' | 'node' | 'pendingConnections' | 'sessions' | 'settings'>,
): SectionFields {
  const { sessions, pendingConnections, settings, coordinator } = context;
  let longestInput = 0;
  let longestOutput = 0;
  let subscribers = 0;
  let blocked = 0;
  // The tables of tracking and of monitors also have the clients of other processes.
  let trackers = 0;
  let monitors = 0;
  let watchers = 0;
  for (const client of sessions) {
    longestInput = Math.max(longestInput, client.queryBufferBytes);
    longestOutput = Math.max(longestOutput, client.outputBufferBytes);
    if (client.subscriptions.isActive) subscribers++;
    if (client.tracking !== null) trackers++;
    if (client.isMonitor) monitors++;
    if (client.transactions.watchedKeys > 0) watchers++;
    // A client counts together with its keys.
    const isOnItsWay = client.blocked?.hasBegun === false;
    if (client.waitsForClient && !isOnItsWay) blocked++;
  }
  const blockingKeys = keysWaitedFor(context);
  return [
    {
      connected_clients: sessions.size + pendingConnections.size,
      cluster_connections: context.node.members.filter((one) => one.contactMs !== null).length,
      maxclients: settings.maxclients,
      client_recent_max_input_buffer: longestInput,
      client_recent_max_output_buffer: longestOutput,
      blocked_clients: blocked,
      tracking_clients: trackers,
      pubsub_clients: subscribers,
      monitor_clients: monitors,
      watching_clients: watchers,
      clients_in_timeout_table: coordinator.waiting.size,
      total_blocking_keys: blockingKeys.all,
      total_blocking_keys_on_nokey: blockingKeys.onNoKey,
    },
  ];
}

/**
 * Counts the keys that clients of this node wait for. `onNoKey` counts those whose deletion also
 * ends a wait, for example that of XREADGROUP.
 */
function keysWaitedFor({ coordinator }: Services<'coordinator'>): { all: number; onNoKey: number } {
  const all = new NameSet();
  const onNoKey = new NameSet();
  for (const { node, incarnation, id, db, keys, args } of coordinator.stateMachine.waiters.list()) {
    if (node !== coordinator.node || incarnation !== coordinator.incarnation) continue;
    // The wait of a client that has left lasts until its end is in the log.
    if (!coordinator.waiting.hasClient(id)) continue;
    const isXReadGroup = args[0]?.toLowerCase() === 'xreadgroup';
    for (const key of keys) {
      all.add(`${db} ${key}`);
      if (isXReadGroup) onNoKey.add(`${db} ${key}`);
    }
  }
  return { all: all.size, onNoKey: onNoKey.size };
}
