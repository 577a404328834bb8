import type { LogFields, Logger } from '@kiwi/kernel';
import type { NodeId, RaftMessage } from '@kiwi/raft-core';
import { otherCluster } from '../handshake/handshake.ts';
import type { TransportSettings } from '../transport-options.ts';
import type { PeerFrame } from '../wire/frames.ts';
import { messageBytes } from '../wire/raft-frame-codec.ts';
import type { NodeServices } from '../wire/services.ts';
import { Backoff } from './backoff.ts';
import { OutgoingConnection } from './outgoing-connection.ts';
import type { ConnectionEnd } from './outgoing-connection.ts';
import { RateLimitedNotice } from './rate-limited-notice.ts';

/** The events of a link. `peer` is the id for which it was created. */
export interface PeerLinkEvents {
  connected(peer: NodeId): void;
  /** Follows every `connected` when the connection has ended, except after `close`. */
  disconnected(peer: NodeId): void;
  unreachable(peer: NodeId): void;
  closedByPeer(peer: NodeId): void;
  raftMessage(peer: NodeId, message: RaftMessage): void;
  peerMessage(peer: NodeId, kind: number, payload: Uint8Array): void;
  contact(peer: NodeId, roundTripMs: number): void;
}

/**
 * Keeps one peer connected.
 *
 *     dialing ──ready──▶ connected ──ended──▶ waiting (backoff) ──▶ dialing
 *        └──────────────failed───────────────────▲
 */
export class PeerLink {
  readonly peer: NodeId;
  readonly address: string;
  readonly #settings: TransportSettings;
  readonly #services: NodeServices;
  readonly #events: PeerLinkEvents;
  readonly #logger: Logger;
  readonly #backoff: Backoff;
  readonly #unreachable: RateLimitedNotice;
  #connection: OutgoingConnection | null = null;
  #cancelRedial: (() => void) | null = null;
  #isClosed = false;
  #roundTripMs: number | null = null;
  #lastProblem = '';
  #isRefused = false;
  /** Another address of the peer. Dials take turns between the two. */
  #alternative: string | null = null;
  #dialedAddress = '';
  /** The address that the peer names as its own. It is null once a dial has not reached it. */
  #announcedAddress: string | null;

  constructor(
    peer: { readonly id: NodeId; readonly address: string },
    settings: TransportSettings,
    services: NodeServices,
    events: PeerLinkEvents,
  ) {
    const { timing, clock, random } = settings;
    this.peer = peer.id;
    this.address = peer.address;
    this.#announcedAddress = peer.address;
    this.#settings = settings;
    this.#services = services;
    this.#events = events;
    this.#logger = settings.logger.child({ peer: peer.id, address: peer.address });
    this.#backoff = new Backoff(timing.redialMinMs, timing.redialMaxMs, random);
    this.#unreachable = new RateLimitedNotice(clock, timing.unreachableIntervalMs, () =>
      events.unreachable(this.peer),
    );
  }

  get isConnected(): boolean {
    return this.#connection?.isReady ?? false;
  }

  /** Whether the last attempt to connect has met a node of another cluster. */
  get isOtherCluster(): boolean {
    return this.#lastProblem.startsWith(otherCluster);
  }

  /** Whether a node has answered the last attempt to connect, and has refused it. */
  get isRefused(): boolean {
    return this.#isRefused && !this.isConnected;
  }

  get isUnproven(): boolean {
    return this.#connection?.isUnproven ?? false;
  }

  get pendingBytes(): number {
    return this.#connection?.pendingBytes ?? 0;
  }

  /** The address of the present connection, or of the last attempt. */
  get dialedAddress(): string {
    return this.#dialedAddress || this.address;
  }

  /** Round trip of the last answered ping. Null before the first. */
  get roundTripMs(): number | null {
    return this.#roundTripMs;
  }

  /**
   * Whether a node that names this address is a second process with the id of the peer. A peer that
   * has moved differs from a clone only in that it no longer answers at its former address.
   */
  isClone(address: string): boolean {
    if (address === this.address || this.#announcedAddress === null) return false;
    return address !== this.#announcedAddress;
  }

  open(): void {
    this.#dial();
  }

  alsoDial(address: string): void {
    if (address === this.address || address === this.#alternative) return;
    this.#alternative = address;
    this.#logger.info('peer_found', { found: address });
    this.dialSoon();
  }

  /** The peer has just contacted this node, so the next dial will probably succeed. */
  dialSoon(): void {
    if (this.#cancelRedial === null) return;
    this.#cancelRedial();
    this.#backoff.reset();
    this.#dial();
  }

  /** The peer has given a signal that it is busy, so its silence is no reason to redial. */
  peerBusy(): void {
    this.#connection?.peerBusy();
  }

  /** The peer has sent something. Returns whether the link works in both directions. */
  peerHeard(): boolean {
    return this.#connection?.peerHeard() ?? false;
  }

  sendRaft(message: RaftMessage): void {
    const bytes = messageBytes(message);
    const isSent = this.#fits(bytes) && (this.#connection?.sendRaft(message, bytes) ?? false);
    if (!isSent) this.#unreachable.notify();
  }

  sendPeer(frame: PeerFrame, bytes: number): boolean {
    return this.#fits(bytes) && (this.#connection?.sendPeer(frame, bytes) ?? false);
  }

  /** Ends the link. Resolves when its connection has ended. */
  async close(reason: 'stopping' | 'removed'): Promise<void> {
    this.#isClosed = true;
    this.#cancelRedial?.();
    this.#unreachable.cancel();
    await this.#connection?.close(reason);
  }

  #dial(): void {
    this.#cancelRedial = null;
    const dialTimeoutMs = this.#backoff.dialTimeoutMs(this.#settings.timing.dialTimeoutMs);
    const isOtherTurn = this.#dialedAddress === this.address;
    this.#dialedAddress = (isOtherTurn ? this.#alternative : null) ?? this.address;
    const target = { id: this.peer, address: this.#dialedAddress, dialTimeoutMs };
    this.#connection = new OutgoingConnection(target, this.#settings, this.#services, {
      ready: (announcedAddress) => this.#ready(announcedAddress),
      raftMessage: (message) => this.#events.raftMessage(this.peer, message),
      peerMessage: (kind, payload) => this.#events.peerMessage(this.peer, kind, payload),
      contact: (roundTripMs) => {
        this.#roundTripMs = roundTripMs;
        this.#events.contact(this.peer, roundTripMs);
      },
      ended: (end, details) => this.#ended(end, details),
    });
  }

  #ready(announcedAddress: string): void {
    this.#announcedAddress = announcedAddress;
    this.#backoff.reset();
    this.#lastProblem = '';
    this.#logger.info('peer_connected');
    this.#events.connected(this.peer);
  }

  #ended(end: ConnectionEnd, details: string): void {
    this.#connection = null;
    this.#isRefused = end === 'refused';
    this.#unreachable.notify();
    const delayMs = this.#backoff.nextDelayMs();
    this.#cancelRedial = this.#settings.clock.schedule(delayMs, () => this.#dial());
    if (end === 'failed' || end === 'refused') {
      this.#announcedAddress = null;
      // Report each problem once, not for every dial.
      if (this.#dialedAddress !== this.address) return;
      if (details !== this.#lastProblem) this.#report(end, details);
      this.#lastProblem = details;
      return;
    }
    this.#report(end, details);
    this.#events.disconnected(this.peer);
    if (end === 'closedByPeer' && !this.#isClosed) this.#events.closedByPeer(this.peer);
  }

  #report(end: ConnectionEnd, details: string): void {
    const fields: LogFields = { end, details };
    if (end === 'refused') this.#logger.warn('peer_refused', fields);
    else this.#logger.info('peer_not_connected', fields);
  }

  #fits(bytes: number): boolean {
    const { messageBytesMax } = this.#settings.limits;
    // The slack of gRPC's limit covers the bytes besides the data.
    if (bytes <= messageBytesMax + 64 * 1024) return true;
    this.#logger.error('message_too_large', { bytes, messageBytesMax });
    return false;
  }
}
