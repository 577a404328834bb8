import { connect } from 'node:net';
import { createHistogram } from 'node:perf_hooks';
import type { RecordableHistogram } from 'node:perf_hooks';
import { at, times } from '../../common/lists.ts';
import { frame, keyOf, randomBelow } from '../common/commands.ts';

export interface OpenLoad {
  port: number;
  rate: number;
  seconds: number;
  clients: number;
  valueBytes: number;
  keys: number;
}

interface Connection {
  send(text: string, dueAt: number): void;
  finished(): Promise<void>;
}

const ok = '+OK\r\n';

/**
 * Sends SETs at a fixed rate without waiting for replies: an open loop, like real users. The
 * latency of a request is measured from when it was due, not from when it could be sent. So a pause
 * affects all requests that should have been sent during it (no coordinated omission). Requests are
 * due at whole milliseconds, which a timer can handle. A loop that polls the clock would take a
 * core from the servers.
 *
 * @returns the histogram in microseconds
 */
export async function runOpenLoad({ port, rate, seconds, clients, valueBytes, keys }: OpenLoad) {
  const histogram = createHistogram();
  const connections = await Promise.all(times(clients, () => openConnection(port, histogram)));
  const value = 'x'.repeat(valueBytes);
  const total = Math.round(rate * seconds);
  const begin = performance.now();
  let made = 0;
  await new Promise<void>((resolve) => {
    const tick = () => {
      const ms = Math.floor(performance.now() - begin);
      const due = Math.min(total, Math.floor((ms * rate) / 1000));
      for (; made < due; made += 1) {
        const dueAt = begin + Math.ceil(((made + 1) * 1000) / rate);
        at(connections, made % clients).send(frame('SET', keyOf(randomBelow(keys)), value), dueAt);
      }
      if (made < total) setTimeout(tick, 1);
      else resolve();
    };
    tick();
  });
  await Promise.all(connections.map((connection) => connection.finished()));
  return histogram;
}

/**
 * Replies arrive in request order and are identical, so the number of bytes gives the number of
 * replies.
 */
function openConnection(port: number, histogram: RecordableHistogram) {
  return new Promise<Connection>((resolve, reject) => {
    const socket = connect({ host: '127.0.0.1', port, noDelay: true });
    const due: number[] = [];
    let next = 0;
    let bytes = 0;
    let onFinished: (() => void) | null = null;
    let failure: Error | null = null;
    const fail = (error: Error) => {
      failure = error;
      reject(error);
      onFinished?.();
    };
    const isDone = () => next === due.length;
    socket.on('data', (chunk: Buffer) => {
      if (chunk[0] === 0x2d) return void fail(new Error(chunk.toString('latin1').trim()));
      bytes += chunk.length;
      const now = performance.now();
      for (; (next + 1) * ok.length <= bytes; next += 1) {
        histogram.record(Math.max(1, Math.round((now - at(due, next)) * 1000)));
      }
      if (isDone()) onFinished?.();
    });
    socket.on('error', fail);
    socket.on('close', () => isDone() || fail(new Error('the server closed the connection')));
    socket.on('connect', () =>
      resolve({
        send: (text, dueAt) => {
          due.push(dueAt);
          socket.write(text, 'latin1');
        },
        finished: async () => {
          if (!isDone() && failure === null) await new Promise<void>((done) => (onFinished = done));
          socket.destroy();
          if (failure !== null) throw failure;
        },
      }),
    );
  });
}
