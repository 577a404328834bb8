/**
 * Sends published messages to the other nodes, at most once. A message that cannot be queued is
 * dropped.
 */
export interface PubSubPeers {
  /** Sends to all connected nodes. */
  broadcast(payload: Uint8Array): void;
  onMessage(handler: (payload: Uint8Array) => void): void;
}

/** A single node has no peers. */
export const noPubSubPeers: PubSubPeers = {
  broadcast: () => undefined,
  onMessage: () => undefined,
};
