import { createServer } from 'node:http2';
import { Duplex } from 'node:stream';
import { afterEach, describe, expect, it } from '@jest/globals';
import { ask, waitUntil } from '@kiwi/test-cluster';
import { PartitionedCluster } from '../partition/partitioned-cluster.ts';

const value = 'a value that travels between the members';
let cluster: PartitionedCluster;
afterEach(() => cluster.destroy());

/** The connections of both nodes, after they have replicated the value. */
async function recordedConnections(): Promise<Buffer[]> {
  expect(await ask(cluster.node(await cluster.leader()), 'SET', 'key', value)).toBe('OK');
  return [1, 2].flatMap((id) => cluster.sentBy(id));
}

interface Request {
  readonly path: string | undefined;
  readonly contentType: string | undefined;
  body: Buffer;
}

/** Lets the HTTP/2 server of Node.js read the connections, and gathers what it finds. */
function readAsHttp2(connections: readonly Buffer[]): { requests: Request[]; errors: Error[] } {
  const found = { requests: [] as Request[], errors: [] as Error[] };
  const server = createServer().on('sessionError', (error) => found.errors.push(error));
  server.on('stream', (stream, { ':path': path, 'content-type': contentType }) => {
    const request = { path, contentType, body: Buffer.alloc(0) };
    found.requests.push(request);
    stream.on('data', (chunk: Buffer) => (request.body = Buffer.concat([request.body, chunk])));
    stream.on('error', () => undefined);
  });
  for (const bytes of connections) {
    const socket = new Duplex({ read: () => undefined, write: (_bytes, _coding, done) => done() });
    server.emit('connection', socket);
    socket.push(withoutAcknowledgements(bytes));
  }
  return found;
}

/** They answer the settings and pings of the real server, which this one has not sent. */
function withoutAcknowledgements(bytes: Buffer): Buffer {
  const prefaceBytes = 24;
  const headerBytes = 9;
  const settings = 4;
  const ping = 6;
  const kept = [bytes.subarray(0, prefaceBytes)];
  for (let at = prefaceBytes; at + headerBytes <= bytes.length;) {
    const frame = bytes.subarray(at, at + headerBytes + bytes.readUIntBE(at, 3));
    if (!((frame[3] === settings || frame[3] === ping) && frame[4] === 1)) kept.push(frame);
    at += frame.length;
  }
  return Buffer.concat(kept);
}

/** A gRPC message begins with a byte for compression and four for its length. */
function grpcMessages(body: Buffer): Buffer[] {
  if (body.length === 0) return [];
  expect(body[0]).toBe(0);
  const end = 5 + body.readUInt32BE(1);
  return [body.subarray(5, end), ...grpcMessages(body.subarray(end))];
}

describe('the bytes between two members', () => {
  it('are gRPC', async () => {
    cluster = await PartitionedCluster.start(2);
    const { requests, errors } = readAsHttp2(await recordedConnections());
    const carrier = await waitUntil(
      'a request has the value',
      async () => requests.find(({ body }) => body.includes(value)) ?? null,
    );
    expect(carrier.path).toBe('/kiwi.raft.v1.Raft/Replicate');
    expect(grpcMessages(carrier.body).some((message) => message.includes(value))).toBe(true);
    expect(requests.map(({ path }) => path)).toEqual(
      expect.arrayContaining(['/kiwi.raft.v1.Raft/Control', '/kiwi.peer.v1.Peer/Exchange']),
    );
    for (const { contentType } of requests) expect(contentType).toBe('application/grpc');
    expect(errors).toEqual([]);
  });
});
