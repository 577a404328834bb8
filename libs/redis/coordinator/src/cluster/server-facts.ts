import type { SubscriberCounts } from '@kiwi/state-machine';

/** What a coordinator knows of the server whose clients it serves. */
export interface ServerFacts {
  /** After this many ms of a script, other clients are told that the server is busy. 0: never. */
  readonly busyAfterMs: number;
  /** For how long the server's own work, such as indexing, has been behind the writes. */
  readonly lagMs: number;
  /** The subscribers as this node knows them. */
  readonly subscribers: SubscriberCounts;
}

/** For a coordinator without a server, or whose server is not built yet. */
export const noServer: ServerFacts = {
  busyAfterMs: 0,
  lagMs: 0,
  subscribers: { count: () => 0, names: () => [] },
};
