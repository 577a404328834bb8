import { ownPrefixOf } from './error-prefixes.ts';
import { commandKinds } from '../metrics-source.ts';
import { numbersOf } from './metric-definition.ts';
import type { MetricDefinition, Series } from './metric-definition.ts';

const ofFollowing = numbersOf(({ following }) => following);
const ofClocks = numbersOf(({ clocks }) => clocks);
const ofComparison = numbersOf(({ comparison }) => comparison);
const ofAccess = numbersOf(({ access }) => access);
const ofClients = numbersOf(({ clients }) => clients);
const ofData = numbersOf(({ data }) => data);

const flagged = (label?: string | null): Series<number> => (label ? [[[label], 1]] : []);

/** What the node serves and to whom: its clock, access, data, clients and their commands. */
export const serviceMetrics: readonly MetricDefinition[] = [
  ...ofFollowing({
    kiwi_following_link_up: [
      'isLinked',
      '1 while the cluster receives the writes of the Redis that it follows.',
    ],
    kiwi_following_data_missing: [
      'isDataMissing',
      '1 from when replication from Redis halts until a new full sync completes.',
    ],
    kiwi_following_left_out_keys: [
      'leftOutKeys',
      'Keys of that Redis that the cluster has left out, because Kiwi lacks their types.',
    ],
  }),
  ...ofClocks({
    kiwi_clock_offset_seconds: [
      'offsetMs',
      "How far this node's clock is ahead of the other members' clocks; negative when it is behind.",
    ],
    kiwi_log_clock_ahead_seconds: [
      'logAheadMs',
      "How far the log's clock, by which keys expire, is ahead. If it is more than 1, keys expire late.",
    ],
  }),
  {
    name: 'kiwi_member_differs',
    type: 'gauge',
    help: 'Present and 1 for each member whose data this node has seen differ from the others.',
    labels: ['member'],
    read: ({ comparison }) => (comparison?.differing ?? []).map((member) => [[member], 1]),
  },
  ...ofComparison({
    kiwi_digest_comparisons_total: [
      'comparisons',
      "Pieces of this node's data that were compared with another member's.",
    ],
    kiwi_digest_rounds_total: [
      'rounds',
      'How often these comparisons have reached the end of the data.',
    ],
  }),
  ...ofAccess({
    kiwi_open_to_clients: ['isOpenToClients', '1 while clients in the network need no password.'],
    kiwi_certificate_expiry_timestamp_seconds: [
      'certificateExpiresAtMs',
      'Unix time at which the certificate of this node, an intermediate or its authority expires. Missing without TLS.',
    ],
  }),
  {
    name: 'kiwi_certificate_refused',
    type: 'gauge',
    help: 'Present and 1 while peers would refuse the certificate in use.',
    labels: ['reason'],
    read: ({ access }) => flagged(access?.certificateFaults?.refused),
  },
  {
    name: 'kiwi_certificate_kept',
    type: 'gauge',
    help: 'Present and 1 while the node keeps its certificate, because the new files would not work.',
    labels: ['reason'],
    read: ({ access }) => flagged(access?.certificateFaults?.kept),
  },
  ...ofData({
    kiwi_keys: ['keys', 'Keys in all databases.'],
    kiwi_expiring_keys: ['expiringKeys', 'Keys with a time to live.'],
    kiwi_keyspace_bytes: ['memoryBytes', 'Estimated memory of keys and values.'],
    kiwi_keyspace_max_bytes: [
      'memoryBytesMax',
      'Memory that keys and values may take on this node.',
    ],
    kiwi_keyspace_heap_bytes: ['heapBytes', 'The part of keys and values that is on the heap.'],
    kiwi_keyspace_heap_max_bytes: [
      'heapBytesMax',
      'Memory that keys and values may take on the heap of this node.',
    ],
    kiwi_memory_full: [
      'isFull',
      '1 while the cluster refuses writes at maxmemory or another limit.',
    ],
    kiwi_tokens: [({ tokens }) => tokens?.count, 'Tokens of ONCE that are stored.'],
    kiwi_tokens_bytes: [({ tokens }) => tokens?.memoryBytes, 'Their part of kiwi_keyspace_bytes.'],
    kiwi_keyspace_hits_total: ['hits', 'Lookups that found a key.'],
    kiwi_keyspace_misses_total: ['misses', 'Lookups that found no key.'],
    kiwi_expired_keys_total: ['expired', 'Keys that expired.'],
    kiwi_expiry_lag_seconds: [
      'expiryLagMs',
      'The backlog of expiry: how long the oldest expired key, field or token has been waiting for its deletion.',
    ],
    kiwi_evicted_keys_total: ['evicted', 'Keys that were evicted to free memory.'],
    kiwi_blocked_clients: ['blockedClients', 'Clients that wait in a blocking command.'],
    kiwi_disk_bytes: [
      ({ disk }) => disk?.bytes,
      'Size of the volume with the data directory, without space reserved for the system.',
    ],
    kiwi_disk_used_bytes: [
      ({ disk }) => disk?.usedBytes,
      'Used space of the volume with the data directory.',
    ],
  }),
  ...ofClients({
    kiwi_connected_clients: ['connected', 'Client connections open now.'],
    kiwi_max_clients: ['connectedMax', 'Client connections that may be open: maxclients.'],
    kiwi_cluster_detecting_clients: [
      'clusterDetecting',
      'Connections of libraries such as rueidis that take a node without shards for a Redis Cluster.',
    ],
    kiwi_io_threads: ['ioThreads', 'Running I/O threads, without the main thread.'],
    kiwi_io_threads_missing: ['ioThreadsMissing', 'I/O threads that did not start, or have died.'],
    kiwi_main_thread_busy_ratio: ['utilization', 'Share of the last two seconds with work to do.'],
    kiwi_free_cores: [
      'freeCores',
      "Cores that the node may use, minus the machine's load average.",
    ],
    kiwi_cpu_throttled_ratio: [
      'throttledShare',
      "Share of the last minute's periods in which the CPU quota of a cgroup has stopped the node.",
    ],
    kiwi_connections_accepted_total: ['connectionsAccepted', 'Client connections accepted.'],
    kiwi_connections_rejected_total: [
      'connectionsRejected',
      'Client connections refused, for example at the limit of clients.',
    ],
    kiwi_pubsub_gap_disconnections_total: [
      'subscribersDisconnected',
      'Subscribers that were disconnected because they may have missed a message.',
    ],
    kiwi_logins_failed_total: [
      'loginsFailed',
      'Logins with a wrong name or password, over all protocols.',
    ],
    kiwi_network_input_bytes_total: ['bytesIn', 'Bytes received from clients.'],
    kiwi_network_output_bytes_total: ['bytesOut', 'Bytes sent to clients.'],
  }),
  {
    name: 'kiwi_commands_total',
    type: 'counter',
    help: 'Commands run for clients of this node, by name.',
    labels: ['command'],
    read: ({ commands }) => commands.totals.map(({ name, calls }) => [[name], calls]),
  },
  ...ofClients({
    kiwi_recent_commands_per_second: [
      'commandsPerSecond',
      'The mean of the last two seconds, for tools that keep no history.',
    ],
  }),
  {
    name: 'kiwi_command_failures_total',
    type: 'counter',
    help: 'Commands answered with an error, by name.',
    labels: ['command'],
    read: ({ commands }) =>
      commands.totals.filter((c) => c.failures > 0).map((c) => [[c.name], c.failures]),
  },
  {
    name: 'kiwi_command_seconds',
    type: 'histogram',
    help: 'Time from the arrival of a command to its reply, by kind.',
    labels: ['kind'],
    read: ({ commands }) => commandKinds.map((kind) => [[kind], commands.latencySeconds[kind]]),
  },
  {
    name: 'kiwi_error_replies_total',
    type: 'counter',
    help: 'Error replies, by their first word.',
    labels: ['prefix'],
    withoutNames: (series) =>
      series.map(([[prefix = ''], count]) => [[ownPrefixOf(prefix)], count]),
    read: ({ commands }) => [...commands.errors].map(([prefix, count]) => [[prefix], count]),
  },
];
