import { batchFrameTag } from './append-codec.ts';
import { readExpectation, writeExpectation } from './expectation-codec.ts';
import type { RaftFrame } from './frames.ts';
import type { ProtoReader, ProtoWriter } from './protobuf.ts';

const frameTag = { heartbeat: 0x5a, heartbeatResponse: 0x62, read: 0x6a, readResponse: 0x72 };
const heartbeatTag = { term: 0x08, commit: 0x10, round: 0x18, expects: 0x22 };
const answerTag = { term: 0x08, round: 0x10, priority: 0x19, followerCommit: 0x20, expects: 0x32 };
/** It is the same in a heartbeat's answer and in a read. */
const directoryTag = 0x28;
/** A request has the first two fields of its response. */
const readTag = { term: 0x08, id: 0x10, index: 0x18, stamp: 0x21 };

type Draft<K extends keyof RaftFrame, Body = NonNullable<RaftFrame[K]>> = {
  -readonly [Field in keyof Body]: Body[Field];
};

/** Writes one of the frames that linearizable reads wait for. Returns false for any other. */
export function writeControlFrame(writer: ProtoWriter, frame: RaftFrame): boolean {
  if (frame.heartbeat !== undefined) {
    const { term, commitIndex, round, expects } = frame.heartbeat;
    writer.beginShort(batchFrameTag, frameTag.heartbeat);
    writer.number(heartbeatTag.term, term);
    writer.number(heartbeatTag.commit, commitIndex);
    writer.number(heartbeatTag.round, round);
    if (expects !== undefined) writeExpectation(writer, heartbeatTag.expects, expects);
  } else if (frame.heartbeatResponse !== undefined) {
    const { term, round, priority, followerCommit } = frame.heartbeatResponse;
    writer.beginShort(batchFrameTag, frameTag.heartbeatResponse);
    writer.number(answerTag.term, term);
    writer.number(answerTag.round, round);
    if (priority !== undefined) writer.double(answerTag.priority, priority);
    if (followerCommit === true) writer.number(answerTag.followerCommit, 1);
  } else if (frame.readIndex !== undefined) {
    writer.beginShort(batchFrameTag, frameTag.read);
    writer.number(readTag.term, frame.readIndex.term);
    writer.number(readTag.id, frame.readIndex.id);
  } else if (frame.readIndexResponse !== undefined) {
    const { term, id, index, stamp } = frame.readIndexResponse;
    writer.beginShort(batchFrameTag, frameTag.readResponse);
    writer.number(readTag.term, term);
    writer.number(readTag.id, id);
    if (index !== undefined) writer.number(readTag.index, index);
    writer.double(readTag.stamp, stamp);
  } else return false;
  const directory = (frame.heartbeatResponse ?? frame.readIndex)?.directory;
  if (directory !== undefined) writer.number(directoryTag, directory);
  writer.endShort();
  return true;
}

/** Reads such a frame after its tag. Returns null for any other tag. */
export function readControlFrame(reader: ProtoReader, tag: number): RaftFrame | null {
  if (tag === frameTag.heartbeat) return { heartbeat: readHeartbeat(reader) };
  if (tag === frameTag.heartbeatResponse) return { heartbeatResponse: readAnswer(reader) };
  if (tag === frameTag.readResponse) return { readIndexResponse: readReadIndex(reader) };
  if (tag !== frameTag.read) return null;
  const { term, id, directory } = readReadIndex(reader);
  return { readIndex: directory === undefined ? { term, id } : { term, id, directory } };
}

function readHeartbeat(reader: ProtoReader): Draft<'heartbeat'> {
  const body: Draft<'heartbeat'> = { term: 0, commitIndex: 0, round: 0 };
  for (const end = reader.end(); reader.position < end;) {
    const tag = reader.varint();
    if (tag === heartbeatTag.term) body.term = reader.varint();
    else if (tag === heartbeatTag.commit) body.commitIndex = reader.varint();
    else if (tag === heartbeatTag.round) body.round = reader.varint();
    else if (tag === heartbeatTag.expects) body.expects = readExpectation(reader);
    else reader.skip(tag);
  }
  return body;
}

function readAnswer(reader: ProtoReader): Draft<'heartbeatResponse'> {
  const body: Draft<'heartbeatResponse'> = { term: 0, round: 0 };
  for (const end = reader.end(); reader.position < end;) {
    const tag = reader.varint();
    if (tag === answerTag.term) body.term = reader.varint();
    else if (tag === answerTag.round) body.round = reader.varint();
    else if (tag === answerTag.priority) body.priority = reader.double();
    else if (tag === answerTag.followerCommit) body.followerCommit = reader.varint() !== 0;
    else if (tag === answerTag.expects) body.expects = readExpectation(reader);
    else if (tag === directoryTag) body.directory = reader.varint();
    else reader.skip(tag);
  }
  return body;
}

type ReadFields = Draft<'readIndex'> & Draft<'readIndexResponse'>;

function readReadIndex(reader: ProtoReader): ReadFields {
  const body: ReadFields = { term: 0, id: 0, stamp: 0 };
  for (const end = reader.end(); reader.position < end;) {
    const tag = reader.varint();
    if (tag === readTag.term) body.term = reader.varint();
    else if (tag === readTag.id) body.id = reader.varint();
    else if (tag === readTag.index) body.index = reader.varint();
    else if (tag === readTag.stamp) body.stamp = reader.double();
    else if (tag === directoryTag) body.directory = reader.varint();
    else reader.skip(tag);
  }
  return body;
}
