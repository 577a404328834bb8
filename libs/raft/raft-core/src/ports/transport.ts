import type { RaftMessage } from '../core/messages.ts';
import type { NodeId } from '../core/types.ts';

/** Receives the events of a transport. Called from the event loop, never from within `send`. */
export interface TransportHandler {
  message(from: NodeId, message: RaftMessage): void;
  /** Messages to this peer are being lost. May be repeated. */
  peerUnreachable(peer: NodeId): void;
  /** The peer's process closed its connection: it stopped or died. */
  peerClosed(peer: NodeId): void;
  /**
   * The peer is alive, but a long computation keeps it from sending. A transport that can tell
   * repeats this several times per election time-out.
   */
  peerBusy?(peer: NodeId): void;
}

/**
 * Carries Raft messages between members.
 *
 * Contract (checked by `transportSuite` in `@kiwi/raft-core/testing`):
 * - `send` never blocks, throws or calls back. A message may be lost, but is never altered, and is
 *   delivered at most once.
 * - Messages of one kind (control or data, see `isControlMessage`) between two nodes keep their
 *   order.
 * - Control messages do not wait behind data.
 * - Queues are bounded. Messages that do not fit are dropped and reported by `peerUnreachable`.
 */
export interface Transport {
  /** The size of the largest entry or snapshot chunk that it carries. Default: no limit. */
  readonly messageBytesMax?: number;
  start(handler: TransportHandler): Promise<void>;
  /**
   * Replaces the set of peers. Connections to removed peers are closed. The set never contains this
   * node.
   */
  setPeers(peers: readonly { readonly id: NodeId; readonly address: string }[]): void;
  send(to: NodeId, message: RaftMessage): void;
  stop(): Promise<void>;
}
