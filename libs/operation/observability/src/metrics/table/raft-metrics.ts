import type { HistogramSource } from '../histogram.ts';
import type { PeerSample } from '../metrics-source.ts';
import { seconds, single } from './metric-definition.ts';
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
  single('kiwi_raft_term', 'gauge', 'Current term.', ({ raft }) => raft.term),
  single('kiwi_raft_has_leader', 'gauge', '1 while this node knows a leader.', ({ raft }) =>
    raft.leader === null ? 0 : 1,
  ),
  single(
    'kiwi_raft_voters',
    'gauge',
    'Voters of the cluster, or of this shard, running or not.',
    ({ raft }) => raft.voters,
  ),
  single('kiwi_raft_is_voter', 'gauge', '1 while this node is one of the voters.', ({ raft }) =>
    raft.isVoter ? 1 : 0,
  ),
  {
    name: 'kiwi_raft_leader',
    type: 'gauge',
    help: 'Constant 1, labelled with the leader this node knows.',
    labels: ['leader'],
    read: ({ raft }) => (raft.leader === null ? [] : [[[raft.leader], 1]]),
  },
  single(
    'kiwi_raft_commit_index',
    'gauge',
    'Highest log index known to be committed.',
    ({ raft }) => raft.commitIndex,
  ),
  single(
    'kiwi_raft_applied_index',
    'gauge',
    'Highest log index applied to the state machine.',
    ({ raft }) => raft.appliedIndex,
  ),
  single('kiwi_raft_last_index', 'gauge', 'Last index of the log.', ({ raft }) => raft.lastIndex),
  single(
    'kiwi_raft_suspended',
    'gauge',
    '1 while this node does not take part in consensus because its disk refuses writes.',
    ({ raft }) => (raft.suspended ? 1 : 0),
  ),
  single(
    'kiwi_disk_slow',
    'gauge',
    '1 while the disk of this node hangs, or is much slower than those of a majority.',
    ({ raft }) => (raft.isDiskSlow === true ? 1 : 0),
  ),
  single(
    'kiwi_raft_elections_total',
    'counter',
    'Elections started by this node.',
    ({ raft }) => raft.electionsStarted,
  ),
  single(
    'kiwi_raft_leader_changes_total',
    'counter',
    'Leader changes seen by this node.',
    ({ raft }) => raft.leaderChanges,
  ),
  perPeer(
    'kiwi_raft_peer_match_index',
    'Highest log index a peer is known to hold (on the leader).',
    (peer) => peer.matchIndex,
  ),
  perPeer(
    'kiwi_raft_peer_lag_entries',
    'Log entries a peer is not known to hold yet (on the leader).',
    (peer) => peer.lagEntries,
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
