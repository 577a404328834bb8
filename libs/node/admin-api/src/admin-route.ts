import type { Readable } from 'node:stream';
import type { AccessPurpose, AdminCaller } from './access/admin-access.ts';

/** A request to a route that another library serves. */
export interface AdminRequest {
  /** `HEAD` asks for the headers of a GET, and must not start anything. */
  readonly method: string;
  readonly caller: AdminCaller;
  /** The port of the client, or null when it is not known any more. */
  readonly callerPort: number | null;
  readonly query: Readonly<Record<string, string | readonly string[] | undefined>>;
  /** Parsed JSON. Undefined without a body. */
  readonly body: unknown;
}

export interface AdminResponse {
  /** Default: 200. */
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  /**
   * Text is sent as it is and needs a `content-type`. A stream is destroyed when the client leaves.
   */
  readonly body?: string | Buffer | Readable;
}

/** A route that another library adds to the admin API, with the same access rules and limits. */
export interface AdminRoute {
  readonly method: 'DELETE' | 'GET' | 'POST';
  readonly path: string;
  /** Without it, `GET /` does not list the route. */
  readonly summary?: string;
  readonly purpose: AccessPurpose;
  /** Whether it accepts any host name, because scrapers use names that the node cannot know. */
  readonly isForScrapers?: boolean;
  /** Maximum size of the body. Default: 64 KiB. */
  readonly bodyBytesMax?: number;
  /** May throw a ClusterError. */
  readonly handle: (request: AdminRequest) => AdminResponse | Promise<AdminResponse>;
}
