import type { ClusterErrorReason } from '../cluster/cluster-error.ts';

/**
 * What a request needs. `health`: nothing, so that probes always work. `identity`: what other nodes
 * must know before they become members. `user`: any user, whose own permissions are checked later.
 * `names`: a login, to see text that users have chosen in a response that is otherwise public.
 * `member`: the cluster's secret, or what `change` needs if there is none.
 */
export type AccessPurpose =
  | 'health'
  | 'identity'
  | 'metrics'
  | 'names'
  | 'read'
  | 'user'
  | 'change'
  | 'member';

/** Who sends a request. */
export interface AdminCaller {
  /** The address without the port. Undefined when it is not known any more. */
  readonly host: string | undefined;
  /** The header `Authorization` of HTTP, or the gRPC metadata of the same name. */
  readonly authorization: string | undefined;
  /** What another node sends to show that it belongs to the cluster. */
  readonly memberProof?: string | undefined;
}

export interface AccessRefusal {
  /** `no_leader`: the node does not know the users yet. */
  readonly reason: Extract<ClusterErrorReason, 'unauthenticated' | 'denied' | 'no_leader'>;
  readonly message: string;
}

/** Decides who may use the admin API over HTTP and gRPC. */
export interface AdminAccess {
  /** Resolves when `refusalOf` has the present users for a request, or cannot get them soon. */
  catchUp?(purpose: AccessPurpose, caller: AdminCaller): Promise<void>;
  /** Null when the request may be served. */
  refusalOf(purpose: AccessPurpose, caller: AdminCaller): AccessRefusal | null;
}

/** For nodes on a network where everybody may do everything. */
export const openAccess: AdminAccess = { refusalOf: () => null };

export interface BasicCredentials {
  readonly name: string;
  readonly password: string;
}

/**
 * Name and password of a header `Authorization`, as byte strings like those of AUTH. Without a
 * name, the password is that of `default`. Both are empty if the header is not Basic
 * authentication.
 */
export function parseBasic(authorization: string): BasicCredentials {
  const encoded = /^Basic +([\w+/=-]+)$/i.exec(authorization.trim())?.[1] ?? '';
  const text = Buffer.from(encoded, 'base64').toString('latin1');
  const colon = text.indexOf(':');
  if (colon < 0) return { name: '', password: '' };
  return { name: text.slice(0, colon) || 'default', password: text.slice(colon + 1) };
}
