import type { NodeId } from '@kiwi/raft-core';

/**
 * Kinds of messages between replicas. The numbers are part of the protocol and must never be
 * reused.
 */
export const peerMessageKind = {
  /** A batch for the leader to append. The payload is the log entry without a stamp. */
  batch: 1,
  /**
   * The receiver's batch was not appended and must be sent again: the sender is not the leader any
   * more, is overloaded, or lacks an earlier batch. No payload.
   */
  retry: 2,
  /**
   * Messages of PUBLISH, from or to a release without `publishedBatch`. The coordinator ignores it.
   */
  published: 3,
  /** The address at which clients reach the sender. The coordinator ignores it. */
  announced: 4,
  /** Carries a `MemoryReport` from or to the leader. */
  memory: 5,
  /**
   * Asks the leader on how many other nodes the log is durable up to an index. Two float64: the
   * question's number, the index.
   */
  progressQuestion: 6,
  /** Two float64: the question's number, the number of nodes. */
  progressAnswer: 7,
  /** Asks for the receiver's time. One float64: the question's number. */
  clockQuestion: 8,
  /** The answer has two float64: the question's number, and Unix ms. */
  clockAnswer: 9,
  /** Asks what a node shows in the web console. It carries JSON, and the coordinator ignores it. */
  consoleQuestion: 10,
  /** Carries the answer as JSON. The coordinator ignores it. */
  consoleReport: 11,
  /** Asks the leader to kill a script. One float64: its number. */
  killScript: 12,
  /** Asks the leader for the log feature `sizeLimits`. No payload. */
  onDisk: 13,
  /** The ids of the commands that the cluster has skipped, with spaces between them. */
  skipped: 20,
  /** The leader asks for digests of the state. It carries a `DigestQuestion` as JSON. */
  digestQuestion: 21,
  /** Carries a `DigestAnswer` as JSON, to all members. */
  digestAnswer: 22,
  /**
   * Tells the leader that the sender's apply is behind, or no longer is. Two float64: the applied
   * index, and for how many ms the next entry has been committed.
   */
  applyLag: 30,
  /** Asks whether a home of waiting commands is alive. Two words: the call's number, the home. */
  presenceQuestion: 50,
  /** The words of the question, and 1 or 0. */
  presenceAnswer: 51,
  /** Messages published by clients of the sender. The coordinator ignores this and the next two. */
  publishedBatch: 60,
  /** The numbers of the sender's subscribers that have changed, and the answer to that. */
  counts: 61,
  countsReceipt: 62,
  /** One byte: 1 while the sender writes a checkpoint, and then 0. The coordinator ignores it. */
  checkpointing: 70,
  /**
   * A preferred member offers to lead. Two float64: the term, and for how many ms it has been fit.
   * The coordinator ignores this and the next one.
   */
  fitToLead: 71,
  /** The leader of a term was chosen on request. One float64: the term. */
  leaderChosen: 72,
  /**
   * Asks for the calls that several shards would refuse. One float64: the question's number. The
   * coordinator ignores this and the next one.
   */
  mixingQuestion: 80,
  /** The number of the question, and then JSON. */
  mixingReport: 81,
} as const;

/**
 * Messages between the replicas of a cluster, in addition to Raft's own. They are delivered at most
 * once and in order per peer. They may be lost, so the coordinator sends again when needed.
 */
export interface PeerChannel {
  /** Returns false when the message could not be queued. */
  send(to: NodeId, kind: number, payload: Uint8Array): boolean;
  onMessage(handler: (from: NodeId, kind: number, payload: Uint8Array) => void): void;
  /** Sets a handler that is called when a connection to the peer is established or restored. */
  onConnected(handler: (peer: NodeId) => void): void;
}

/** A cluster with one node has no peers. */
export const noPeers: PeerChannel = {
  send: () => false,
  onMessage: () => undefined,
  onConnected: () => undefined,
};

/** The payload of a message that consists of numbers: float64, little-endian. */
export function encodeNumbers(...numbers: readonly number[]): Uint8Array {
  const payload = Buffer.alloc(8 * numbers.length);
  numbers.forEach((value, i) => payload.writeDoubleLE(value, 8 * i));
  return payload;
}

/** Returns null when the payload has another length, as only a faulty peer sends it. */
export function decodeNumbers(payload: Uint8Array, count: number): readonly number[] | null {
  if (payload.length !== 8 * count) return null;
  const bytes = Buffer.from(payload.buffer, payload.byteOffset, payload.byteLength);
  return Array.from({ length: count }, (_, i) => bytes.readDoubleLE(8 * i));
}
