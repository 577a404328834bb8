import { once } from 'node:events';
import { createServer } from 'node:http';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { NetworkError, realClock } from '@kiwi/kernel';
import type { Logger, Timers } from '@kiwi/kernel';
import { openAccess } from './access/admin-access.ts';
import type { AdminAccess } from './access/admin-access.ts';
import type { AdminPort } from './admin-port.ts';
import type { AdminRoute } from './admin-route.ts';
import { renderBody } from './api-error.ts';
import { createFastifyApp } from './fastify-app.ts';

export interface AdminApiOptions {
  readonly port: AdminPort;
  readonly logger: Logger;
  /** Routes that other libraries add. One for `GET /` answers browsers. */
  readonly routes?: readonly AdminRoute[];
  /** Who may use it. Default: everybody. */
  readonly access?: AdminAccess;
  /** The names of this node. Requests for others are refused. Default: any name is accepted. */
  readonly hostNames?: readonly string[];
  /** Maximum time to receive a complete request. Default: 10 s. */
  readonly requestTimeoutMs?: number;
  /** How long a connection may stay open between requests. Default: 30 s. */
  readonly keepAliveTimeoutMs?: number;
  /** How long `close` waits for requests in progress. Default: 2 s. */
  readonly closeTimeoutMs?: number;
  /** Measures `closeTimeoutMs`. Default: the clock of the process. */
  readonly clock?: Timers;
}

/**
 * Creates the admin API of a node.
 *
 * @example
 * const api = await createAdminApi({ port, logger });
 * front.on('http', (socket) => api.attach(socket));
 */
export async function createAdminApi(options: AdminApiOptions): Promise<AdminApi> {
  const requestTimeoutMs = options.requestTimeoutMs ?? 10_000;
  const probes = new ProbeConnections();
  let server: Server | undefined;
  const app = createFastifyApp({
    port: options.port,
    logger: options.logger,
    routes: options.routes ?? [],
    access: options.access ?? openAccess,
    hostNames: options.hostNames ?? null,
    serverFactory: (handler) => {
      server = createServer(
        {
          requestTimeout: requestTimeoutMs,
          headersTimeout: requestTimeoutMs,
          keepAliveTimeout: options.keepAliveTimeoutMs ?? 30_000,
          // How often the server checks the time-outs above.
          connectionsCheckingInterval: Math.max(50, Math.min(5_000, requestTimeoutMs / 2)),
        },
        (request, response) => probes.refuses(request, response) || handler(request, response),
      );
      return server;
    },
  });
  await app.ready();
  if (server === undefined) throw new Error('fastify did not ask for its server');
  return new AdminApi(server, probes, () => app.close(), options);
}

/** The admin API, ready to serve connections. */
export class AdminApi {
  readonly #server: Server;
  readonly #probes: ProbeConnections;
  readonly #closeApp: () => Promise<unknown>;
  readonly #options: AdminApiOptions;
  readonly #sockets = new Set<Duplex>();
  /**
   * Responses in progress, with their sockets. A pipelined response gets its own socket property
   * only when it is its turn.
   */
  readonly #responses = new Map<ServerResponse, Duplex>();
  #closing: Promise<void> | null = null;

  constructor(
    server: Server,
    probes: ProbeConnections,
    closeApp: () => Promise<unknown>,
    options: AdminApiOptions,
  ) {
    this.#server = server;
    this.#probes = probes;
    this.#closeApp = closeApp;
    this.#options = options;
    server.on('connection', (socket) => {
      this.#sockets.add(socket);
      socket.once('close', () => this.#sockets.delete(socket));
    });
    server.on('request', (request, response) => {
      this.#responses.set(response, request.socket);
      response.once('close', () => this.#responses.delete(response));
    });
    // Node.js starts to check a server's connections (time-outs, idleness) when the server begins
    // to listen. This server may never listen and only receive connections through `attach`.
    server.emit('listening');
  }

  /**
   * Serves a connection accepted elsewhere. Bytes already read from it must have been put back with
   * `socket.unshift`, and nothing else may read it. It may be paused. From now on, the API owns the
   * socket and closes it.
   */
  attach(socket: Duplex): void {
    if (this.#closing !== null) {
      socket.destroy();
      return;
    }
    this.#server.emit('connection', socket);
    // The socket was paused to keep its first bytes. The HTTP server expects it to flow.
    socket.resume();
  }

  /**
   * As `attach`, for a connection that may only ask for `/healthz` and `/readyz`. Any other request
   * gets the status 421 with this message.
   */
  attachProbe(socket: Duplex, message: string): void {
    this.#probes.add(socket, message);
    this.attach(socket);
  }

  /**
   * Also accepts connections itself. Port 0 selects a free port; the default host is 127.0.0.1.
   * Rejects with a NetworkError with the code `KIWI_ADMIN_LISTEN_FAILED` when the address is not
   * available.
   */
  async listen(port: number, host = '127.0.0.1'): Promise<{ host: string; port: number }> {
    await once(this.#server.listen({ port, host }), 'listening').catch((cause: Error) => {
      const message = `The admin API cannot listen on ${host}:${port}: ${cause.message}`;
      throw new NetworkError('KIWI_ADMIN_LISTEN_FAILED', message, { cause });
    });
    const address = this.#server.address() as AddressInfo;
    return { host: address.address, port: address.port };
  }

  /**
   * Closes idle connections at once, and the others after their response or after `closeTimeoutMs`.
   * Idempotent.
   */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    const busy = new Set(this.#responses.values());
    for (const socket of this.#sockets) if (!busy.has(socket)) socket.destroy();
    for (const [response, socket] of this.#responses) {
      response.shouldKeepAlive = false;
      // The head of this response has already been sent, and promised to keep the connection open.
      response.once('close', () => socket.end());
    }
    await this.#closeApp();
    // Stops listening, if it did, and the checks of the connections.
    this.#server.close();
    const { clock = realClock, closeTimeoutMs = 2_000 } = this.#options;
    const cancel = clock.schedule(closeTimeoutMs, () => {
      for (const socket of this.#sockets) socket.destroy();
    });
    await Promise.all([...this.#sockets].map((socket) => closed(socket)));
    cancel();
  }
}

function closed(socket: Duplex): Promise<void> {
  return new Promise((resolve) => {
    if (socket.closed) resolve();
    else socket.once('close', () => resolve());
  });
}

/** The whole target of a request must be one of these, so no other spelling reaches the router. */
const probeTargets = new Set(['/healthz', '/readyz']);

/**
 * Connections on a port that serves HTTP only for health checks. Kubernetes and load balancers send
 * these in plain HTTP to the port of the clients, whatever else is configured.
 */
class ProbeConnections {
  readonly #messages = new WeakMap<Duplex, string>();

  /** @param message says where other requests belong */
  add(socket: Duplex, message: string): void {
    this.#messages.set(socket, message);
  }

  /** Answers a request that its connection may not make. Returns false for any other. */
  refuses({ socket, method, url = '' }: IncomingMessage, response: ServerResponse): boolean {
    const message = this.#messages.get(socket);
    if (message === undefined) return false;
    if ((method === 'GET' || method === 'HEAD') && probeTargets.has(url)) return false;
    const body = renderBody({ error: { code: 'misdirected', message } });
    const headers = { 'content-type': 'application/json; charset=utf-8', connection: 'close' };
    response.writeHead(421, headers).end(body);
    return true;
  }
}

/** The admin API for connections that are accepted elsewhere. */
export type AttachedAdminApi = Omit<AdminApi, 'listen'>;

/**
 * Creates the HTTP server only for its first connection. That saves much of the start of a node,
 * and many nodes never get such a connection.
 */
export function deferredAdminApi(options: AdminApiOptions): AttachedAdminApi {
  let created: Promise<AdminApi> | null = null;
  let isClosed = false;
  const serve = (socket: Duplex, attach: (api: AdminApi) => void): void => {
    if (isClosed) return void socket.destroy();
    // The client may reset the connection before the server listens for that.
    socket.on('error', () => undefined);
    created ??= createAdminApi(options);
    void created.then((api) => socket.destroyed || attach(api));
  };
  return {
    attach: (socket) => serve(socket, (api) => api.attach(socket)),
    attachProbe: (socket, message) => serve(socket, (api) => api.attachProbe(socket, message)),
    async close() {
      isClosed = true;
      await (await created)?.close();
    },
  };
}
