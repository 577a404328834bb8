import { mebibyte } from '../mebibyte.ts';
import type { Setting } from '../setting.ts';

export const checkpointSettings: readonly Setting[] = [
  {
    section: 'checkpoint',
    key: 'log_bytes',
    type: 'integer',
    default: 64 * mebibyte,
    min: 1024,
    max: 64 * 1024 * mebibyte,
    unit: 'bytes',
    doc:
      'The amount of log after which the node makes a checkpoint. If 1.25 times the size of the ' +
      'last checkpoint is more, that counts, unless the data are on disk (storage.memory_bytes). ' +
      'While writes pause, an eighth of that size counts instead. ' +
      'With a lower value, a restart replays less. With a higher value, the node writes its ' +
      'state less often.',
  },
  {
    section: 'checkpoint',
    key: 'trailing_bytes',
    type: 'integer',
    default: 16 * mebibyte,
    min: 0,
    max: 64 * 1024 * mebibyte,
    unit: 'bytes',
    doc:
      'How much log the node keeps from before its newest checkpoint. A member that is further ' +
      'behind gets the whole checkpoint. Set at least raft.inflight_bytes_max.',
  },
  {
    section: 'checkpoint',
    key: 'interval_ms',
    type: 'integer',
    default: 300_000,
    min: 0,
    max: 7 * 86_400_000,
    unit: 'ms',
    doc:
      'The time after which the node makes a checkpoint if anything was written since the last ' +
      'one. With 0, only log_bytes counts.',
  },
  {
    section: 'checkpoint',
    key: 'send_bytes_per_second',
    type: 'integer',
    default: 64 * mebibyte,
    min: 64 * 1024,
    max: 64 * 1024 * mebibyte,
    unit: 'bytes',
    doc:
      'How much of a checkpoint the node sends per second, at most, to a member that is new or ' +
      'was away for a long time.',
  },
];
