import { createRequire } from 'node:module';
import { createServer } from 'node:net';
import type { AddressInfo, Server as NetServer } from 'node:net';
import type { Duplex } from 'node:stream';
import { createServer as createTlsServer } from 'node:tls';
import type { SecureContextOptions } from 'node:tls';
import type {
  MethodDefinition,
  ServerDuplexStream,
  ServiceDefinition,
  UntypedServiceImplementation,
} from '@grpc/grpc-js';
import type * as Reflection from '@grpc/reflection';
import { NetworkError, silentLogger } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { unrefClock } from '@kiwi/raft-core';
import type { Clock } from '@kiwi/raft-core';
import { service as healthService } from 'grpc-health-check';
import type { GrpcEndpoint, GrpcNetwork } from '../network/grpc-network.ts';
import { systemGrpc } from '../system-grpc.ts';
import { describeServices, serviceNameOf } from './file-descriptors.ts';
import { ServingStatus } from './serving-status.ts';
import type { ReadinessProbe } from './serving-status.ts';

/** How long a connection may stay open without a call. */
const idleMsMax = 60_000;

export interface GrpcServerOptions {
  /** Maximum size of sent and accepted gRPC messages, in bytes. */
  readonly grpcBytesMax: number;
  /** Maximum size of accepted messages, if less is enough. Default: `grpcBytesMax`. */
  readonly requestBytesMax?: number;
  /** With it, the server's own listener speaks TLS, and demands a certificate signed by `ca`. */
  readonly tls?: SecureContextOptions;
  readonly logger?: Logger;
  /** Whether clients can ask for the services and their messages. Default: true. */
  readonly reflection?: boolean;
  /** Schedules readiness checks. Default: the clock of the process. */
  readonly clock?: Clock;
  /** Default: `systemGrpc`. */
  readonly grpc?: GrpcNetwork;
}

/** One connection may have this many streams. Nodes need two, and HTTP/2 recommends 100. */
const streamsMax = 100;

/**
 * A gRPC server that accepts connections from its own listener, from `attach`, or both. Provides
 * the standard health and reflection services in addition to the added ones.
 */
export class GrpcServer {
  readonly #endpoint: GrpcEndpoint;
  readonly #logger: Logger;
  readonly #status: ServingStatus;
  readonly #tls: SecureContextOptions | undefined;
  readonly #hasReflection: boolean;
  readonly #services: ServiceDefinition[] = [];
  readonly #sockets = new Set<Duplex>();
  #listener: NetServer | null = null;
  #listenerClosed: Promise<unknown> = Promise.resolve();
  #state: 'new' | 'started' | 'stopped' = 'new';

  constructor(options: GrpcServerOptions) {
    this.#logger = options.logger ?? silentLogger;
    this.#tls = options.tls;
    this.#hasReflection = options.reflection ?? true;
    this.#status = new ServingStatus(options.clock ?? unrefClock);
    this.#endpoint = (options.grpc ?? systemGrpc).createEndpoint({
      'grpc.max_send_message_length': options.grpcBytesMax,
      'grpc.max_receive_message_length': options.requestBytesMax ?? options.grpcBytesMax,
      'grpc.max_concurrent_streams': streamsMax,
      // A connection without calls is closed. Clients connect again when they need to.
      'grpc.max_connection_idle_ms': idleMsMax,
    });
  }

  /** Port of its own listener, or null without one. */
  get port(): number | null {
    return (this.#listener?.address() as AddressInfo | null | undefined)?.port ?? null;
  }

  /** Call it before `start`, which determines the services that reflection reports. */
  addService(service: ServiceDefinition, implementation: UntypedServiceImplementation): void {
    this.#endpoint.addService(service, implementation);
    this.#services.push(service);
  }

  /**
   * @param listen where to listen; null when connections come only from `attach`
   * @throws NetworkError `KIWI_LISTEN_FAILED`
   */
  async start(listen: { readonly host: string; readonly port: number } | null): Promise<void> {
    this.#state = 'started';
    this.#status.addTo(this.#endpoint);
    if (this.#hasReflection) {
      addReflection(this.#endpoint, [
        ...this.#services,
        healthService as unknown as ServiceDefinition,
      ]);
    }
    if (listen !== null) {
      const listener = await this.#listen(listen.host, listen.port);
      this.#listenerClosed = new Promise((resolve) => listener.once('close', resolve));
      this.#listener = listener;
    }
    this.setServing('', true);
    for (const service of this.#services) this.setServing(serviceNameOf(service), true);
  }

  /** Sets the status of a service in the health service. '' is the server as a whole. */
  setServing(serviceName: string, isServing: boolean): void {
    this.#status.set(serviceName, isServing);
  }

  /**
   * Makes `probe` determine the health of the server as a whole. It is called for each request, and
   * every second for watching clients.
   */
  followReadiness(probe: ReadinessProbe): void {
    this.#status.follow(probe);
  }

  /**
   * Takes over a connection accepted by another listener. Bytes already read from it must have been
   * put back (`socket.unshift`), and it must have no listeners.
   */
  attach(socket: Duplex & { setNoDelay(noDelay: boolean): unknown }): void {
    if (this.#state === 'stopped') {
      socket.destroy();
      return;
    }
    this.#track(socket);
    // The HTTP/2 session reports errors. This listener covers the time before and after the
    // session.
    socket.on('error', () => undefined);
    socket.setNoDelay(true);
    this.#endpoint.attach(socket);
  }

  /**
   * Changes the health status first, then rejects new connections. Open ones keep working until
   * `stop`.
   */
  beginStop(): void {
    this.#status.end();
    if (this.#listener?.listening === true) this.#listener.close();
  }

  /** Closes the remaining connections. Resolves when every socket is closed. */
  async stop(): Promise<void> {
    if (this.#state === 'stopped') return;
    this.#state = 'stopped';
    this.beginStop();
    this.#endpoint.stop();
    for (const socket of this.#sockets) socket.destroy();
    const closing = [...this.#sockets].map(
      (socket) => new Promise((resolve) => socket.once('close', resolve)),
    );
    await Promise.all([this.#listenerClosed, ...closing]);
  }

  #track(socket: Duplex): void {
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
  }

  #newListener(): NetServer {
    if (this.#tls === undefined) return createServer((socket) => this.attach(socket));
    const options = {
      ...this.#tls,
      requestCert: true,
      rejectUnauthorized: true,
      ALPNProtocols: ['h2'],
      handshakeTimeout: idleMsMax,
    };
    const listener = createTlsServer(options, (socket) => this.attach(socket));
    // A stop must also end the connections that are still in their handshake.
    listener.on('connection', (socket: Duplex) => this.#track(socket));
    return listener.on('tlsClientError', (_, socket) => socket.destroy());
  }

  #listen(host: string, port: number): Promise<NetServer> {
    return new Promise((resolve, reject) => {
      const listener = this.#newListener();
      listener.on('error', (cause) => {
        const details = { host, port };
        const message = `cannot listen on ${host}:${port}: ${cause.message}`;
        this.#logger.error('listener_failed', { host, port, message: cause.message });
        reject(new NetworkError('KIWI_LISTEN_FAILED', message, { cause, details }));
      });
      listener.listen(port, host, () => resolve(listener));
    });
  }
}

type Handler = (stream: ServerDuplexStream<unknown, unknown>) => void;
type Version = readonly [ServiceDefinition, UntypedServiceImplementation];

/**
 * Adds both versions of the reflection service. The first request loads it and describes the
 * services, because that would take a fifth of a node's start.
 */
function addReflection(server: GrpcEndpoint, listed: readonly ServiceDefinition[]): void {
  let versions: readonly Version[] | undefined;
  for (const name of ['v1', 'v1alpha'].map((it) => `grpc.reflection.${it}.ServerReflection`)) {
    const loaded = () =>
      (versions ??= reflectionOf(listed)).find(([it]) => serviceNameOf(it) === name) as Version;
    const method = () => loaded()[0]['ServerReflectionInfo'] as MethodDefinition<object, object>;
    const info: MethodDefinition<object, object> = {
      path: `/${name}/ServerReflectionInfo`,
      requestStream: true,
      responseStream: true,
      requestSerialize: (message) => method().requestSerialize(message),
      requestDeserialize: (bytes) => method().requestDeserialize(bytes),
      responseSerialize: (message) => method().responseSerialize(message),
      responseDeserialize: (bytes) => method().responseDeserialize(bytes),
    };
    const answer: Handler = (stream) => (loaded()[1]['ServerReflectionInfo'] as Handler)(stream);
    server.addService({ info }, { info: answer });
  }
}

function reflectionOf(listed: readonly ServiceDefinition[]): Version[] {
  const library = createRequire(import.meta.url)('@grpc/reflection') as typeof Reflection;
  const services = listed.map(serviceNameOf);
  const versions: Version[] = [];
  new library.ReflectionService(describeServices(listed), { services }).addToServer({
    addService: (...version) => void versions.push(version),
  });
  return versions;
}
