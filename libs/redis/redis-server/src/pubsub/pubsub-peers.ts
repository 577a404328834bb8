/**
 * The other members of the Raft group. Messages to them arrive at most once. They may be lost, and
 * they may pass each other when a third member begins or ceases to relay them.
 */
export interface PubSubPeers {
  readonly ids: readonly string[];
  /** Returns false when the message could not be queued. */
  send(to: string, kind: number, payload: Uint8Array): boolean;
  onMessage(handler: (from: string, kind: number, payload: Uint8Array) => void): void;
  /** Sets a handler for when the direct link to a peer comes about or ends. */
  onLink(handler: (peer: string, isConnected: boolean) => void): void;
  /** Whether a peer has said that it runs a release without the log feature `messageOrder`. */
  isOfEarlierRelease(peer: string): boolean;
}

/** A single node has no peers. */
export const noPubSubPeers: PubSubPeers = {
  ids: [],
  send: () => false,
  onMessage: () => undefined,
  onLink: () => undefined,
  isOfEarlierRelease: () => false,
};
