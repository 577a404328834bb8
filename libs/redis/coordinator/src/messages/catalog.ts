import { bytes, empty, flag, json, numbers, withId, wordList, words } from './codecs.ts';
import { digestAnswer, digestQuestion } from './digest-messages.ts';
import { PeerMessage } from './peer-message.ts';
import type { ValueOf } from './peer-message.ts';

/**
 * All messages between members, apart from Raft's own. A number is never reused. Earlier releases
 * had 3, 10, 11, 80, 81, 90 and 91.
 */
export const peerMessage = {
  /** A log entry without a stamp, for the leader to append. */
  batch: new PeerMessage(1, bytes),
  /** Asks for a batch again: the sender does not lead, is overloaded, or lacks an earlier one. */
  retry: new PeerMessage(2, empty),
  /** The sender's release, its address for clients, and the log features that it supports. */
  announced: new PeerMessage(4, json),
  /** A `MemoryReport`. */
  memory: new PeerMessage(5, bytes),
  /** Asks the leader on how many other nodes the log is durable up to an index. */
  progressQuestion: new PeerMessage(6, numbers('id', 'index')),
  progressAnswer: new PeerMessage(7, numbers('id', 'count')),
  clockQuestion: new PeerMessage(8, numbers('askedMs')),
  clockAnswer: new PeerMessage(9, numbers('askedMs', 'unixMs')),
  /** Asks the leader to kill a script. */
  killScript: new PeerMessage(12, numbers('script')),
  /** Asks the leader for the log feature `sizeLimits`. */
  onDisk: new PeerMessage(13, empty),
  /** The ids of the commands that the cluster has skipped. */
  skipped: new PeerMessage(20, wordList),
  digestQuestion: new PeerMessage(21, digestQuestion),
  digestAnswer: new PeerMessage(22, digestAnswer),
  /** Tells the leader for how long the sender's next entry has been committed. */
  applyLag: new PeerMessage(30, numbers('appliedIndex', 'lagMs')),
  /** Asks whether a home of waiting commands is alive. */
  presenceQuestion: new PeerMessage(50, words('call', 'home')),
  presenceAnswer: new PeerMessage(51, words('call', 'home', 'present', 'ledTerm')),
  /** Messages published by clients of the sender. */
  publishedBatch: new PeerMessage(60, bytes),
  /** The sender's subscriber counts that have changed. */
  counts: new PeerMessage(61, bytes),
  countsReceipt: new PeerMessage(62, bytes),
  /** How far the sender has published, and up to where it can no longer send that again. */
  publishedEnd: new PeerMessage(63, numbers('incarnation', 'position', 'floor')),
  /** How far the receiver's messages have arrived. With `isMissing`, it must resend the rest. */
  publishedReceipt: new PeerMessage(64, numbers('incarnation', 'position', 'isMissing')),
  /** Whether the sender is writing a checkpoint. */
  checkpointing: new PeerMessage(70, flag),
  /** A preferred member offers to lead. */
  fitToLead: new PeerMessage(71, numbers('term', 'fitForMs')),
  /** The leader of a term was chosen on request. */
  leaderChosen: new PeerMessage(72, numbers('term')),
  /** A call of `@kiwi/rpc`, as its name and request. The reply has a `result` or an `error`. */
  call: new PeerMessage(100, withId(json)),
  reply: new PeerMessage(101, withId(json)),
} as const;

/** What the message of this name carries. */
export type Message<Name extends keyof typeof peerMessage> = ValueOf<(typeof peerMessage)[Name]>;
