import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';

/** The whole target of a request must be one of these, so no other spelling reaches the router. */
const probeTargets = new Set(['/healthz', '/readyz']);

/**
 * Connections on a port that serves HTTP only for health checks. Kubernetes and load balancers send
 * these in plain HTTP to the port of the clients, whatever else is configured.
 */
export class ProbeConnections {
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
    const body = `${JSON.stringify({ error: { code: 'misdirected', message } }, null, 2)}\n`;
    const headers = { 'content-type': 'application/json; charset=utf-8', connection: 'close' };
    response.writeHead(421, headers).end(body);
    return true;
  }
}
