import { once } from 'node:events';
import { connect } from 'node:net';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import { encode } from '../common/request.ts';

/** Sends a PING every millisecond. It has its own thread, because the mock keeps this one busy. */
export class Pinger {
  #worker;

  constructor(port: number) {
    this.#worker = new Worker(new URL(import.meta.url), { workerData: port });
  }

  /** Resolves with the longest wait for a reply, in ms. */
  async stop(): Promise<number> {
    this.#worker.postMessage('stop');
    const [longestMs] = await once(this.#worker, 'message');
    await this.#worker.terminate();
    return longestMs;
  }
}

if (!isMainThread) {
  let longestMs = 0;
  let sentMs = 0;
  const socket = connect({ host: '127.0.0.1', port: workerData, noDelay: true });
  const send = () => {
    sentMs = performance.now();
    socket.write(encode(['PING']));
  };
  socket.once('connect', send).on('data', () => {
    longestMs = Math.max(longestMs, performance.now() - sentMs);
    setTimeout(send, 1);
  });
  parentPort?.once('message', () => parentPort?.postMessage(longestMs));
}
