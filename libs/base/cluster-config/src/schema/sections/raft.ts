import { boolean, bytes, mebibyte } from '../declaration.ts';

export const raft = {
  entryBytesMax: bytes({
    default: mebibyte,
    range: [1024, 64 * mebibyte],
    doc:
      'The size at which a batch of commands is closed. A larger command becomes a log entry by ' +
      'itself.',
  }),
  inflightBytesMax: bytes({
    default: 16 * mebibyte,
    range: [1024, 1024 * mebibyte],
    doc:
      'How many bytes of log entries can be on the way to a member that has not acknowledged ' +
      'them.',
  }),
  uncommittedBytesMax: bytes({
    default: 64 * mebibyte,
    range: [1024, 4096 * mebibyte],
    doc:
      'How many bytes of log entries can wait for a majority. Beyond that, the leader refuses ' +
      'new ones as overload.',
  }),
  trailingPeers: boolean({
    default: true,
    doc:
      'true: a busy leader sends entries at once only to the fastest members that make a ' +
      'majority with it. The others get them in groups, every tenth of the heartbeat interval ' +
      '(5 to 50 ms). Writes are cheaper then, and the others are that much further behind. ' +
      'Members whose clients write or read linearizably always get entries at once. false: all ' +
      'members get entries at once.',
  }),
  directStreams: boolean({
    default: false,
    doc:
      'false: this node talks to the other members over gRPC. true: it sends the same messages ' +
      'without HTTP/2, which is faster, but tools for gRPC cannot read them. Members with ' +
      'different values work together.',
  }),
};
