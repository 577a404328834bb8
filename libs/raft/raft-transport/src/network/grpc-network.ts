import type { EventEmitter } from 'node:events';
import type { SecureContextOptions } from 'node:tls';
import type { Duplex } from 'node:stream';
import type {
  ChannelCredentials,
  ChannelOptions,
  Metadata,
  MethodDefinition,
  ServerOptions,
  ServiceDefinition,
  UntypedServiceImplementation,
} from '@grpc/grpc-js';
import type { Logger } from '@kiwi/kernel';

/**
 * What the transport needs from gRPC, which has its own sockets and timers. A simulator replaces
 * only this. Handshakes, codecs, queues, pings, redials and relays then run in virtual time.
 */
export interface GrpcNetwork {
  /** Opens a connection of its own to `host:port`. A call that fails is not retried. */
  openChannel(
    address: string,
    credentials: ChannelCredentials,
    options?: ChannelOptions,
  ): GrpcChannel;
  createEndpoint(options: ServerOptions): GrpcEndpoint;
  /** Null when nothing can give signals while the event loop is blocked. */
  readonly startSignSender: ((options: SignSenderOptions) => SignSender) | null;
}

/** The dialing side of a connection. */
export interface GrpcChannel {
  /** `encode` reuses its buffer once the stream has reported a message as written. */
  openStream<Message>(
    path: string,
    encode: (message: Message) => Buffer,
    decode: (bytes: Buffer) => Message,
  ): GrpcStream<Message>;
  /** Rejects with a `ServiceError`. */
  call(
    method: MethodDefinition<object, object>,
    request: object,
    metadata: Metadata,
    timeoutMs: number,
  ): Promise<unknown>;
  /** Closes the connection when its calls have ended. */
  close(): void;
}

/** A stream in both directions. It emits `data` for each message, and `status` once at its end. */
export interface GrpcStream<Message> extends EventEmitter {
  write(message: Message, written: () => void): unknown;
  end(): unknown;
  cancel(): void;
}

/** The accepting side. It passes the calls of attached connections to its services. */
export interface GrpcEndpoint {
  addService(service: ServiceDefinition, implementation: UntypedServiceImplementation): void;
  attach(socket: Duplex): void;
  /** Cancels all calls. */
  stop(): void;
}

export interface SignSenderOptions {
  /** The path of the gRPC method that receives signals. */
  readonly path: string;
  readonly intervalMs: number;
  readonly busyTimeoutMs: number;
  /** Returns the same object until the certificate changes, or null without TLS. */
  readonly certificate: () => SecureContextOptions | null;
  readonly logger: Logger;
}

export interface SignTarget {
  readonly address: string;
  /** The encoded `BusySign`. */
  readonly message: Uint8Array;
}

/** Sends each target its message while a computation blocks the event loop. */
export interface SignSender {
  setTargets(targets: readonly SignTarget[]): void;
  stop(): Promise<void>;
}
