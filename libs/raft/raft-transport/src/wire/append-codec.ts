import type { Expectation } from '@kiwi/raft-core';
import { expectationBytes, readExpectation, writeExpectation } from './expectation-codec.ts';
import type { RaftFrame, WireEntry } from './frames.ts';
import type { ProtoReader, ProtoWriter } from './protobuf.ts';
import { noBytes, varintBytes } from './protobuf.ts';

/**
 * `repeated ... frames = 1` in every kind of batch. Tags are field keys: number * 8 + wire type.
 */
export const batchFrameTag = 0x0a;
export const frameTag = { append: 0x4a, appendResponse: 0x52 } as const;
const appendTag = {
  term: 0x08,
  prevIndex: 0x10,
  prevTerm: 0x18,
  commit: 0x20,
  entry: 0x2a,
  synced: 0x30,
  expects: 0x3a,
};
const entryTag = { index: 0x08, term: 0x10, kind: 0x18, data: 0x22 };
const answerTag = {
  term: 0x08,
  success: 0x10,
  index: 0x18,
  hintIndex: 0x20,
  hintTerm: 0x28,
  directory: 0x30,
};

type Append = NonNullable<RaftFrame['append']>;
type AppendAnswer = NonNullable<RaftFrame['appendResponse']>;

/** Maximum size of a tag with its number. */
const numberFieldBytesMax = 10;

/** Writes `frames: { append }` of a batch. */
export function writeAppendFrame(writer: ProtoWriter, append: Append): void {
  const bodyBytes = appendBytes(append);
  const frameBytes = 1 + varintBytes(bodyBytes) + bodyBytes;
  writer.reserve(frameBytes + numberFieldBytesMax);
  writer.number(batchFrameTag, frameBytes);
  writer.number(frameTag.append, bodyBytes);
  writer.number(appendTag.term, append.term);
  writer.number(appendTag.prevIndex, append.prevLogIndex);
  writer.number(appendTag.prevTerm, append.prevLogTerm);
  writer.number(appendTag.commit, append.commitIndex);
  for (const entry of append.entries) {
    writer.number(appendTag.entry, entryBytes(entry));
    writer.number(entryTag.index, entry.index);
    writer.number(entryTag.term, entry.term);
    writer.number(entryTag.kind, entry.kind);
    writer.bytes(entryTag.data, entry.data);
  }
  if (append.syncedIndex !== undefined) writer.number(appendTag.synced, append.syncedIndex);
  if (append.expects !== undefined) writeExpectation(writer, appendTag.expects, append.expects);
}

function appendBytes(append: Append): number {
  let bytes = 4 + varintBytes(append.term) + varintBytes(append.prevLogIndex);
  bytes += varintBytes(append.prevLogTerm) + varintBytes(append.commitIndex);
  if (append.syncedIndex !== undefined) bytes += 1 + varintBytes(append.syncedIndex);
  if (append.expects !== undefined) bytes += 2 + expectationBytes(append.expects);
  for (const entry of append.entries) {
    const size = entryBytes(entry);
    bytes += 1 + varintBytes(size) + size;
  }
  return bytes;
}

function entryBytes({ index, term, kind, data }: WireEntry): number {
  const numbers = 3 + varintBytes(index) + varintBytes(term) + varintBytes(kind);
  return numbers + 1 + varintBytes(data.length) + data.length;
}

/** Writes `frames: { append_response }` of a batch. */
export function writeAppendAnswerFrame(writer: ProtoWriter, answer: AppendAnswer): void {
  const { term, success, index, hintIndex, hintTerm } = answer;
  writer.beginShort(batchFrameTag, frameTag.appendResponse);
  writer.number(answerTag.term, term);
  writer.number(answerTag.success, success ? 1 : 0);
  writer.number(answerTag.index, index);
  writer.number(answerTag.hintIndex, hintIndex);
  writer.number(answerTag.hintTerm, hintTerm);
  if (answer.directory !== undefined) writer.number(answerTag.directory, answer.directory);
  writer.endShort();
}

/** Reads an `AppendRequest` after its tag. The data of entries are views. */
export function readAppend(reader: ProtoReader): Append {
  const end = reader.end();
  let syncedIndex: number | undefined;
  let expects: Expectation | undefined;
  let term = 0;
  let prevLogIndex = 0;
  let prevLogTerm = 0;
  let commitIndex = 0;
  const entries: WireEntry[] = [];
  while (reader.position < end) {
    const tag = reader.varint();
    if (tag === appendTag.entry) entries.push(readEntry(reader));
    else if (tag === appendTag.term) term = reader.varint();
    else if (tag === appendTag.prevIndex) prevLogIndex = reader.varint();
    else if (tag === appendTag.prevTerm) prevLogTerm = reader.varint();
    else if (tag === appendTag.commit) commitIndex = reader.varint();
    else if (tag === appendTag.synced) syncedIndex = reader.varint();
    else if (tag === appendTag.expects) expects = readExpectation(reader);
    else reader.skip(tag);
  }
  const append =
    syncedIndex === undefined
      ? { term, prevLogIndex, prevLogTerm, commitIndex, entries }
      : { term, prevLogIndex, prevLogTerm, commitIndex, entries, syncedIndex };
  return expects === undefined ? append : { expects, ...append };
}

function readEntry(reader: ProtoReader): WireEntry {
  const end = reader.end();
  let index = 0;
  let term = 0;
  let kind = 0;
  let data = noBytes;
  while (reader.position < end) {
    const tag = reader.varint();
    if (tag === entryTag.index) index = reader.varint();
    else if (tag === entryTag.term) term = reader.varint();
    else if (tag === entryTag.kind) kind = reader.varint();
    else if (tag === entryTag.data) data = reader.bytes();
    else reader.skip(tag);
  }
  return { index, term, kind, data };
}

/** Reads an `AppendResponse` after its tag. */
export function readAppendAnswer(reader: ProtoReader): AppendAnswer {
  const end = reader.end();
  let term = 0;
  let index = 0;
  let hintIndex = 0;
  let hintTerm = 0;
  let success = false;
  let directory: number | undefined;
  while (reader.position < end) {
    const tag = reader.varint();
    if (tag === answerTag.term) term = reader.varint();
    else if (tag === answerTag.success) success = reader.varint() !== 0;
    else if (tag === answerTag.index) index = reader.varint();
    else if (tag === answerTag.hintIndex) hintIndex = reader.varint();
    else if (tag === answerTag.hintTerm) hintTerm = reader.varint();
    else if (tag === answerTag.directory) directory = reader.varint();
    else reader.skip(tag);
  }
  if (directory === undefined) return { term, success, index, hintIndex, hintTerm };
  return { term, success, index, hintIndex, hintTerm, directory };
}
