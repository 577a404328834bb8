import type { ClusterErrorReason } from './cluster/cluster-error.ts';

/** The `code` of an error response. It is stable, for programs. */
type ApiErrorCode = (typeof codes)[keyof typeof codes] | 'internal' | ClusterErrorReason;

const codes = {
  400: 'bad_request',
  404: 'not_found',
  405: 'method_not_allowed',
  408: 'request_timeout',
  413: 'payload_too_large',
  415: 'unsupported_media_type',
  431: 'header_too_large',
  503: 'shutting_down',
} as const;

/** The body of every error response. */
export interface ApiErrorBody {
  readonly error: { readonly code: ApiErrorCode; readonly message: string };
}

/** `message` is one sentence for people. */
export function apiError(statusCode: number, message: string): ApiErrorBody {
  const fallback = statusCode >= 500 ? 'internal' : 'bad_request';
  return { error: { code: codes[statusCode as keyof typeof codes] ?? fallback, message } };
}

/** The response body for a failed cluster request. */
export function clusterApiError(reason: ClusterErrorReason, message: string): ApiErrorBody {
  return { error: { code: reason, message } };
}

/**
 * All JSON responses are indented and end with a line break, because people read them with curl as
 * often as programs do.
 */
export function renderBody(body: unknown): string {
  return `${JSON.stringify(body, null, 2)}\n`;
}
