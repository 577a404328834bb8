import { mebibyte } from '../mebibyte.ts';
import type { Setting } from '../setting.ts';

export const raftSettings: readonly Setting[] = [
  {
    section: 'raft',
    key: 'entry_bytes_max',
    type: 'integer',
    default: mebibyte,
    min: 1024,
    max: 64 * mebibyte,
    unit: 'bytes',
    doc:
      'The size at which a batch of commands is closed. A larger command becomes a log entry by ' +
      'itself.',
  },
  {
    section: 'raft',
    key: 'inflight_bytes_max',
    type: 'integer',
    default: 16 * mebibyte,
    min: 1024,
    max: 1024 * mebibyte,
    unit: 'bytes',
    doc:
      'How many bytes of log entries can be on the way to a member that has not acknowledged ' +
      'them.',
  },
  {
    section: 'raft',
    key: 'uncommitted_bytes_max',
    type: 'integer',
    default: 64 * mebibyte,
    min: 1024,
    max: 4096 * mebibyte,
    unit: 'bytes',
    doc:
      'How many bytes of log entries can wait for a majority. Beyond that, the leader refuses ' +
      'new ones as overload.',
  },
  {
    section: 'raft',
    key: 'trailing_peers',
    type: 'boolean',
    default: true,
    doc:
      'true: a busy leader sends entries at once only to the fastest members that make a ' +
      'majority with it. The others get them in groups, every tenth of the heartbeat interval ' +
      '(5 to 50 ms). Writes are cheaper then, and the others are that much further behind. ' +
      'Members whose clients write or read linearizably always get entries at once. false: all ' +
      'members get entries at once.',
  },
];
