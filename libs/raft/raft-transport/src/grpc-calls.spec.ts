import { once } from 'node:events';
import { compressionAlgorithms, credentials, status } from '@grpc/grpc-js';
import type { ServerDuplexStream, StatusObject } from '@grpc/grpc-js';
import { afterEach, describe, expect, test } from '@jest/globals';
import { CallWriter } from './link/call-writer.ts';
import type { BatchStream } from './link/frame-writer.ts';
import { readCall } from './server/call-reader.ts';
import { GrpcServer } from './server/grpc-server.ts';
import { systemGrpc } from './system-grpc.ts';
import type { FrameBatch } from './wire/frames.ts';

type Batch = FrameBatch<string>;

const path = '/test/call';
const texts = ['a', '', 'b'.repeat(200_000), 'c'];
const encode = ({ frames }: Batch): Buffer => Buffer.from(frames.join());
const stops: (() => unknown)[] = [];

function decode(bytes: Buffer): Batch {
  if (bytes.toString() === 'garbage') throw new Error('unreadable');
  return { frames: [bytes.toString()] };
}

/** Opens a call. `viaGrpc` counts the messages that have passed all layers of grpc-js. */
async function open({ isPlainServer = false, compression = compressionAlgorithms.identity } = {}) {
  const received: string[] = [];
  const receive = ({ frames }: Batch) => void received.push(...frames);
  const viaGrpc = { written: 0, read: 0 };
  const server = new GrpcServer({ grpcBytesMax: 1_000_000, reflection: false });
  const method = {
    path,
    requestStream: true,
    requestSerialize: encode,
    requestDeserialize: decode,
    responseStream: true,
    responseSerialize: encode,
    responseDeserialize: decode,
  };
  const serve = (served: ServerDuplexStream<Batch, Batch>) => {
    if (isPlainServer) served.on('data', receive);
    else readCall(served, receive)(200_000);
    served.on('data', () => viaGrpc.read++).on('end', () => served.end());
    served.write({ frames: ['hello'] });
  };
  server.addService({ call: method }, { call: serve });
  await server.start({ host: '127.0.0.1', port: 0 });
  const channel = systemGrpc.openChannel(`127.0.0.1:${server.port}`, credentials.createInsecure(), {
    'grpc.default_compression_algorithm': compression,
  });
  stops.push(
    () => channel.close(),
    () => server.stop(),
  );
  const counting = (batch: Batch) => {
    viaGrpc.written++;
    return encode(batch);
  };
  const call = channel.openStream(path, counting, decode).on('error', () => undefined);
  const ended = new Promise<StatusObject>((resolve) => call.on('status', resolve));
  await once(call, 'data');
  return { call, received, viaGrpc, ended };
}

function write(stream: BatchStream<string>, text: string): Promise<void> {
  return new Promise((resolve) => stream.write({ frames: [text] }, resolve));
}

afterEach(async () => {
  for (const stop of stops.splice(0)) await stop();
});

describe('CallWriter', () => {
  test('skips the layers of grpc-js once established, and a plain server reads it all', async () => {
    const { call, received, viaGrpc, ended } = await open({ isPlainServer: true });
    const writer = new CallWriter(call, encode);
    await write(writer, 'first');
    writer.established();
    for (const text of texts) await write(writer, text);
    writer.end();
    expect((await ended).code).toBe(status.OK);
    expect(received).toEqual(['first', ...texts]);
    expect(viaGrpc.written).toBe(1);
  });

  test('drops a message after the end of its call', async () => {
    const { call, received, ended } = await open();
    const writer = new CallWriter(call, encode);
    writer.established();
    call.cancel();
    void write(writer, 'late');
    expect((await ended).code).toBe(status.CANCELLED);
    expect(received).toEqual([]);
  });
});

describe.each([
  ['plain', compressionAlgorithms.identity, 0],
  ['compressed', compressionAlgorithms.gzip, texts.length],
])('readCall with %s messages', (_, compression, readByGrpc) => {
  test('passes them on in order, and then the end', async () => {
    const { call, received, viaGrpc, ended } = await open({ compression });
    for (const text of texts) void write(call, text);
    call.end();
    expect((await ended).code).toBe(status.OK);
    expect(received).toEqual(texts);
    expect(viaGrpc.read).toBe(readByGrpc);
  });

  test.each([
    ['too large', 'x'.repeat(200_001), status.RESOURCE_EXHAUSTED],
    ['unreadable', 'garbage', status.INTERNAL],
  ])('ends the call at one that is %s', async (_fault, text, code) => {
    const { call, received, ended } = await open({ compression });
    for (const one of [text, 'later']) void write(call, one);
    expect((await ended).code).toBe(code);
    expect(received).toEqual([]);
  });
});
