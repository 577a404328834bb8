// Calls etcd over bare HTTP/2, so that its client takes little CPU time away from it.
import { once } from 'node:events';
import { connect } from 'node:http2';
import type { ClientHttp2Session, IncomingHttpHeaders } from 'node:http2';

export type Call = (method: string, ...fields: string[]) => Promise<void>;

interface Status {
  leader: string;
  header: { member_id: string };
}

export const urlOf = (port: number) => `http://127.0.0.1:${port}`;

export async function isLeader(port: number) {
  try {
    const request = { method: 'POST', body: '{}', signal: AbortSignal.timeout(1_000) };
    const response = await fetch(`${urlOf(port)}/v3/maintenance/status`, request);
    const status = (await response.json()) as Status;
    return status.leader === status.header.member_id;
  } catch {
    return false;
  }
}

/** Lends `use` a function that calls a method of the service KV. All calls share a connection. */
export async function withCalls<T>(port: number, use: (call: Call) => Promise<T>) {
  const session = connect(urlOf(port));
  // The calls reject with the same error.
  session.on('error', () => undefined);
  try {
    await once(session, 'remoteSettings');
    return await use((method, ...fields) => call(session, method, fields));
  } finally {
    session.destroy();
  }
}

function call(session: ClientHttp2Session, method: string, fields: string[]) {
  return new Promise<void>((resolve, reject) => {
    const stream = session.request({
      ':method': 'POST',
      ':path': `/etcdserverpb.KV/${method}`,
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    let last: IncomingHttpHeaders = {};
    const note = (headers: IncomingHttpHeaders) => (last = headers);
    stream.on('response', note).on('trailers', note).on('error', reject);
    stream.on('close', () => {
      if (last['grpc-status'] === '0') resolve();
      else reject(new Error(`etcd answered ${method} with ${last['grpc-message'] ?? 'nothing'}.`));
    });
    stream.resume().end(messageOf(fields));
  });
}

/** A message of gRPC whose first fields are these texts, each shorter than 128 bytes. */
function messageOf(fields: string[]) {
  const encoded = fields.map((text, i) => String.fromCharCode(8 * (i + 1) + 2, text.length) + text);
  const message = Buffer.from(`\0\0\0\0\0${encoded.join('')}`, 'latin1');
  message.writeUInt32BE(message.length - 5, 1);
  return message;
}
