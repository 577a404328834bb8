// The program of the thread that `ThreadSignalSender` starts. It speaks gRPC with plain HTTP/2,
// because grpc-js would cost every node its memory a second time.
import { connect } from 'node:http2';
import type { ClientHttp2Session } from 'node:http2';
import { parentPort, workerData } from 'node:worker_threads';
import { dialOptions } from '@kiwi/kernel/names';
import type { SignTarget } from '../network/grpc-network.ts';
import { splitAddress } from '../network/split-address.ts';
import type { MemberCertificate } from './busy-signals.ts';
import { StallWatch } from './stall-watch.ts';

export interface SignalThreadData {
  /** Its only element counts up once per interval while the main thread's event loop runs. */
  readonly pulses: Int32Array;
  readonly intervalMs: number;
  readonly busyTimeoutMs: number;
  /** The path of the gRPC method. */
  readonly path: string;
}

/** Each order replaces the one before it. */
export interface SignalThreadOrder {
  readonly targets: readonly SignTarget[];
  /** Null without TLS. */
  readonly certificate: MemberCertificate | null;
}

/** A peer may be busy itself. More signals than this would tell it nothing new. */
const unansweredMax = 4;
const reconnectMs = 2_000;

interface Connection {
  readonly session: ClientHttp2Session;
  unanswered: number;
}

const { pulses, intervalMs, busyTimeoutMs, path } = workerData as SignalThreadData;
const watch = new StallWatch(busyTimeoutMs);
/** Each address has a connection in advance, because a busy machine shakes hands too slowly. */
const connections = new Map<string, Connection>();
let order: SignalThreadOrder = { targets: [], certificate: null };

parentPort?.on('message', follow);
// A peer closes a connection that has been idle for a minute.
setInterval(() => follow(order), reconnectMs);
// Between two looks, a running event loop pulses at least once.
setInterval(look, 1.5 * intervalMs);

function follow(next: SignalThreadOrder): void {
  order = next;
  const wanted = new Set(order.targets.map(({ address }) => address));
  for (const [address, { session }] of connections) if (!wanted.has(address)) session.destroy();
  for (const address of wanted) if (!connections.has(address)) open(address);
}

function look(): void {
  if (watch.observeNow(Atomics.load(pulses, 0)) !== 'busy') return;
  for (const target of order.targets) sendSignal(target);
}

function sendSignal({ address, message }: SignTarget): void {
  const connection = connections.get(address) ?? open(address);
  const { session } = connection;
  if (session.closed || session.destroyed || connection.unanswered >= unansweredMax) return;
  connection.unanswered++;
  const headers = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc' };
  // A gRPC message begins with a byte for compression and four for its length.
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  session
    .request({ ...headers, te: 'trailers' })
    .on('error', ignore)
    .on('close', () => connection.unanswered--)
    .resume()
    .end(Buffer.concat([prefix, message]));
}

function open(address: string): Connection {
  const { certificate } = order;
  const { host, named } = splitAddress(address);
  const scheme = certificate === null ? 'http' : 'https';
  const session = connect(`${scheme}://${named}`, { ...certificate, ...dialOptions(host) });
  const connection = { session, unanswered: 0 };
  connections.set(address, connection);
  session.on('error', ignore).on('close', () => connections.delete(address));
  return connection;
}

/** A peer that gets no signal takes this node for silent, which is safe. */
function ignore(): void {
  return;
}
