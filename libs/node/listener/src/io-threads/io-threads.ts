import type { Logger } from '@kiwi/kernel';
import type { ClientSocket } from '@kiwi/redis-server';
import type { Certificates } from '../tls/certificates.ts';
import { canPassSockets } from './descriptors.ts';
import { testThread } from './self-test.ts';
import { ThreadLink } from './thread-link.ts';
import type { StartThread, TlsData } from './thread-link.ts';

export interface IoThreadsOptions {
  readonly certificates: Pick<Certificates, 'current' | 'onChanged'> | null;
  readonly clientCertificates: TlsData['clientCertificates'];
  readonly logger: Logger;
}

/** The threads that read and write the clients' sockets, and do their TLS. */
export class IoThreads {
  readonly #options: IoThreadsOptions;
  readonly #links = new Set<ThreadLink>();
  #wanted = 0;
  #isStopped = false;

  constructor(options: IoThreadsOptions) {
    this.#options = options;
    options.certificates?.onChanged((certificate) => {
      for (const { worker } of this.#links) worker.postMessage(certificate);
    });
  }

  /** The number of threads that run. */
  get count(): number {
    return this.#links.size;
  }

  /** The number of threads that could not start, or have died. */
  get missing(): number {
    return this.#wanted - this.count;
  }

  /** Resolves when all threads have ended. */
  get ended(): Promise<unknown> {
    const exit = ({ worker }: ThreadLink) => new Promise((done) => worker.once('exit', done));
    return Promise.all(Array.from(this.#links, exit));
  }

  /** A thread that fails its self-test is logged, and the others or the main thread do its work. */
  async start(count: number, startThread: StartThread): Promise<void> {
    await Promise.all(Array.from({ length: count }, () => this.#startOne(startThread)));
    this.#wanted = count;
  }

  /**
   * Moves a socket to the thread that has the fewest.
   * @param accept gets the socket's plain bytes, also with `isTls`
   */
  adopt(socket: ClientSocket, isTls: boolean, accept: (socket: ClientSocket) => void): void {
    const link = [...this.#links].reduce((one, other) => (other.size < one.size ? other : one));
    link.adopt(socket, isTls, accept);
  }

  /** Closes all connections, and ends the threads. */
  stop(): void {
    this.#isStopped = true;
    for (const link of this.#links) void link.stop();
  }

  async #startOne(startThread: StartThread): Promise<void> {
    const { certificates, clientCertificates, logger } = this.#options;
    try {
      if (!canPassSockets) throw new Error('I/O threads need Node.js on Linux or macOS');
      const certificate = certificates?.current ?? null;
      const link = await ThreadLink.start(startThread, { certificate, clientCertificates }, logger);
      await testThread(link).catch(async (error: unknown) => {
        await link.worker.terminate();
        throw error;
      });
      if (this.#isStopped) return await link.stop();
      if (certificates !== null) link.worker.postMessage(certificates.current);
      this.#links.add(link);
      // It is not replaced, because each start takes a descriptor for good.
      link.worker.on('exit', () => this.#links.delete(link));
    } catch (error) {
      logger.error('io_thread_failed', { error });
    }
  }
}
