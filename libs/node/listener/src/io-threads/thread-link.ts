import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Worker, WorkerOptions } from 'node:worker_threads';
import type { Logger } from '@kiwi/kernel';
import { ConnectionMap } from '@kiwi/redis-server';
import type { ClientSocket } from '@kiwi/redis-server';
import { socketSender, takeInput } from './descriptors.ts';
import { order, report } from './messages.ts';
import type { ThreadData } from './messages.ts';
import { createRing, RingReader, RingWriter } from './ring.ts';
import { ThreadSocket } from './thread-socket.ts';

/** The thread's program lies beside this module, in the build and in a bundle. */
const program = new URL('./io-thread.js', import.meta.url);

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
  readonly #send: ReturnType<typeof socketSender>;
  #lastId = 0;

  private constructor(worker: Worker, data: ThreadData, line: Socket, logger: Logger) {
    this.worker = worker;
    this.#send = socketSender(line);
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
    // Only this user can enter the directory.
    const directory = await mkdtemp(join(tmpdir(), 'kiwi-'));
    const path = join(directory, 'io');
    const server = createServer({ pauseOnConnect: true });
    try {
      await once(server.listen(path), 'listening');
      const workerData = { ...tls, path, orders: createRing(), reports: createRing() };
      const worker = startThread(program, { workerData, execArgv: [] });
      const connected = Promise.race([once(server, 'connection'), once(worker, 'exit')]);
      const [line] = (await connected) as [Socket];
      return new ThreadLink(worker, workerData, line, logger);
    } finally {
      server.close();
      await rm(directory, { recursive: true, force: true });
    }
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
    this.#send(original, id, () => this.#receive(report.closed, id, input));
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
