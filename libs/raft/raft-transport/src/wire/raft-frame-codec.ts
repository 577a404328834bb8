import type {
  Entry,
  EntryKind,
  Expectation,
  RaftMessage,
  SnapshotMeta,
  SnapshotRequest,
} from '@kiwi/raft-core';
import { historyBytes } from './expectation-codec.ts';
import { wireKindOf } from './frames.ts';
import type { RaftFrame, WireEntry, WireSnapshot, WireSnapshotMeta } from './frames.ts';

/** Approximate size of a frame without its payloads, for the queue limits. */
export const frameOverheadBytes = 64;
const entryOverheadBytes = 24;
const snapshotOverheadBytes = 28;
const expectationOverheadBytes = 24;

/** These messages have the same fields in a frame. */
const plainTypes = [
  'snapshotResponse',
  'preVote',
  'preVoteResponse',
  'vote',
  'voteResponse',
  'timeoutNow',
] as const;
const entryKinds = new Map<number, string>(
  Object.entries(wireKindOf).map(([kind, n]) => [n, kind]),
);

/** Size of a message in a queue and, within a few per cent, on the wire. */
export function messageBytes(message: RaftMessage): number {
  if (message.type === 'snapshot') {
    const payloadBytes = message.chunk.data.length + message.snapshot.membership.data.length;
    return frameOverheadBytes + snapshotOverheadBytes + payloadBytes;
  }
  let bytes = frameOverheadBytes + ('expects' in message ? expectedBytes(message.expects) : 0);
  if (message.type !== 'append') return bytes;
  for (const entry of message.entries) bytes += entryOverheadBytes + entry.data.length;
  return bytes;
}

function expectedBytes(expects: Expectation | undefined): number {
  return expectationOverheadBytes + (expects?.history ? historyBytes(expects.history) : 0);
}

/** The frame for a message. It shares the payloads without copying them. */
export function frameOfMessage(message: RaftMessage): RaftFrame {
  switch (message.type) {
    case 'append':
      return { append: { ...message, entries: message.entries.map(wireEntryOf) } };
    case 'appendResponse':
      return { appendResponse: message };
    case 'heartbeat':
      return { heartbeat: message };
    case 'heartbeatResponse':
      return { heartbeatResponse: message };
    case 'readIndex':
      return { readIndex: message };
    case 'snapshot':
      return { snapshot: wireSnapshotOf(message) };
    case 'readIndexResponse': {
      const { term, id, index, stamp } = message;
      return {
        readIndexResponse: index === null ? { term, id, stamp } : { term, id, index, stamp },
      };
    }
    default:
      return { [message.type]: message };
  }
}

/**
 * The message in a frame. Null when the frame or one of its entries has an unknown kind, or when a
 * required part is missing.
 *
 * The `data` of entries and chunks are views into the buffer of their gRPC message. Nothing else
 * uses this buffer, but one retained entry keeps all of it in memory: at most about 256 KiB beyond
 * its own size.
 */
export function messageOfFrame(frame: RaftFrame): RaftMessage | null {
  if (frame.append !== undefined) {
    const { term, prevLogIndex, prevLogTerm, commitIndex, syncedIndex, expects } = frame.append;
    const entries = entriesOfWire(frame.append.entries);
    if (entries === null) return null;
    const append: RaftMessage =
      syncedIndex === undefined
        ? { type: 'append', term, prevLogIndex, prevLogTerm, entries, commitIndex }
        : { type: 'append', term, prevLogIndex, prevLogTerm, entries, commitIndex, syncedIndex };
    return expects === undefined ? append : { expects, ...append };
  }
  if (frame.appendResponse !== undefined) {
    const { term, success, index, hintIndex, hintTerm, directory } = frame.appendResponse;
    return directory === undefined
      ? { type: 'appendResponse', term, success, index, hintIndex, hintTerm }
      : { type: 'appendResponse', term, success, index, hintIndex, hintTerm, directory };
  }
  if (frame.heartbeat !== undefined) return { type: 'heartbeat', ...frame.heartbeat };
  if (frame.readIndex !== undefined) return { type: 'readIndex', ...frame.readIndex };
  if (frame.heartbeatResponse !== undefined) {
    return { type: 'heartbeatResponse', ...frame.heartbeatResponse };
  }
  if (frame.readIndexResponse !== undefined) {
    const { term, id, index, stamp } = frame.readIndexResponse;
    return { type: 'readIndexResponse', term, id, index: index ?? null, stamp };
  }
  if (frame.snapshot !== undefined) return snapshotMessageOf(frame.snapshot);
  const type = plainTypes.find((one) => frame[one] !== undefined);
  if (type === undefined) return null;
  return { type, ...withoutMarks(frame[type] ?? {}) } as RaftMessage;
}

/** proto-loader names each optional field that is present once more, with an underscore. */
function withoutMarks(body: object): object {
  const fields = Object.entries(body).filter(([name]) => !name.startsWith('_'));
  return Object.fromEntries(
    fields.map(([name, value]) => [name, name === 'expects' ? withoutMarks(value) : value]),
  );
}

function wireSnapshotOf(message: SnapshotRequest): WireSnapshot {
  const { term, transfer, sequence, chunk, snapshot: meta } = message;
  const { index: membershipIndex, data: membership } = meta.membership;
  const snapshot: WireSnapshotMeta = {
    index: meta.index,
    term: meta.term,
    membershipIndex,
    membership,
  };
  return { term, transfer, sequence, snapshot, chunk };
}

function snapshotMessageOf(wire: WireSnapshot): RaftMessage | null {
  const { term, transfer, sequence, snapshot, chunk } = wire;
  if (snapshot === null || chunk === null) return null;
  const membership = { index: snapshot.membershipIndex, data: snapshot.membership };
  const meta: SnapshotMeta = { index: snapshot.index, term: snapshot.term, membership };
  return { type: 'snapshot', term, transfer, snapshot: meta, sequence, chunk };
}

function wireEntryOf(entry: Entry): WireEntry {
  const { index, term, data } = entry;
  return { index, term, kind: wireKindOf[entry.kind], data };
}

function entriesOfWire(wireEntries: readonly WireEntry[]): Entry[] | null {
  const entries: Entry[] = [];
  for (const { index, term, kind: wireKind, data } of wireEntries) {
    const kind = entryKinds.get(wireKind) as EntryKind | undefined;
    if (kind === undefined) return null;
    entries.push({ index, term, kind, data });
  }
  return entries;
}
