import { once } from 'node:events';
import type { ServerHttp2Session } from 'node:http2';
import { Client, Server, ServerCredentials, credentials } from '@grpc/grpc-js';
import type { ServerDuplexStream } from '@grpc/grpc-js';
import { expect, test } from '@jest/globals';
import { widenReceiveWindow } from './receive-window.ts';

const echo = (bytes: Buffer): Buffer => bytes;

test('a server call lets its peer send more than the default of 64 KiB', async () => {
  const server = new Server();
  const called = new Promise<ServerDuplexStream<Buffer, Buffer>>((resolve) => {
    const method = { path: '/test/call', requestStream: true, responseStream: true };
    const codec = { requestSerialize: echo, requestDeserialize: echo };
    const service = {
      call: { ...method, ...codec, responseSerialize: echo, responseDeserialize: echo },
    };
    server.addService(service, { call: resolve });
  });
  const port = await new Promise<number>((resolve, reject) => {
    const credentials = ServerCredentials.createInsecure();
    server.bindAsync('127.0.0.1:0', credentials, (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure());
  const outgoing = client.makeBidiStreamRequest('/test/call', echo, echo);
  outgoing.on('error', () => undefined);
  const call = await called;
  expect(widenReceiveWindow(call, 1_000_000)).toBe(true);
  const { session } = (call as unknown as { call: { stream: { session: ServerHttp2Session } } })
    .call.stream;
  while (session.localSettings.initialWindowSize !== 1_000_000)
    await once(session, 'localSettings');
  expect(session.state.effectiveLocalWindowSize).toBe(2_000_000);
  client.close();
  server.forceShutdown();
});

const refuses = (): never => {
  throw new Error('the session refuses');
};

test.each<[string, unknown]>([
  ['is missing', undefined],
  ['hides its call', {}],
  [
    'does not allow access to its session',
    { call: Object.defineProperty({}, 'stream', { get: refuses }) },
  ],
  ['hides its session', { call: { stream: {} } }],
  ['has a session without such methods', { call: { stream: { session: { settings: 1 } } } }],
  [
    'has a session that cannot widen its window',
    { call: { stream: { session: { settings: () => undefined } } } },
  ],
  [
    'has a session that refuses',
    { call: { stream: { session: { settings: refuses, setLocalWindowSize: refuses } } } },
  ],
])('a server call that %s keeps the default', (_, call) => {
  expect(widenReceiveWindow(call, 1_000_000)).toBe(false);
});
