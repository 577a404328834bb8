import { boolean, bytes, mebibyte } from '../declaration.ts';

export const raft = {
  entryBytesMax: bytes({
    default: mebibyte,
    range: [1024, 64 * mebibyte],
    doc:
      'The size limit for a batch of commands in one log entry. A larger command gets an entry ' +
      'of its own.',
  }),
  inflightBytesMax: bytes({
    default: 16 * mebibyte,
    range: [1024, 1024 * mebibyte],
    doc: 'The maximum size of the unacknowledged log entries in flight to one member.',
  }),
  uncommittedBytesMax: bytes({
    default: 64 * mebibyte,
    range: [1024, 4096 * mebibyte],
    doc:
      'The maximum size of the log entries that are waiting for a quorum. Beyond that, the ' +
      'leader is overloaded and accepts no new entries.',
  }),
  trailingPeers: boolean({
    default: true,
    doc:
      'Whether a busy leader replicates immediately only to the fastest quorum. The other ' +
      'members then get entries in batches, every tenth of the heartbeat interval (5 to 50 ms). ' +
      'This makes writes cheaper, but adds that much replication lag. Members whose clients ' +
      'send writes or linearizable reads always get entries immediately.',
  }),
};
