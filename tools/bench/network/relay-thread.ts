// Passes bytes between ports of 127.0.0.1, each way after half a round trip.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { Socket } from 'node:net';
import { parentPort, workerData } from 'node:worker_threads';
import { at } from '../../common/lists.ts';
import type { RelayData } from './relay.ts';

const host = '127.0.0.1';
/** Timers are too coarse for the last part of a delay, so the thread sleeps through that… */
const timerErrorMs = 1;
/** …in steps of this length, between which it reads its sockets. */
const stepMs = 0.25;
const neverSet = new Int32Array(new SharedArrayBuffer(4));

const { routes, roundTripMs }: RelayData = workerData;
/** In order of arrival. The loads wait for their replies, which limits its length. */
const queue: { dueMs: number; action: () => unknown }[] = [];

function delay(action: () => unknown) {
  if (queue.push({ dueMs: performance.now() + (roundTripMs[0] ?? 0) / 2, action }) === 1) wait();
}

function wait() {
  const coarseMs = at(queue, 0).dueMs - performance.now() - timerErrorMs;
  if (coarseMs >= 1) setTimeout(deliver, coarseMs);
  else setImmediate(deliver);
}

function deliver() {
  Atomics.wait(neverSet, 0, 0, Math.min(stepMs, at(queue, 0).dueMs - performance.now()));
  while (queue.length > 0 && at(queue, 0).dueMs <= performance.now()) queue.shift()?.action();
  if (queue.length > 0) wait();
}

function pass(from: Socket, to: Socket) {
  from.on('data', (bytes) => delay(() => to.write(bytes)));
  from.on('close', () => delay(() => to.end()));
  // A close follows every error.
  from.on('error', () => undefined);
}

for (const { from, to } of routes) {
  const server = createServer({ noDelay: true }, (caller) => {
    const called = connect({ host, port: to, noDelay: true });
    pass(caller, called);
    pass(called, caller);
  });
  await once(server.listen(from, host), 'listening');
}
parentPort?.postMessage('listening');
