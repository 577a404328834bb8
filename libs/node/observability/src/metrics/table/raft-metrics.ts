import type { HistogramSource } from '../histogram.ts';
import type { PeerSample } from '../metrics-source.ts';
import { ofRaft, seconds } from './metric-definition.ts';
import type { MetricDefinition, MetricsSample } from './metric-definition.ts';

function perPeer(
  name: string,
  help: string,
  read: (peer: PeerSample) => number | null,
): MetricDefinition {
  return {
    name,
    type: 'gauge',
    help,
    labels: ['peer'],
    read: (sample) =>
      sample.raft.peers.flatMap((peer) => {
        const value = read(peer);
        return value === null ? [] : [[[peer.id], value] as const];
      }),
  };
}

function distribution(
  name: string,
  help: string,
  read: (sample: MetricsSample) => HistogramSource,
): MetricDefinition {
  return { name, type: 'histogram', help, labels: [], read: (sample) => [[[], read(sample)]] };
}

const roles = ['follower', 'preCandidate', 'candidate', 'leader', 'learner'];

/** Consensus, and the writes to its log. */
export const raftMetrics: readonly MetricDefinition[] = [
  {
    name: 'kiwi_raft_role',
    type: 'gauge',
    help: 'Role of this node: 1 for the one it has, 0 for the others.',
    labels: ['role'],
    read: ({ raft }) => roles.map((role) => [[role], role === raft.role ? 1 : 0]),
  },
  ...ofRaft({
    kiwi_raft_term: ['term', 'Current term.'],
    kiwi_raft_has_leader: [
      ({ leader, isSpare }) => (isSpare === true ? null : leader !== null),
      '1 while this node knows a leader. A process whose shard is not in use lacks it.',
    ],
    kiwi_raft_voters: ['voters', 'Voters of the cluster, or of this shard, running or not.'],
    kiwi_raft_is_voter: ['isVoter', '1 while this node is a voter, and its vote counts.'],
    kiwi_member_rebuilds_total: [
      ({ rebuilds = 0 }) => rebuilds,
      'Members with a new data directory that this node has begun to rebuild as the leader.',
    ],
  }),
  {
    name: 'kiwi_member_rebuilding',
    type: 'gauge',
    help: 'Present and 1 while this node is being rebuilt, or waits for that. The reason is empty_directory, former_directory, old_copy, differs or damaged.',
    labels: ['reason'],
    read: ({ raft: { rebuildReason } }) => (rebuildReason ? [[[rebuildReason], 1]] : []),
  },
  {
    name: 'kiwi_raft_peer_other_cluster',
    type: 'gauge',
    help: 'Present and 1 for each member at whose address a node of another cluster, or with another history, answers.',
    labels: ['peer'],
    read: ({ raft: { foreignPeers = [] } }) => foreignPeers.map((peer) => [[peer], 1]),
  },
  {
    name: 'kiwi_raft_leader',
    type: 'gauge',
    help: 'Constant 1, labelled with the leader this node knows.',
    labels: ['leader'],
    read: ({ raft }) => (raft.leader === null ? [] : [[[raft.leader], 1]]),
  },
  ...ofRaft({
    kiwi_raft_commit_index: ['commitIndex', 'Highest log index known to be committed.'],
    kiwi_raft_applied_index: ['appliedIndex', 'Highest log index applied to the state machine.'],
    kiwi_raft_last_index: ['lastIndex', 'Last index of the log.'],
    kiwi_raft_suspended: [
      'suspended',
      '1 while this node does not take part in consensus because its disk refuses writes.',
    ],
    kiwi_disk_slow: [
      (raft) => raft.isDiskSlow === true,
      '1 while the disk of this node hangs, or is much slower than those of a majority.',
    ],
    kiwi_raft_elections_total: ['electionsStarted', 'Elections started by this node.'],
    kiwi_raft_leader_changes_total: ['leaderChanges', 'Leader changes seen by this node.'],
  }),
  perPeer(
    'kiwi_raft_peer_match_index',
    'Highest log index a peer is known to hold (on the leader).',
    (peer) => peer.matchIndex,
  ),
  perPeer(
    'kiwi_raft_peer_lag_entries',
    'Log entries a peer is not known to hold yet (on the leader). Absent for a peer that has been down since the election.',
    (peer) => peer.lagEntries,
  ),
  perPeer(
    'kiwi_standby_lag_seconds',
    'Age of the oldest committed write that a standby lacks (on the leader).',
    (peer) => seconds(peer.standbyLagMs ?? null),
  ),
  perPeer(
    'kiwi_raft_peer_last_contact_seconds',
    'Time since the last message from a peer.',
    (peer) => seconds(peer.lastContactMs),
  ),
  perPeer('kiwi_raft_peer_round_trip_seconds', 'Smoothed round trip to a peer.', (peer) =>
    seconds(peer.roundTripMs),
  ),
  distribution(
    'kiwi_log_fsync_seconds',
    'Time of one synced write to the log.',
    ({ log }) => log.fsyncSeconds,
  ),
  distribution(
    'kiwi_log_write_entries',
    'Entries in one synced write.',
    ({ log }) => log.entriesPerWrite,
  ),
  distribution('kiwi_log_entry_bytes', 'Size of a log entry.', ({ log }) => log.entryBytes),
  distribution(
    'kiwi_batch_commands',
    'Commands in a batch formed by this node.',
    ({ log }) => log.commandsPerBatch,
  ),
];
