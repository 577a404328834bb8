import type { AttachedAdminApi } from '@kiwi/admin-api';
import { isLoopback, ownMember } from '@kiwi/cluster-config';
import type { Configuration, TlsConfiguration } from '@kiwi/cluster-config';
import { mainBindings } from '@kiwi/data-directory';
import { NetworkError } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { spareConnections } from '@kiwi/process-limits';
import type { GrpcTransport } from '@kiwi/raft-transport';
import { PortMultiplexer } from '@kiwi/redis-server';
import type {
  ClientSocket,
  ConnectionHandler,
  PortKind,
  PortHandlers,
  Protocol,
  RedisServer,
} from '@kiwi/redis-server';
import type { NodeWorld } from '../network/network.ts';
import type { Certificates } from '../tls/certificates.ts';
import { servesPlainGrpc } from '../tls/tls-options.ts';
import { tlsHandshakes } from '../tls/tls-handshakes.ts';
import { listenOnAll, listenUnix, refuseGrpc, refuseHttp, refuseResp } from './listen.ts';
import type { Listener } from './listen.ts';

/** The components that serve connections. */
export interface ServedComponents {
  readonly redis: RedisServer;
  readonly transport: GrpcTransport;
  readonly admin: AttachedAdminApi;
  /** It tells the other members on which port this node acts as a replica. */
  readonly announcements: { replicaPort: number };
  /** Null without TLS. */
  readonly certificates: Certificates | null;
  /** Null in a cluster with one shard. */
  readonly shard: {
    readonly index: number;
    readonly transport: { attach(socket: ClientSocket): void };
  } | null;
}

type Handler = ConnectionHandler<ClientSocket>;
type Handlers = Readonly<Record<Protocol, Handler>>;

/** The ports of a node, and which protocols each of them serves. */
export class NodePorts {
  readonly #configuration: Configuration;
  #components: ServedComponents;
  readonly #logger: Logger;
  readonly #world: NodeWorld;
  readonly #listeners: Listener[] = [];
  /** It counts the connections of all ports. */
  #connections = 0;

  constructor(
    configuration: Configuration,
    components: ServedComponents,
    logger: Logger,
    world: NodeWorld,
  ) {
    this.#configuration = configuration;
    this.#components = components;
    this.#logger = logger;
    this.#world = world;
  }

  /**
   * Opens one port for everything, and separate ports for gRPC and HTTP if they are configured.
   * Returns the port for clients, or 0 without one.
   */
  async open(): Promise<number> {
    const { server, tls } = this.#configuration;
    const { raftPort, adminPort, unixSocket, unixSocketPermissions } = server;
    const { network, clock } = this.#world;
    const resp: Handler = (socket) => this.#components.redis.attach(socket);
    const grpc: Handler = (socket) => this.#components.transport.server.attach(socket);
    const http: Handler = (socket) => this.#components.admin.attach(socket);
    const handlers: Handlers = {
      resp,
      grpc: this.#hasOwnGrpcPort ? refuseGrpc : grpc,
      http:
        adminPort === 0 ? http : this.#probesOnly('HTTP has a port of its own: server.admin_port.'),
    };
    // The replica port comes first, because a member may ask for it once the others are open.
    this.#components.announcements.replicaPort = await this.#openReplicaPort();
    const port = server.tcp ? await this.#listen('', server.port, handlers) : 0;
    this.#components.redis.context.settings.port = port;
    // With shards, the first process serves it for the whole machine.
    if (tls.port !== 0 && (this.#components.shard?.index ?? 0) === 0)
      await this.#listen('', tls.port, { ...handlers, grpc: refuseGrpc }, 'required');
    if (unixSocket !== '') {
      const accept = this.#limited((socket) => this.#components.redis.attach(socket, unixSocket));
      this.#listeners.push(await listenUnix(network, unixSocket, unixSocketPermissions, accept));
    }
    if (raftPort !== 0) {
      await this.#listen(server.raftBinding, raftPort, {
        resp: refuseResp(clock, 'This port serves gRPC only'),
        grpc,
        http: refuseHttp(clock, 'This port serves gRPC only.'),
      });
    }
    // The HTTP server itself explains to others what is wrong.
    if (adminPort !== 0)
      await this.#listen(server.adminBinding, adminPort, {
        resp: http,
        grpc: refuseGrpc,
        http,
      });
    if (server.clusterPort.port !== 0) await this.#listenFor('cluster', server.clusterPort.port);
    return port;
  }

  /**
   * Accepts no more connections but keeps the existing ones. Resolves when all of them are closed.
   */
  async close(): Promise<void> {
    await Promise.all(this.#listeners.map((listener) => listener.close()));
  }

  /** New connections go to these components from now on. */
  serve(components: ServedComponents): void {
    this.#components = components;
  }

  /** Closes the remaining connections. */
  cut(): void {
    for (const listener of this.#listeners) listener.cut();
  }

  /** It has none when the others know this node by its main port, to which another is mapped. */
  get #hasOwnGrpcPort(): boolean {
    const { server, cluster } = this.#configuration;
    if (server.raftPort === 0) return false;
    return !cluster.enabled || ownMember(this.#configuration).port === server.raftPort;
  }

  /** Few clients need this port, so the node starts without it unless somebody has asked for it. */
  async #openReplicaPort(): Promise<number> {
    const { server } = this.#configuration;
    const { port, isAutomatic } = server.replicaPort;
    if (port === 0) return 0;
    try {
      return await this.#listenFor('replica', port);
    } catch (error) {
      if (!isAutomatic) throw error;
      // No firewall stands between the programs of one machine, so any port will do.
      if (mainBindings(server).every(isLoopback)) return this.#listenFor('replica', 0);
      const { message } = error as Error;
      this.#logger.warn(`Sentinel clients that check the role find no replica: ${message}.`);
      return 0;
    }
  }

  /** Opens a port that serves one kind of Redis client, and nothing else. */
  async #listenFor(portKind: Exclude<PortKind, 'main'>, port: number): Promise<number> {
    const handlers: Handlers = {
      resp: (socket) => this.#components.redis.attach(socket, null, portKind),
      grpc: refuseGrpc,
      http: refuseHttp(this.#world.clock, 'This port serves Redis clients only.'),
    };
    return this.#listen('', port, handlers).catch((cause: Error) => {
      const text = `${cause.message}. Set server.${portKind}_port to another port, or to 0 for none`;
      throw new NetworkError('KIWI_LISTEN_FAILED', text, { cause });
    });
  }

  /**
   * Returns the port, which the system chooses for 0.
   * @param ownBinding empty for the addresses of the main port
   */
  async #listen(
    ownBinding: string,
    port: number,
    handlers: Handlers,
    clients = this.#configuration.tls.clients,
  ): Promise<number> {
    const { binding, extraBindings } = this.#configuration.server;
    const multiplexer = new PortMultiplexer(
      this.#withLinks(this.#plain(handlers, clients)),
      this.#components.redis.context.pendingConnections,
      this.#tls(handlers, clients),
    );
    const accept = this.#limited((socket) => multiplexer.accept(socket));
    const hosts = ownBinding === '' ? [binding, ...extraBindings] : [ownBinding];
    const listener = await listenOnAll(this.#world.network, hosts, port, accept);
    this.#listeners.push(listener);
    return listener.port;
  }

  /** The processes of other shards connect where members do. */
  #withLinks(handlers: Handlers): PortHandlers<ClientSocket> {
    const { shard } = this.#components;
    if (shard === null || handlers.grpc === refuseGrpc) return handlers;
    return { ...handlers, link: (socket) => shard.transport.attach(socket) };
  }

  /** Probes of Kubernetes and load balancers come in plain HTTP to the port of the clients. */
  #probesOnly(refusal: string): Handler {
    return (socket) => this.#components.admin.attachProbe(socket, refusal);
  }

  /** Returns the handlers for connections without TLS. */
  #plain(handlers: Handlers, clients: TlsConfiguration['clients']): Handlers {
    const grpc = servesPlainGrpc(this.#configuration.tls) ? handlers.grpc : refuseGrpc;
    if (clients !== 'required') return { ...handlers, grpc };
    return {
      resp: refuseResp(this.#world.clock, 'This node serves only TLS connections'),
      grpc,
      http: this.#probesOnly('This node serves only TLS connections: use https://.'),
    };
  }

  #tls(handlers: Handlers, clients: TlsConfiguration['clients']): Handler | null {
    const { certificates, redis } = this.#components;
    const { clientCertificates } = this.#configuration.tls;
    if (certificates === null) return null;
    const served: Handlers =
      clients === 'off'
        ? {
            resp: refuseResp(this.#world.clock, 'This node serves no clients over TLS'),
            grpc: handlers.grpc,
            http: refuseHttp(this.#world.clock, 'This node serves no clients over TLS.'),
          }
        : handlers;
    const inner = new PortMultiplexer(this.#withLinks(served), redis.context.pendingConnections);
    return tlsHandshakes(certificates, clientCertificates, this.#logger, (socket) =>
      inner.accept(socket),
    );
  }

  /** Closes connections that would use up the file descriptors needed by the node itself. */
  #limited(accept: Handler): (socket: ClientSocket) => void {
    const { pendingConnections, settings } = this.#components.redis.context;
    return (socket) => {
      if (this.#connections >= settings.maxclients + spareConnections) {
        pendingConnections.cut(socket);
        return;
      }
      this.#connections++;
      socket.on('close', () => this.#connections--);
      accept(socket);
    };
  }
}
