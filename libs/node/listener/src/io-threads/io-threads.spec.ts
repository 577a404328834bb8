import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { silentLogger } from '@kiwi/kernel';
import type { ClientSocket } from '@kiwi/redis-server';
import { SocketConnection } from '@kiwi/redis-server/connection';
import { until } from '@kiwi/redis-server/testing';
import { builtProgram } from '../testing/built-program.ts';
import { IoThreads } from './io-threads.ts';

let threads: IoThreads;
let worker: Worker;
let server: Server;

beforeEach(async () => {
  threads = new IoThreads({ certificates: null, clientCertificates: 'off', logger: silentLogger });
  await threads.start(1, (file, options) => (worker = new Worker(builtProgram(file), options)));
  server = createServer({ allowHalfOpen: true, pauseOnConnect: true }, (socket) =>
    threads.adopt(socket, false, (moved) => server.emit('moved', moved)),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
});

afterEach(async () => {
  server.close();
  threads.stop();
  await threads.ended;
});

const dial = () =>
  connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => undefined);

async function pair(): Promise<[far: Socket, near: ClientSocket]> {
  const far = dial();
  return [far, ...((await once(server, 'moved')) as [ClientSocket])];
}

/** Sends everything back in the way of a session. */
function echo(socket: ClientSocket): void {
  const connection = new SocketConnection(socket, null);
  connection.listen({
    received(bytes) {
      const sent = connection.tryWrite(bytes, bytes.length);
      if (sent < bytes.length) connection.write(Buffer.from(bytes.subarray(sent)));
    },
    ended: () => connection.end(),
    drained: () => undefined,
    closed: () => undefined,
  });
}

it('gives each client its own bytes, while descriptors are closed and reused', async () => {
  server.on('moved', echo);
  const visit = async (length: number) => {
    const bytes = randomBytes(length);
    dial().end('left').destroy();
    return (await buffer(dial().end(bytes))).equals(bytes);
  };
  const lengths = [0, 1, 40_000, 300_000, 3_000_000];
  for (let round = 0; round < 5; round++) {
    const results = await Promise.all([...lengths, ...lengths, ...lengths].map(visit));
    expect(results).not.toContain(false);
  }
});

it('holds back a client that is not read, and counts the output of one that does not read', async () => {
  const [flooding, unread] = await pair();
  const [stalled, waiting] = await pair();
  const bytes = Buffer.alloc(50_000_000);
  flooding.write(bytes);
  waiting.write(bytes);
  const [other, served] = await pair();
  echo(served);
  expect(String(await buffer(other.end('served meanwhile')))).toBe('served meanwhile');
  await pause(200);
  expect(unread.readableLength).toBeLessThan(1_000_000);
  expect(waiting.writableLength).toBe(bytes.length);
  flooding.end();
  waiting.end();
  const all = await Promise.all([buffer(unread), buffer(stalled)]);
  expect(all.map(({ length }) => length)).toEqual([bytes.length, bytes.length]);
});

it('reports before the end of a poll that a client has left', async () => {
  const [far, near] = await pair();
  near.resume();
  await once(far.destroy(), 'close');
  await new Promise<void>((done) => near.poll?.(() => setImmediate(done)));
  expect(near.readableEnded).toBe(true);
});

it('closes the connections of a thread that dies, at both ends', async () => {
  const [far, near] = await pair();
  await worker.terminate();
  await until(() => far.resume().closed && near.closed);
  expect([threads.count, threads.missing]).toEqual([0, 1]);
});
