import type { AttachedAdminApi } from '@kiwi/admin-api';
import { isLoopback, ownMember } from '@kiwi/cluster-config';
import type { Configuration, TlsConfiguration } from '@kiwi/cluster-config';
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
import { mainBindings } from '../access/protected-mode.ts';
import { BusyProbes } from '../busy-probes/busy-probes.ts';
import type { Probed } from '../busy-probes/busy-probes.ts';
import { canPassSockets, hasDescriptor } from '../io-threads/descriptors.ts';
import { IoThreads } from '../io-threads/io-threads.ts';
import type { StartThread } from '../io-threads/thread-link.ts';
import type { NodeWorld } from '../network/network.ts';
import type { Certificates } from '../tls/certificates.ts';
import { offersHttp, tlsHandshakes } from '../tls/tls-handshakes.ts';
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
  readonly olderPeers: { admitsPlain(socket: ClientSocket): boolean };
  /** Null in a cluster with one shard. */
  readonly shard: {
    readonly index: number;
    readonly transport: { attach(socket: ClientSocket): void };
  } | null;
}

interface World extends NodeWorld {
  readonly process: { readonly isOwn: boolean };
  readonly startThread: StartThread | null;
}

type Handler = ConnectionHandler<ClientSocket>;
type Handlers = Readonly<Record<Protocol, Handler>>;

/** The ports of a node, and which protocols each of them serves. */
export class NodePorts {
  readonly #configuration: Configuration;
  #components: ServedComponents;
  readonly #logger: Logger;
  readonly #world: World;
  readonly #threads: IoThreads;
  readonly #listeners: Listener[] = [];
  readonly #busyProbes = new Set<BusyProbes>();
  /** Null without TCP, and once it is closed. */
  #main: Listener | null = null;
  /** It counts the connections of all ports. */
  #connections = 0;

  constructor(
    configuration: Configuration,
    components: ServedComponents,
    logger: Logger,
    world: World,
  ) {
    this.#configuration = configuration;
    this.#components = components;
    this.#logger = logger;
    this.#world = world;
    const { clientCertificates } = configuration.tls;
    const { certificates } = components;
    this.#threads = new IoThreads({ certificates, clientCertificates, logger });
  }

  /**
   * Opens one port for everything, and separate ports for gRPC and HTTP if they are configured.
   * Returns the port for clients, or 0 without one.
   */
  async open(): Promise<number> {
    const { server, tls } = this.#configuration;
    const { raftPort, adminPort, unixSocket, unixSocketPermissions } = server;
    const { network, clock } = this.#world;
    await this.#startThreads();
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
    if (server.tcp) this.#main = await this.#listen('', server.port, handlers);
    const port = this.#main?.port ?? 0;
    this.#components.redis.context.settings.port = port;
    // With shards, the first process serves it for the whole machine.
    if (tls.port !== 0 && (this.#components.shard?.index ?? 0) === 0)
      await this.#listen('', tls.port, { ...handlers, grpc: refuseGrpc }, 'required');
    if (unixSocket !== '') {
      const attach: Handler = (socket) => this.#components.redis.attach(socket, unixSocket);
      const accept = this.#limited(this.#threaded(attach));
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
   * Lets a thread answer the main port's probes while a slow command blocks this one. The thread
   * must run `answerBusyProbes`.
   */
  async answerProbesWhileBusy(thread: ReturnType<StartThread>, probed: Probed): Promise<void> {
    if (this.#main === null || !canPassSockets) return;
    if (!this.#main.system.every(({ server }) => hasDescriptor(server))) return;
    const probes = new BusyProbes({
      thread,
      probed,
      listeners: this.#main.system,
      busyTimeoutMs: this.#configuration.cluster.busyTimeoutMs,
      connectionsLeft: () => this.#connectionsLeft,
      clock: this.#world.clock,
    });
    this.#busyProbes.add(probes);
    void probes.ended.then(() => this.#busyProbes.delete(probes));
    await probes.start().catch((error: unknown) => {
      this.#logger.warn('busy_probes_failed', { error });
    });
  }

  /**
   * Accepts no more connections but keeps the existing ones. Resolves when all of them are closed.
   */
  async close(): Promise<void> {
    this.#main = null;
    await Promise.all([
      ...Array.from(this.#busyProbes, (probes) => probes.close()),
      ...this.#listeners.map((listener) => listener.close()),
      this.#threads.ended,
    ]);
  }

  /** New connections go to these components from now on. */
  serve(components: ServedComponents): void {
    this.#components = components;
  }

  /** Closes the remaining connections. */
  cut(): void {
    for (const listener of this.#listeners) listener.cut();
    this.#threads.stop();
  }

  async #startThreads(): Promise<void> {
    const { ioThreads } = this.#configuration.server;
    const { process, startThread } = this.#world;
    if (ioThreads === 1) return;
    // The end of an embedding thread would close a descriptor twice; see `acceptLine`.
    if (!process.isOwn || startThread === null)
      return this.#logger.warn('server.io_threads has no effect in an embedded node.');
    await this.#threads.start(ioThreads - 1, startThread);
    this.#components.redis.context.statistics.ioThreads = this.#threads;
  }

  /**
   * Passes a connection to an I/O thread, if there is one.
   * @param acceptPlain gets it after that thread's TLS handshake
   */
  #threaded(accept: Handler, acceptPlain?: Handler): Handler {
    const { pendingConnections } = this.#components.redis.context;
    return (socket) => {
      if (this.#threads.count === 0) return accept(socket);
      this.#threads.adopt(socket, acceptPlain !== undefined, (moved) => {
        pendingConnections.leave(socket);
        this.#count(moved);
        (acceptPlain ?? accept)(moved);
      });
    };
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
    const listener = await this.#listen('', port, handlers).catch((cause: Error) => {
      const text = `${cause.message}. Set server.${portKind}_port to another port, or to 0 for none`;
      throw new NetworkError('KIWI_LISTEN_FAILED', text, { cause });
    });
    return listener.port;
  }

  /** @param ownBinding empty for the addresses of the main port */
  async #listen(
    ownBinding: string,
    port: number,
    handlers: Handlers,
    clients = this.#configuration.tls.clients,
  ): Promise<Listener> {
    const { binding, extraBindings } = this.#configuration.server;
    const resp = this.#threaded(handlers.resp);
    const multiplexer = new PortMultiplexer(
      this.#plain(this.#withLinks({ ...handlers, resp }), clients),
      this.#components.redis.context.pendingConnections,
      this.#tls(handlers, clients),
    );
    const accept = this.#limited((socket) => multiplexer.accept(socket));
    const hosts = ownBinding === '' ? [binding, ...extraBindings] : [ownBinding];
    const listener = await listenOnAll(this.#world.network, hosts, port, accept);
    this.#listeners.push(listener);
    return listener;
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
  #plain(
    handlers: PortHandlers<ClientSocket>,
    clients: TlsConfiguration['clients'],
  ): PortHandlers<ClientSocket> {
    const { members, plainGrpc } = this.#configuration.tls;
    const { grpc, link } = handlers;
    const ofMembers = (handler: Handler): Handler => {
      if (plainGrpc) return handler;
      return (socket) =>
        (this.#components.olderPeers.admitsPlain(socket) ? handler : refuseGrpc)(socket);
    };
    const served = {
      ...handlers,
      grpc: ofMembers(grpc),
      // The shards of a standalone machine need no TLS between them.
      ...(link && members && { link: ofMembers(link) }),
    };
    if (clients !== 'required') return served;
    return {
      ...served,
      resp: refuseResp(this.#world.clock, 'This node serves only TLS connections'),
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
    const acceptPlain: Handler = (socket) => inner.accept(socket);
    const failed = (failure: object) => this.#logger.debug('tls_handshake_failed', { ...failure });
    const here = tlsHandshakes(certificates, clientCertificates, failed, acceptPlain);
    const elsewhere = this.#threaded(here, acceptPlain);
    return (socket) => {
      if (this.#threads.count === 0) return here(socket);
      const hello = socket.read(socket.readableLength) as Buffer;
      socket.unshift(hello);
      // Raft's messages must not wait behind the clients' bytes.
      (offersHttp(hello) ? here : elsewhere)(socket);
    };
  }

  /** Closes connections that would use up the file descriptors needed by the node itself. */
  #limited(accept: Handler): (socket: ClientSocket) => void {
    const { pendingConnections } = this.#components.redis.context;
    return (socket) => {
      if (this.#connectionsLeft <= 0) {
        pendingConnections.cut(socket);
        return;
      }
      this.#count(socket);
      accept(socket);
    };
  }

  /** How many more connections the node accepts. */
  get #connectionsLeft(): number {
    const { maxclients } = this.#components.redis.context.settings;
    return maxclients + spareConnections - this.#connections;
  }

  #count(socket: ClientSocket): void {
    this.#connections++;
    socket.on('close', () => this.#connections--);
  }
}
