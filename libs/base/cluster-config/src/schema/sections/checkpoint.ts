import { bytes, mebibyte, milliseconds } from '../declaration.ts';

export const checkpoint = {
  logBytes: bytes({
    default: 64 * mebibyte,
    range: [1024, 64 * 1024 * mebibyte],
    doc:
      'The amount of log after which the node makes a checkpoint. If 1.25 times the size of the ' +
      'last checkpoint is more, that counts, unless the data are on disk (storage.memory_bytes). ' +
      'While writes pause, an eighth of that size counts instead. ' +
      'With a lower value, a restart replays less. With a higher value, the node writes its ' +
      'state less often.',
  }),
  trailingBytes: bytes({
    default: 16 * mebibyte,
    range: [0, 64 * 1024 * mebibyte],
    doc:
      'How much log the node keeps from before its newest checkpoint. A member that is further ' +
      'behind gets the whole checkpoint. Set at least raft.inflight_bytes_max.',
  }),
  intervalMs: milliseconds({
    default: 300_000,
    range: [0, 7 * 86_400_000],
    doc:
      'The time after which the node makes a checkpoint if anything was written since the last ' +
      'one. With 0, only log_bytes counts.',
  }),
  sendBytesPerSecond: bytes({
    default: 64 * mebibyte,
    range: [64 * 1024, 64 * 1024 * mebibyte],
    doc:
      'How much of a checkpoint the node sends per second, at most, to a member that is new or ' +
      'was away for a long time.',
  }),
};
