import type { MethodDefinition } from '@grpc/grpc-js';
import {
  batchFrameTag,
  frameTag,
  readAppend,
  readAppendAnswer,
  writeAppendAnswerFrame,
  writeAppendFrame,
} from './append-codec.ts';
import { readControlFrame, writeControlFrame } from './control-codec.ts';
import type { FrameBatch, PeerFrame, RaftFrame } from './frames.ts';
import { noBytes, ProtoReader, ProtoWriter, varintBytes } from './protobuf.ts';

/**
 * Converts batches of frames to bytes and back, according to the `.proto` files.
 *
 * The most frequent frames (appends, heartbeats, reads, their answers, application messages) have
 * hand-written codecs; proto-loader handles all others. Compared with proto-loader for everything
 * (two processes, both sides of a round trip), this saves a quarter of the CPU time per 7 kB
 * message, and almost half on the sender of 100 kB messages, because it creates no intermediate
 * objects and reuses one buffer.
 */
export interface BatchCodec<F> {
  /**
   * Creates an encoder for one stream, which writes a batch only after the previous one was sent.
   */
  encoderOfStream(): (batch: FrameBatch<F>) => Buffer;
  /** For streams that share one encoder. Every batch gets its own buffer. */
  encode(batch: FrameBatch<F>): Buffer;
  /** Payloads are views into `bytes`. */
  decode(bytes: Buffer): FrameBatch<F>;
}

type GenericMethod<F> = MethodDefinition<FrameBatch<F>, FrameBatch<F>>;

/** Size of the buffer that a stream's encoder keeps: a full batch plus a margin. */
const keptBytesMax = 512 * 1024;

const peerMessageTag = 0x12;
const messageTag = { kind: 0x08, payload: 0x12 };

export function raftBatchCodec(generic: GenericMethod<RaftFrame>): BatchCodec<RaftFrame> {
  return batchCodec(generic, writeRaftFrame, readRaftFrame);
}

export function peerBatchCodec(generic: GenericMethod<PeerFrame>): BatchCodec<PeerFrame> {
  return batchCodec(generic, writePeerFrame, readPeerFrame);
}

function batchCodec<F>(
  generic: GenericMethod<F>,
  writeFrame: (writer: ProtoWriter, frame: F) => boolean,
  readFrame: (reader: ProtoReader, end: number) => F | null,
): BatchCodec<F> {
  const encodeWith = (writer: ProtoWriter, batch: FrameBatch<F>): Buffer => {
    writer.begin();
    for (const frame of batch.frames) {
      if (writeFrame(writer, frame)) continue;
      // Encoded batches can be concatenated.
      const bytes = generic.requestSerialize({ frames: [frame] });
      writer.reserve(bytes.length);
      writer.raw(bytes);
    }
    return writer.finish();
  };
  const decode = (bytes: Buffer): FrameBatch<F> => {
    const reader = new ProtoReader(bytes);
    const frames: F[] = [];
    while (!reader.isAtEnd) {
      const start = reader.position;
      const tag = reader.varint();
      if (tag !== batchFrameTag) {
        reader.skip(tag);
        continue;
      }
      const end = reader.end();
      const frame = readFrame(reader, end);
      if (frame !== null && reader.position === end) frames.push(frame);
      else frames.push(...generic.requestDeserialize(reader.slice(start, end)).frames);
      reader.seek(end);
    }
    return { frames };
  };
  return {
    encoderOfStream() {
      const writer = new ProtoWriter(keptBytesMax);
      return (batch) => encodeWith(writer, batch);
    },
    encode: (batch) => encodeWith(new ProtoWriter(0), batch),
    decode,
  };
}

function writeRaftFrame(writer: ProtoWriter, frame: RaftFrame): boolean {
  const checked = frame.append ?? frame.heartbeat ?? frame.heartbeatResponse;
  // A history is rare, and too long for the hand-written encoders.
  if (checked?.expects?.history !== undefined) return false;
  if (frame.append !== undefined) writeAppendFrame(writer, frame.append);
  else if (frame.appendResponse !== undefined) writeAppendAnswerFrame(writer, frame.appendResponse);
  else return writeControlFrame(writer, frame);
  return true;
}

function readRaftFrame(reader: ProtoReader, end: number): RaftFrame | null {
  if (reader.position === end) return null;
  const tag = reader.varint();
  if (tag === frameTag.append) return { append: readAppend(reader) };
  if (tag === frameTag.appendResponse) return { appendResponse: readAppendAnswer(reader) };
  return readControlFrame(reader, tag);
}

function writePeerFrame(writer: ProtoWriter, frame: PeerFrame): boolean {
  if (frame.message === undefined) return false;
  const { kind, payload } = frame.message;
  const bodyBytes = 2 + varintBytes(kind) + varintBytes(payload.length) + payload.length;
  const frameBytes = 1 + varintBytes(bodyBytes) + bodyBytes;
  writer.reserve(1 + varintBytes(frameBytes) + frameBytes);
  writer.number(batchFrameTag, frameBytes);
  writer.number(peerMessageTag, bodyBytes);
  writer.number(messageTag.kind, kind);
  writer.bytes(messageTag.payload, payload);
  return true;
}

function readPeerFrame(reader: ProtoReader, frameEnd: number): PeerFrame | null {
  if (reader.position === frameEnd || reader.varint() !== peerMessageTag) return null;
  const end = reader.end();
  let kind = 0;
  let payload: Uint8Array = noBytes;
  while (reader.position < end) {
    const tag = reader.varint();
    if (tag === messageTag.kind) kind = reader.varint();
    else if (tag === messageTag.payload) payload = reader.bytes();
    else reader.skip(tag);
  }
  return { message: { kind, payload } };
}
