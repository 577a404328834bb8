// The program of the thread that `BusySigns` starts. It speaks gRPC with plain HTTP/2, because
// grpc-js would cost every node its memory a second time.
import { connect } from 'node:http2';
import type { ClientHttp2Session } from 'node:http2';
import { parentPort, workerData } from 'node:worker_threads';
import type { MemberCertificate } from '../transport-options.ts';
import { StallWatch } from './stall-watch.ts';

export interface SignThreadData {
  /** Its only element counts up once per interval while the main thread's event loop runs. */
  readonly beats: Int32Array;
  readonly intervalMs: number;
  readonly busyTimeoutMs: number;
  /** The path of the gRPC method. */
  readonly path: string;
}

export interface SignTarget {
  readonly address: string;
  /** The encoded `BusySign`. */
  readonly message: Uint8Array;
}

/** Replaces the last one. */
export interface SignThreadOrder {
  readonly targets: readonly SignTarget[];
  /** Null without TLS. */
  readonly certificate: MemberCertificate | null;
}

/** A peer may be busy itself. More signs than this would tell it nothing new. */
const unansweredMax = 4;

interface Connection {
  readonly session: ClientHttp2Session;
  unanswered: number;
}

const { beats, intervalMs, busyTimeoutMs, path } = workerData as SignThreadData;
const watch = new StallWatch(busyTimeoutMs);
/** By address. They last as long as the stall. */
const connections = new Map<string, Connection>();
let order: SignThreadOrder = { targets: [], certificate: null };

parentPort?.on('message', (next: SignThreadOrder) => (order = next));
setInterval(() => {
  const { user, system } = process.cpuUsage();
  const sample = { nowMs: performance.now(), cpuMs: (user + system) / 1000 };
  const state = watch.observe({ ...sample, beats: Atomics.load(beats, 0) });
  if (state === 'busy') order.targets.forEach(sendSign);
  else if (state === 'running') for (const { session } of connections.values()) session.destroy();
  // Between two looks, a running event loop beats at least once.
}, 1.5 * intervalMs);

function sendSign({ address, message }: SignTarget): void {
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
  const session =
    certificate === null
      ? connect(`http://${address}`)
      : connect(`https://${address}`, certificate);
  const connection = { session, unanswered: 0 };
  connections.set(address, connection);
  session.on('error', ignore).on('close', () => connections.delete(address));
  return connection;
}

/** A peer that gets no sign takes this node for silent, which is safe. */
function ignore(): void {
  return;
}
