/** How hard the clients of one pattern press. */
export interface Load {
  readonly connections: number;
  /** The requests that a connection has in flight at most. */
  readonly depth: number;
  /** The size of a burst. Patterns with costly requests take a part of it. */
  readonly requests: number;
}

export const loads = {
  single: { connections: 1, depth: 1, requests: 400 },
  many: { connections: 50, depth: 1, requests: 2000 },
  pipelined: { connections: 1, depth: 5000, requests: 2000 },
} as const satisfies Record<string, Load>;
