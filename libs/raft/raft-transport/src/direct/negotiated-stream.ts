import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { status } from '@grpc/grpc-js';
import type { ChannelCredentials } from '@grpc/grpc-js';
import type { GrpcStream } from '../network/grpc-network.ts';
import { splitAddress } from '../network/split-address.ts';
import { DialedStream } from './dialed-stream.ts';
import type { DialedStreamOptions } from './dialed-stream.ts';
import { packetOf, packetType, preface } from './packets.ts';

export interface NegotiatedStreamOptions<Message> extends DialedStreamOptions<Message> {
  readonly address: string;
  readonly path: string;
  readonly credentials: ChannelCredentials;
  /** Opens the same stream over gRPC. */
  readonly fallBack: () => GrpcStream<Message>;
}

/**
 * Asks for a direct stream, and uses gRPC if the other side does not accept: an older release, or a
 * proxy that speaks only HTTP/2. No message leaves before that is decided, so none is sent twice.
 */
export class NegotiatedStream<Message> extends EventEmitter implements GrpcStream<Message> {
  readonly #options: NegotiatedStreamOptions<Message>;
  /** The connection, while nothing is decided. */
  #socket: Duplex | null;
  #chosen: GrpcStream<Message> | null = null;
  #postponed: ((stream: GrpcStream<Message>) => unknown)[] = [];

  /** @param socket a connection to the address that has yet to emit `connect` */
  constructor(socket: Duplex, options: NegotiatedStreamOptions<Message>) {
    super();
    this.#options = options;
    this.#socket = socket;
    this.#watch(socket);
    socket.once('connect', () => this.#secure(socket).catch(() => this.#fallBack()));
  }

  get isDirect(): boolean {
    return this.#chosen instanceof DialedStream;
  }

  write(message: Message, written: () => void): void {
    if (this.#chosen === null) this.#postponed.push((stream) => stream.write(message, written));
    else this.#chosen.write(message, written);
  }

  end(): void {
    if (this.#chosen === null) this.#postponed.push((stream) => stream.end());
    else this.#chosen.end();
  }

  cancel(): void {
    if (this.#chosen === null) this.#giveUp(status.CANCELLED, 'Cancelled on client');
    else this.#chosen.cancel();
  }

  #watch(socket: Duplex): void {
    socket.on('error', ({ code, message }: NodeJS.ErrnoException) => {
      // Nobody listens, so gRPC would fail too. It explains all other problems itself.
      if (code !== 'ECONNREFUSED') this.#fallBack();
      else this.#giveUp(status.UNAVAILABLE, `No connection established: ${message || code}`);
    });
    socket.on('close', () => this.#fallBack());
  }

  /** The credentials make the same TLS connection as for gRPC, or leave it plain. */
  async #secure(plain: Duplex): Promise<void> {
    const { credentials, address, path } = this.#options;
    const connector = credentials._createSecureConnector(
      { scheme: 'dns', path: splitAddress(address).named },
      {},
    );
    plain.once('close', () => connector.destroy());
    await connector.waitForReady();
    const { socket } = await connector.connect(plain as Socket);
    if (socket !== plain) this.#watch(socket);
    if (this.#socket === null) return void socket.destroy();
    this.#socket = socket;
    socket.once('data', (chunk: Buffer) => this.#answered(socket, chunk));
    socket.write(Buffer.concat([preface, packetOf(packetType.open, Buffer.from(path))]));
  }

  #answered(socket: Duplex, chunk: Buffer): void {
    if (this.#socket === null) return;
    if (chunk[0] !== packetType.accept) return this.#fallBack();
    this.#socket = null;
    const stream = new DialedStream(socket, this.#options);
    this.#choose(stream);
    stream.receive(chunk);
  }

  #fallBack(): void {
    if (this.#hangUp()) this.#choose(this.#options.fallBack());
  }

  #giveUp(code: status, details: string): void {
    if (this.#hangUp()) queueMicrotask(() => this.emit('status', { code, details }));
  }

  /** Returns false if the negotiation was already over. */
  #hangUp(): boolean {
    const socket = this.#socket;
    this.#socket = null;
    socket?.destroy();
    return socket !== null;
  }

  #choose(stream: GrpcStream<Message>): void {
    this.#chosen = stream;
    for (const event of ['data', 'error', 'status']) {
      stream.on(event, (value: unknown) => this.emit(event, value));
    }
    for (const action of this.#postponed.splice(0)) action(stream);
  }
}
