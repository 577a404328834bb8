import { commandKinds } from '../command-stats.ts';
import { seconds, single, singleOf } from './metric-definition.ts';
import type { MetricDefinition } from './metric-definition.ts';

const ofFollowing = singleOf(({ following }) => following);
const ofClocks = singleOf(({ clocks }) => clocks);
const ofComparison = singleOf(({ comparison }) => comparison);
const ofAccess = singleOf(({ access }) => access);
const ofData = singleOf(({ data }) => data);

/** What the node serves and to whom: its clock, access, data, clients and their commands. */
export const serviceMetrics: readonly MetricDefinition[] = [
  ofFollowing(
    'kiwi_following_link_up',
    'gauge',
    '1 while the cluster receives the writes of the Redis that it follows.',
    ({ isLinked }) => (isLinked ? 1 : 0),
  ),
  ofFollowing(
    'kiwi_following_data_missing',
    'gauge',
    '1 from a lasting fault of the link to that Redis until a full copy is complete.',
    ({ isDataMissing }) => (isDataMissing ? 1 : 0),
  ),
  ofFollowing(
    'kiwi_following_left_out_keys',
    'gauge',
    'Keys of that Redis that the cluster has left out, because Kiwi lacks their types.',
    ({ leftOutKeys }) => leftOutKeys,
  ),
  ofClocks(
    'kiwi_clock_offset_seconds',
    'gauge',
    "How far this node's clock is ahead of the other members' clocks; negative when it is behind.",
    ({ offsetMs }) => seconds(offsetMs),
  ),
  ofClocks(
    'kiwi_log_clock_ahead_seconds',
    'gauge',
    "How far the log's clock, by which keys expire, is ahead. If it is more than 1, keys expire late.",
    ({ logAheadMs }) => seconds(logAheadMs),
  ),
  {
    name: 'kiwi_member_differs',
    type: 'gauge',
    help: 'Present and 1 for each member whose data this node has seen differ from the others.',
    labels: ['member'],
    read: ({ comparison }) => (comparison?.differing ?? []).map((member) => [[member], 1]),
  },
  ofComparison(
    'kiwi_digest_comparisons_total',
    'counter',
    "Pieces of this node's data that were compared with another member's.",
    ({ comparisons }) => comparisons,
  ),
  ofComparison(
    'kiwi_digest_rounds_total',
    'counter',
    'How often these comparisons have reached the end of the data.',
    ({ rounds }) => rounds,
  ),
  ofAccess(
    'kiwi_open_to_clients',
    'gauge',
    '1 while clients in the network need no password.',
    ({ isOpenToClients }) => (isOpenToClients ? 1 : 0),
  ),
  ofAccess(
    'kiwi_open_to_members',
    'gauge',
    '1 while nodes in the network need no secret to pose as members.',
    ({ isOpenToMembers }) => (isOpenToMembers ? 1 : 0),
  ),
  ofAccess(
    'kiwi_certificate_expiry_timestamp_seconds',
    'gauge',
    'Unix time at which the certificate of this node expires. Missing without TLS.',
    ({ certificateExpiresAtMs }) => seconds(certificateExpiresAtMs),
  ),
  ofData('kiwi_keys', 'gauge', 'Keys in all databases.', ({ keys }) => keys),
  ofData(
    'kiwi_expiring_keys',
    'gauge',
    'Keys with a time to live.',
    ({ expiringKeys }) => expiringKeys,
  ),
  ofData(
    'kiwi_keyspace_bytes',
    'gauge',
    'Estimated memory of keys and values.',
    ({ memoryBytes }) => memoryBytes,
  ),
  ofData(
    'kiwi_keyspace_max_bytes',
    'gauge',
    'Memory that keys and values may take on this node.',
    ({ memoryBytesMax }) => memoryBytesMax,
  ),
  ofData('kiwi_keyspace_hits_total', 'counter', 'Lookups that found a key.', ({ hits }) => hits),
  ofData(
    'kiwi_keyspace_misses_total',
    'counter',
    'Lookups that found no key.',
    ({ misses }) => misses,
  ),
  ofData('kiwi_expired_keys_total', 'counter', 'Keys that expired.', ({ expired }) => expired),
  ofData(
    'kiwi_evicted_keys_total',
    'counter',
    'Keys that were evicted to free memory.',
    ({ evicted }) => evicted,
  ),
  ofData(
    'kiwi_blocked_clients',
    'gauge',
    'Clients that wait in a blocking command.',
    ({ blockedClients }) => blockedClients,
  ),
  ofData(
    'kiwi_disk_bytes',
    'gauge',
    'Size of the volume with the data directory, without space reserved for the system.',
    ({ disk }) => disk?.bytes ?? null,
  ),
  ofData(
    'kiwi_disk_used_bytes',
    'gauge',
    'Used space of the volume with the data directory.',
    ({ disk }) => disk?.usedBytes ?? null,
  ),
  single(
    'kiwi_connected_clients',
    'gauge',
    'Client connections open now.',
    ({ clients }) => clients.connected,
  ),
  single(
    'kiwi_connections_accepted_total',
    'counter',
    'Client connections accepted.',
    ({ clients }) => clients.connectionsAccepted,
  ),
  single(
    'kiwi_connections_rejected_total',
    'counter',
    'Client connections refused, for example at the limit of clients.',
    ({ clients }) => clients.connectionsRejected,
  ),
  single(
    'kiwi_logins_failed_total',
    'counter',
    'Logins with a wrong name or password, over all protocols.',
    ({ clients }) => clients.loginsFailed,
  ),
  single(
    'kiwi_network_input_bytes_total',
    'counter',
    'Bytes received from clients.',
    ({ clients }) => clients.bytesIn,
  ),
  single(
    'kiwi_network_output_bytes_total',
    'counter',
    'Bytes sent to clients.',
    ({ clients }) => clients.bytesOut,
  ),
  {
    name: 'kiwi_commands_total',
    type: 'counter',
    help: 'Commands run for clients of this node, by name.',
    labels: ['command'],
    read: ({ commands }) => commands.totals.map(({ name, calls }) => [[name], calls]),
  },
  single(
    'kiwi_recent_commands_per_second',
    'gauge',
    'The mean of the last two seconds, for tools that keep no history.',
    ({ clients }) => clients.commandsPerSecond ?? null,
  ),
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
    read: ({ commands }) => [...commands.errors].map(([prefix, count]) => [[prefix], count]),
  },
];
