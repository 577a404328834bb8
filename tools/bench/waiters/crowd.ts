import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { encode } from '../common/request.ts';
import type { Kind } from './kinds.ts';

/** More connections at once would overflow the server's backlog. */
const connectingMax = 100;

/** Clients that wait for one key, and wait again after each reply. */
export class Crowd {
  served = 0;
  #kind;
  #key;
  #timeoutMs;
  #sockets: Socket[] = [];
  #failed: PromiseWithResolvers<void> = Promise.withResolvers();
  #onServed: () => void = () => undefined;

  constructor(kind: Kind, key: string, timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
    this.#kind = kind;
    this.#key = key;
    this.#failed.promise.catch(() => undefined);
  }

  /** The first waits differ in length, so that the time-outs are spread evenly. */
  async gather(ports: number[], count: number) {
    for (let waiter = 0; waiter < count; waiter++) {
      const socket = connect({ host: '127.0.0.1', port: ports[waiter % ports.length] ?? 0 });
      this.#sockets.push(socket.setNoDelay(true));
      socket.on('error', (error) => this.#failed.reject(error));
      socket.on('data', (reply: Buffer) => this.#answered(waiter, reply));
      if (waiter % connectingMax === 0 || waiter === count - 1) await once(socket, 'connect');
    }
    for (let waiter = 0; waiter < count; waiter++)
      this.#wait(waiter, Math.ceil((this.#timeoutMs * (waiter + 1)) / count));
  }

  /** Resolves when a waiter has got an element and waits again. Rejects if any has failed. */
  nextServed(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#onServed = resolve;
      this.#failed.promise.catch(reject);
    });
  }

  leave() {
    for (const socket of this.#sockets) socket.destroy();
  }

  /** @param data a whole reply, because these are far smaller than a packet */
  #answered(waiter: number, data: Buffer) {
    const reply = data.toString('latin1');
    if (reply.startsWith('-')) return this.#failed.reject(new Error(`A waiter got ${reply}`));
    const hasTimedOut = reply.slice(1) === '-1\r\n';
    if (!hasTimedOut) this.served++;
    this.#wait(waiter, this.#timeoutMs);
    if (!hasTimedOut) this.#onServed();
  }

  #wait(waiter: number, timeoutMs: number) {
    const call = this.#kind.wait({ key: this.#key, waiter, timeoutMs, served: this.served });
    this.#sockets[waiter]?.write(encode(call.split(' ')));
  }
}
