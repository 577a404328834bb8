import { bytes, mebibyte, milliseconds } from '../declaration.ts';

export const checkpoint = {
  logBytes: bytes({
    default: 64 * mebibyte,
    range: [1024, 64 * 1024 * mebibyte],
    doc:
      'How much the write-ahead log may grow before the node writes a checkpoint. A lower value ' +
      'makes restarts faster, and a higher one makes checkpoints less frequent. With data in ' +
      'memory, the log must also reach 1.25 times the size of the last checkpoint, or an eighth ' +
      'of that size while no writes arrive.',
  }),
  trailingBytes: bytes({
    default: 16 * mebibyte,
    range: [0, 64 * 1024 * mebibyte],
    doc:
      'How much log the node keeps from before its latest checkpoint. A member that is further ' +
      'behind needs a full sync. Set it to at least raft.inflight_bytes_max.',
  }),
  intervalMs: milliseconds({
    default: 300_000,
    range: [0, 7 * 86_400_000],
    doc:
      'How often the node writes a checkpoint, if anything has changed since the last one. 0 ' +
      'disables timed checkpoints, but log_bytes still applies.',
  }),
  sendBytesPerSecond: bytes({
    default: 64 * mebibyte,
    range: [64 * 1024, 64 * 1024 * mebibyte],
    doc: 'The bandwidth limit for sending a checkpoint to a member that is new or far behind.',
  }),
};
