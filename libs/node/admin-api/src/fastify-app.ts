import type { Server, ServerResponse } from 'node:http';
import { createRequire } from 'node:module';
import type { Duplex } from 'node:stream';
import type { Logger } from '@kiwi/kernel';
import type { fastify as createFastify } from 'fastify';
import type { FastifyInstance, FastifyReply, FastifyRequest, FastifyServerFactory } from 'fastify';
import type { AdminAccess } from './access/admin-access.ts';
import { foreignPage } from './access/browser-guard.ts';
import type { AdminPort } from './admin-port.ts';
import { apiError, clusterApiError, renderBody } from './api-error.ts';
import { ClusterError, codesOfReason } from './cluster/cluster-error.ts';
import type { AdminRoute } from './admin-route.ts';
import { acceptsAnyHost, callerOf, purposeOf, RouteTable } from './routes.ts';

/** Maximum size of a request body. */
const bodyBytesMax = 64 * 1024;

export interface FastifyAppOptions {
  readonly port: AdminPort;
  /** Routes of other libraries. */
  readonly routes: readonly AdminRoute[];
  readonly logger: Logger;
  readonly access: AdminAccess;
  /** Null: any name is accepted. */
  readonly hostNames: readonly string[] | null;
  /** Creates the HTTP server with fastify's request handler. */
  readonly serverFactory: FastifyServerFactory<Server>;
}

/** See {@link foreignPage}. */
type PageOf = (request: FastifyRequest) => string | null;

/** The application behind the HTTP server: routes, error responses and request logging. */
export function createFastifyApp(options: FastifyAppOptions): FastifyInstance {
  const { logger, access, hostNames } = options;
  const names = hostNames === null ? null : new Set(hostNames.map((name) => name.toLowerCase()));
  const pageOf: PageOf = ({ raw }) => names && foreignPage(raw.headers, names);
  const table = new RouteTable(options.port, options.routes);
  // A node loads the package for its first request, so that it starts sooner.
  const fastify = createRequire(import.meta.url)('fastify') as typeof createFastify;
  const app = fastify<Server>({
    // Fastify would load its own compilers, which takes a third of the start of a node.
    schemaController: {
      compilersFactory: { buildValidator: noSchemas, buildSerializer: noSchemas },
    },
    logger: false,
    bodyLimit: bodyBytesMax,
    // `OPTIONS *` refers to the server as a whole (RFC 9110, section 9.3.7).
    rewriteUrl: ({ url = '/' }) => (url === '*' ? '/' : url),
    serverFactory: options.serverFactory,
    clientErrorHandler: (error, socket) => refuseConnection(error, socket),
    frameworkErrors: (error, _request, reply: FastifyReply) => {
      reply.code(400).send(apiError(400, error.message));
    },
  });
  app.setReplySerializer((payload) => renderBody(payload));
  guardRoutes(app, access, pageOf);
  acceptJsonOnly(app);
  app.addHook('onSend', async (_request, reply) => {
    reply.header('cache-control', 'no-store');
  });
  app.addHook('onResponse', async (request, reply) => {
    logger.debug('http_request', {
      method: request.method,
      url: request.url,
      status: reply.statusCode,
      duration_ms: Math.round(reply.elapsedTime * 1000) / 1000,
    });
  });
  app.setNotFoundHandler(async (request, reply) => {
    const path = pathOf(request);
    const allow = table.allowedMethods(path);
    if (allow === null) {
      const message = `There is nothing at ${path}; GET / lists what there is.`;
      return reply.code(404).send(apiError(404, message));
    }
    const message = `${path} does not know ${request.method}, only ${allow}.`;
    return reply.code(405).header('allow', allow).send(apiError(405, message));
  });
  app.setErrorHandler(async (error: { statusCode?: number; message: string }, request, reply) => {
    if (error instanceof ClusterError) {
      const body = clusterApiError(error.reason, error.message);
      return reply.code(codesOfReason[error.reason].http).send(body);
    }
    const status = error.statusCode ?? 500;
    if (status < 500) return reply.code(status).send(apiError(status, error.message));
    logger.error('http_request_failed', { method: request.method, url: request.url, error });
    return reply.code(500).send(apiError(500, 'The node failed to answer; its log says why.'));
  });
  table.register(
    app,
    (request, purpose) =>
      pageOf(request) === null && access.refusalOf(purpose, callerOf(request)) === null,
  );
  return app;
}

/** Refuses requests of web pages, and of users who may not send them. */
function guardRoutes(app: FastifyInstance, access: AdminAccess, pageOf: PageOf): void {
  app.addHook('onRequest', async (request, reply) => {
    const purpose = purposeOf(request);
    const page = acceptsAnyHost(request) ? null : pageOf(request);
    if (page !== null) return reply.code(403).send(clusterApiError('denied', page));
    const caller = callerOf(request);
    await access.catchUp?.(purpose, caller);
    const refusal = access.refusalOf(purpose, caller);
    if (refusal === null) return undefined;
    const { reason, message } = refusal;
    if (reason === 'unauthenticated') reply.header('www-authenticate', 'Basic realm="kiwi"');
    return reply.code(codesOfReason[reason].http).send(clusterApiError(reason, message));
  });
}

const jsonType = 'application/json; charset=utf-8';

/**
 * A web page can make a browser send forms and plain text to any address. For JSON, the browser
 * first asks for permission, which this server denies. So requiring JSON prevents foreign pages
 * from changing the cluster.
 */
function acceptJsonOnly(app: FastifyInstance): void {
  app.removeAllContentTypeParsers();
  app.addHook('onRequest', async (request, reply) => {
    if (request.method !== 'POST' || request.is404) return undefined;
    const mediaType = request.headers['content-type']?.split(';')[0]?.trim().toLowerCase();
    if (mediaType === 'application/json') return undefined;
    const message = 'A POST needs the header "content-type: application/json".';
    return reply.code(415).send(apiError(415, message));
  });
  const parse = app.getDefaultJsonParser('error', 'error');
  app.addContentTypeParser('application/json', { parseAs: 'string' }, (request, body, done) => {
    // Commands without arguments have no body.
    if (body === '') return done(null, undefined);
    return parse(request, String(body), (error, value) => {
      if (error === null) return done(null, value);
      const message = `The body is not JSON: ${error.message}`;
      return done(Object.assign(new Error(message), { statusCode: 400 }), undefined);
    });
  });
}

function pathOf(request: FastifyRequest): string {
  return request.url.split('?')[0] ?? request.url;
}

/**
 * Responds to input that is not HTTP, too slow, or has too large a head, and closes the connection.
 */
function refuseConnection(error: Error & { code?: string }, socket: Duplex): void {
  // A response in progress on this connection would be mixed up with this one.
  const response = '_httpMessage' in socket ? (socket._httpMessage as ServerResponse | null) : null;
  if (error.code === 'ECONNRESET' || !socket.writable || response?.headersSent === true) {
    socket.destroy(error);
    return;
  }
  const [status, reason, message] =
    error.code === 'HPE_HEADER_OVERFLOW'
      ? [431, 'Request Header Fields Too Large', 'The head of the request is too large.']
      : error.code === 'ERR_HTTP_REQUEST_TIMEOUT'
        ? [408, 'Request Timeout', 'The request did not arrive in time.']
        : [400, 'Bad Request', 'This is not a valid HTTP/1.1 request.'];
  const body = renderBody(apiError(status as number, message as string));
  socket.end(
    `HTTP/1.1 ${status} ${reason}\r\nContent-Type: ${jsonType}\r\n` +
      `Content-Length: ${Buffer.byteLength(body)}\r\nConnection: close\r\n\r\n${body}`,
  );
}

function noSchemas(): never {
  throw new Error('The routes of the admin API have no schemas.');
}
