import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import type { AccessPurpose, AdminCaller } from './access/admin-access.ts';
import type { AdminPort, Condition } from './admin-port.ts';
import type { AdminRoute } from './admin-route.ts';
import { readJoin, readLeave, readSwitchover, readTransfer } from './cluster/request-checks.ts';
import { memberJson, readinessJson, statusJson, withoutIndexNames } from './status-json.ts';

interface Route {
  readonly method: 'DELETE' | 'GET' | 'OPTIONS' | 'POST';
  readonly path: string;
  readonly summary: string;
  readonly purpose: AccessPurpose;
  readonly isForScrapers?: boolean;
  /** @param may tells whether the caller also has access for another purpose */
  readonly handle: (
    port: AdminPort,
    reply: FastifyReply,
    body: unknown,
    may: (purpose: AccessPurpose) => boolean,
  ) => unknown;
}

const indexRoute = { method: 'GET', path: '/', purpose: 'read', summary: 'This list.' } as const;

/** The routes of this library, except `GET /`. */
const ownRoutes: readonly Route[] = [
  {
    method: 'OPTIONS',
    path: '/',
    purpose: 'health',
    summary: '204 while the node accepts connections. /readyz reports whether it can serve.',
    handle: (_port, reply) => reply.code(204).header('allow', 'GET, HEAD, OPTIONS').send(),
  },
  {
    method: 'GET',
    path: '/cluster/status',
    purpose: 'read',
    summary: 'This node and its view of consensus.',
    handle: (port, _reply, _body, may) => {
      const status = port.status();
      const isWhole = status.indexes === undefined || may('names');
      const json = statusJson(isWhole ? status : withoutIndexNames(status), port.members());
      // The sizes of indexes tell of the data, so they are as private as the metrics.
      return isWhole || may('metrics') ? json : { ...json, indexes: undefined };
    },
  },
  {
    method: 'GET',
    path: '/cluster/members',
    purpose: 'read',
    summary: 'The members of the cluster and their health.',
    handle: (port) => port.members().map(memberJson),
  },
  {
    method: 'POST',
    path: '/cluster/join',
    purpose: 'change',
    summary: 'Adds the node at an address: {"address": "host:port", "node_id": optional}.',
    handle: async (port, _reply, body) => {
      const added = await port.cluster.execute(readJoin(body));
      const node = { node_id: added?.nodeId, address: added?.address };
      if (port.status().shard !== undefined) return { ...node, next: 'rebalance' };
      return { ...node, role: 'learner', becomes: added?.isStandby ? 'standby' : 'voter' };
    },
  },
  {
    method: 'POST',
    path: '/cluster/leave',
    purpose: 'change',
    summary: 'Removes a member: {"node_id": id}. A leader hands over first.',
    handle: async (port, _reply, body) => {
      const request = readLeave(body);
      await port.cluster.execute(request);
      if (port.status().shard !== undefined) return { node_id: request.nodeId, next: 'rebalance' };
      return { node_id: request.nodeId, removed: true };
    },
  },
  {
    method: 'POST',
    path: '/cluster/transfer',
    purpose: 'change',
    summary: 'Hands over leadership: {"node_id": optional}.',
    handle: async (port, _reply, body) => {
      await port.cluster.execute(readTransfer(body));
      return { transferred: true };
    },
  },
  {
    method: 'POST',
    path: '/cluster/switchover',
    purpose: 'change',
    summary:
      'Makes these members the voters, and all others standbys: {"voters": [ids], "dry_run": optional}.',
    handle: async (port, _reply, body) => {
      const request = readSwitchover(body);
      await port.cluster.execute(request);
      return { voters: request.voters, dry_run: request.dryRun };
    },
  },
  {
    method: 'POST',
    path: '/cluster/backup',
    purpose: 'change',
    summary: 'Completes the backup, on the leader. Answers when everything up to now is copied.',
    handle: (port) => port.backup(),
  },
  {
    method: 'GET',
    path: '/metrics',
    purpose: 'metrics',
    isForScrapers: true,
    summary: 'Metrics for Prometheus.',
    handle: async (port, reply, _body, may) => {
      const { contentType, text } = await port.metrics(may('names'));
      return reply.header('content-type', contentType).send(text);
    },
  },
  {
    method: 'GET',
    path: '/healthz',
    purpose: 'health',
    summary:
      '200 while the node is alive; 503 when only a restart helps. With shards, the first port also answers 503 while another process of the machine hangs.',
    handle: (port, reply) => answer(reply, port.health(), 'ok', 'failing'),
  },
  {
    method: 'GET',
    path: '/readyz',
    purpose: 'health',
    summary:
      '200 when the node answers reads and writes, perhaps with warnings; 503 with the reason while it does not. With shards, the first port answers for the whole machine, and with ?scope=process only for itself.',
    handle: async (port, reply) => {
      const { scope } = reply.request.query as { scope?: unknown };
      const condition = await port.ready(scope === 'process' ? scope : 'machine');
      return answer(reply, condition, 'ready', 'not_ready');
    },
  },
];

/** What the table knows about each route. */
type RouteEntry = Pick<Route, 'method' | 'path' | 'purpose'> & { readonly summary?: string };

/**
 * All routes. The responses to `GET /` and to wrong methods are derived from it. Other libraries
 * may add routes. A route of theirs for `GET /` answers browsers, while programs still get the
 * list.
 */
export class RouteTable {
  readonly #port: AdminPort;
  readonly #page: AdminRoute | null;
  readonly #added: readonly AdminRoute[];
  readonly #entries: readonly RouteEntry[];

  constructor(port: AdminPort, added: readonly AdminRoute[]) {
    this.#port = port;
    this.#page = added.find(isIndex) ?? null;
    this.#added = added.filter((route) => !isIndex(route));
    this.#entries = [indexRoute, ...ownRoutes, ...this.#added];
  }

  /** @param may tells whether a request has access for a purpose */
  register(
    app: FastifyInstance,
    may: (request: FastifyRequest, purpose: AccessPurpose) => boolean,
  ): void {
    const port = this.#port;
    const { purpose } = this.#page ?? indexRoute;
    app.get('/', { config: { purpose } }, async (request, reply) => {
      // Programs accept anything, and browsers name HTML.
      const wantsPage = request.headers.accept?.includes('text/html') === true;
      if (this.#page === null) return this.#index();
      reply.header('vary', 'accept');
      return wantsPage ? respond(this.#page, request, reply) : this.#index();
    });
    for (const { method, path: url, purpose, isForScrapers, handle } of ownRoutes) {
      const config = { purpose, isForScrapers };
      app.route({
        method,
        url,
        config,
        handler: async (request, reply) =>
          handle(port, reply, request.body, (other) => may(request, other)),
      });
    }
    for (const route of this.#added) {
      app.route({
        method: route.method,
        url: route.path,
        config: { purpose: route.purpose, isForScrapers: route.isForScrapers },
        ...(route.bodyBytesMax !== undefined && { bodyLimit: route.bodyBytesMax }),
        handler: async (request, reply) => respond(route, request, reply),
      });
    }
  }

  /** The methods allowed for `path`, as an Allow header. Null when the path does not exist. */
  allowedMethods(path: string): string | null {
    const routes = this.#entries.filter((route) => route.path === path);
    return routes.map(({ method }) => (method === 'GET' ? 'GET, HEAD' : method)).join(', ') || null;
  }

  #index(): Record<string, unknown> {
    const { version, nodeId } = this.#port.status();
    const list = this.#entries
      .filter(({ summary }) => summary !== undefined)
      .map(({ method, path, summary }) => ({ method, path, summary }));
    return { name: 'kiwi', version, node_id: nodeId, routes: list };
  }
}

/**
 * What a request needs. The route that the router has matched decides, because many spellings of a
 * URL lead to one route. Only users learn that a route does not exist.
 */
export function purposeOf(request: FastifyRequest): AccessPurpose {
  if (request.is404) return 'user';
  const { purpose = 'change' } = request.routeOptions.config as { purpose?: AccessPurpose };
  return purpose;
}

/** Whether a request is answered under any host name. Such a response holds no text of users. */
export function acceptsAnyHost(request: FastifyRequest): boolean {
  const { isForScrapers } = request.routeOptions.config as { isForScrapers?: boolean };
  return isForScrapers === true || purposeOf(request) === 'health';
}

export function callerOf({ raw }: FastifyRequest): AdminCaller {
  return { host: raw.socket.remoteAddress, authorization: raw.headers.authorization };
}

const isIndex = ({ method, path }: AdminRoute): boolean => method === 'GET' && path === '/';

async function respond(
  route: AdminRoute,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<FastifyReply> {
  const response = await route.handle({
    method: request.method,
    caller: callerOf(request),
    callerPort: request.raw.socket.remotePort ?? null,
    query: request.query as Record<string, string | string[] | undefined>,
    body: request.body,
  });
  const { status = 200, headers: own = {}, body } = response;
  return reply.code(status).headers(own).send(body);
}

function answer(reply: FastifyReply, condition: Condition, good: string, bad: string): unknown {
  return reply.code(condition.ok ? 200 : 503).send(readinessJson(condition, good, bad));
}
