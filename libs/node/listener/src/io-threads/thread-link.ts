import { once } from 'node:events';
import type { Socket } from 'node:net';
import type { Worker, WorkerOptions } from 'node:worker_threads';
import type { Logger } from '@kiwi/kernel';
import { ConnectionMap } from '@kiwi/redis-server';
import type { ClientSocket } from '@kiwi/redis-server';
import { acceptLine, handleOf, offerLine, takeInput } from './descriptors.ts';
import type { SendHandle } from './descriptors.ts';
import { order, report } from './messages.ts';
import type { ThreadData } from './messages.ts';
import { createRing, RingReader, RingWriter } from './ring.ts';
import { ThreadSocket } from './thread-socket.ts';

/** The thread's program lies beside this module, in the build and in a bundle. */
const program = new URL('./io-thread.js', import.meta.url);

/**
 * The default range would take 512 MiB of `ulimit -d`, and the default young generation more than
 * the memory that is set aside for the whole thread. A smaller one costs CPU time.
 */
const resourceLimits = { codeRangeSizeMb: 64, maxYoungGenerationSizeMb: 6 };

export type StartThread = (file: URL, options: WorkerOptions) => Worker;
export type TlsData = Pick<ThreadData, 'certificate' | 'clientCertificates'>;

/** A connection that the thread has, or is about to get. */
interface Moved {
  socket: ClientSocket;
  receive(kind: number, bytes: Buffer): void;
}

/** The main thread's side of one I/O thread. */
export class ThreadLink {
  readonly worker: Worker;
  readonly #sockets = new ConnectionMap<Moved>();
  readonly #orders: RingWriter;
  readonly #send: SendHandle;
  #lastId = 0;

  private constructor(
    worker: Worker,
    data: Pick<ThreadData, 'orders' | 'reports'>,
    line: Socket,
    logger: Logger,
  ) {
    this.worker = worker;
    this.#send = acceptLine(line);
    this.#orders = new RingWriter(data.orders);
    const reader = new RingReader(data.reports, (kind, id, bytes) => {
      if (kind !== report.handshakeFailed) return this.#receive(kind, id, bytes);
      logger.debug('tls_handshake_failed', JSON.parse(bytes.toString()) as Record<string, string>);
    });
    worker.on('error', (error) => logger.error('io_thread_failed', { error }));
    // Node.js has closed the thread's sockets.
    worker.on('exit', () => {
      reader.stop();
      for (const moved of this.#sockets) moved.receive(report.closed, Buffer.alloc(0));
    });
  }

  static async start(startThread: StartThread, tls: TlsData, logger: Logger): Promise<ThreadLink> {
    const rings = { orders: createRing(), reports: createRing() };
    let worker: Worker | undefined;
    const line = await offerLine((path) => {
      const workerData: ThreadData = { ...tls, ...rings, path };
      worker = startThread(program, { workerData, resourceLimits, execArgv: [] });
      return once(worker, 'exit');
    });
    if (worker === undefined || line === null) throw new Error('the thread has ended at its start');
    return new ThreadLink(worker, rings, line, logger);
  }

  get size(): number {
    return this.#sockets.size;
  }

  /** Moves a paused socket to the thread, and passes on what takes its place. */
  adopt(original: ClientSocket, isTls: boolean, accept: (socket: ClientSocket) => void): void {
    do this.#lastId = (this.#lastId + 1) | 0;
    while (this.#sockets.get(this.#lastId) !== undefined);
    const id = this.#lastId;
    original.on('error', () => undefined).pause();
    original.setNoDelay(true);
    const input = takeInput(original);
    const moved: Moved = {
      socket: original,
      receive: (kind) => {
        const isWanted = kind === report.opened && !original.destroyed;
        if (!isWanted) {
          original.destroy();
          return this.#orders.send(order.close, id);
        }
        const socket = new ThreadSocket(this.#orders, id, original);
        this.#sockets.set(id, { socket, receive: (...message) => socket.receive(...message) });
        original.destroy();
        if (isTls) this.#orders.send(order.startTls, id, input);
        else this.#orders.send(order.start, id);
        if (!isTls && input.length > 0) socket.push(input);
        accept(socket);
      },
    };
    this.#sockets.set(id, moved);
    this.#send(handleOf(original), `${id} `, (isSent) => {
      if (!isSent) this.#receive(report.closed, id, input);
    });
  }

  /** Closes all connections, and then ends the thread. */
  async stop(): Promise<void> {
    const sockets = Array.from(this.#sockets, ({ socket }) => socket).filter(
      ({ closed }) => !closed,
    );
    await Promise.all(sockets.map((one) => new Promise((done) => one.destroy().on('close', done))));
    await this.worker.terminate();
  }

  #receive(kind: number, id: number, bytes: Buffer): void {
    this.#sockets.get(id)?.receive(kind, bytes);
    if (kind === report.closed) this.#sockets.delete(id);
  }
}
