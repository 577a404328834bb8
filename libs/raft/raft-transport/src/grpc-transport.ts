import type { NodeId, RaftMessage, Transport, TransportHandler } from '@kiwi/raft-core';
import { BusyPeers, BusySignals } from './busy/busy-signals.ts';
import type { CloneCheck } from './handshake/handshake.ts';
import { PeerLink } from './link/peer-link.ts';
import { GrpcServer } from './server/grpc-server.ts';
import { IncomingPeers } from './server/incoming-peers.ts';
import type { IncomingPeersEvents } from './server/incoming-peers.ts';
import { PeerRelay } from './relay/peer-relay.ts';
import { grpcSlackBytes, resolveSettings } from './transport-options.ts';
import type { GrpcTransportOptions, TransportSettings } from './transport-options.ts';
import { frameOverheadBytes } from './wire/raft-frame-codec.ts';
import { loadNodeServices } from './wire/services.ts';
import type { NodeServices } from './wire/services.ts';

export type PeerState = 'connected' | 'disconnected';

export type PeerStateListener = (peer: NodeId, state: PeerState) => void;
export type PeerMessageListener = (from: NodeId, kind: number, payload: Uint8Array) => void;
export type ContactListener = (peer: NodeId, nowMs: number, roundTripMs: number) => void;

/** The status of a peer. */
export interface PeerStatus {
  readonly id: NodeId;
  readonly address: string;
  readonly state: PeerState;
  /** Round trip of the last answered ping. Null before the first. */
  readonly roundTripMs: number | null;
  /** Data accepted for sending and not yet passed to the operating system. */
  readonly pendingBytes: number;
  /** It is true if the node at its address belongs to another cluster. */
  readonly isOtherCluster?: boolean;
  /** It is true if a node answers at its address, and refuses the connection for any reason. */
  readonly isRefused?: boolean;
  /** It is true if this node has a secret, and the peer has answered without proving one. */
  readonly isUnproven?: boolean;
}

export interface TransportStatus {
  readonly state: 'new' | 'started' | 'stopped';
  /** Port of this node's own listener, or null without one. */
  readonly port: number | null;
  readonly peers: readonly PeerStatus[];
}

/**
 * Implements the `Transport` of raft-core over gRPC, and adds a channel for messages of the
 * application.
 *
 * Every node dials every peer. `send` and `sendPeer` use the connections that this node dialed. So
 * `connected` means that this node can send to the peer, not the reverse. While there is no
 * connection, another connected peer forwards the messages. A node that is not among the peers,
 * such as a learner that does not know its cluster yet, gets answers over the streams that it
 * opened.
 */
export class GrpcTransport implements Transport {
  /** Accepts connections from another listener (`attach`) and further services (before `start`). */
  readonly server: GrpcServer;
  readonly #settings: TransportSettings;
  readonly #listen: { readonly host: string; readonly port: number } | null;
  readonly #services: NodeServices;
  readonly #incoming: IncomingPeers;
  readonly #relay: PeerRelay;
  readonly #busySignals: BusySignals | null;
  readonly #busyPeers = new BusyPeers((peer) => this.#peerBusy(peer));
  readonly #links = new Map<NodeId, PeerLink>();
  readonly #peerStateListeners = new Set<PeerStateListener>();
  readonly #peerMessageListeners = new Set<PeerMessageListener>();
  readonly #contactListeners = new Set<ContactListener>();
  readonly #transferListeners = new Set<(peer: NodeId, isChunkDue: boolean) => void>();
  readonly #heardListeners = new Set<(peer: NodeId) => void>();
  /**
   * Peers whose process is known to be alive. Each is reported closed once, although several of its
   * streams end.
   */
  readonly #alive = new Set<NodeId>();
  #busySignalsReceived = 0;
  #firstDialerWithClusterId: NodeId | null = null;
  #handler: TransportHandler | null = null;
  #state: TransportStatus['state'] = 'new';
  #stopped: Promise<void> | null = null;

  /** @throws ConfigError `KIWI_TRANSPORT_OPTIONS`, NetworkError `KIWI_PROTO_MISSING`. */
  constructor(options: GrpcTransportOptions) {
    this.#settings = resolveSettings(options);
    this.#listen = options.listen ?? null;
    this.#services = loadNodeServices();
    const { busySigns } = this.#settings;
    this.#busySignals =
      busySigns && new BusySignals(this.#settings, busySigns, this.#services.busy);
    const events: IncomingPeersEvents = {
      arrived: (peer, clusterId) => {
        if (clusterId !== '') this.#firstDialerWithClusterId ??= peer;
        this.#alive.add(peer);
        this.#links.get(peer)?.dialSoon();
      },
      closedByPeer: (peer) => this.#closedByPeer(peer),
      heard: (peer, isPing) => this.#heard(peer, isPing),
      raftMessage: (peer, message) => this.#raftMessage(peer, message),
      left: (peer) => {
        this.#busyPeers.forget(peer);
        if (!this.#links.has(peer)) this.#relay.forget(peer);
      },
      peerFrame: (peer, frame) => {
        if (!this.#settings.accepts(peer)) return;
        const { message, busyToken } = frame;
        if (message !== undefined) this.#peerMessage(peer, message.kind, message.payload);
        else if (busyToken !== undefined) this.#busyPeers.expect(peer, busyToken);
        else this.#relay.received(peer, frame);
      },
    };
    const isClone: CloneCheck = ({ fromId, address }) =>
      this.#links.get(fromId)?.isClone(address) ?? false;
    this.#incoming = new IncomingPeers(this.#settings, events, isClone);
    this.#relay = new PeerRelay({
      id: this.#settings.id,
      logger: this.#settings.logger,
      raftCodec: this.#services.control.codec,
      connected: () =>
        [...this.#links.values()].filter((link) => link.isConnected).map((link) => link.peer),
      sendFrame: (to, frame, bytes) => this.#links.get(to)?.sendPeer(frame, bytes) ?? false,
      raftMessage: (from, message) => this.#raftMessage(from, message),
      peerMessage: (from, kind, payload) => this.#peerMessage(from, kind, payload),
    });
    const { messageBytesMax, requestBytesMax } = this.#settings.limits;
    this.server = new GrpcServer({
      grpcBytesMax: messageBytesMax + grpcSlackBytes,
      ...(requestBytesMax !== undefined && { requestBytesMax }),
      logger: this.#settings.logger,
      clock: this.#settings.clock,
      grpc: this.#settings.grpc,
      reflection: options.reflection ?? true,
      ...(options.tls !== undefined && { tls: options.tls }),
    });
    this.#addServices();
  }

  /** How many signals have come from peers that a long computation blocks. */
  get busySignalsReceived(): number {
    return this.#busySignalsReceived;
  }

  get status(): TransportStatus {
    const peers = [...this.#links.values()].map((link): PeerStatus => {
      const { peer: id, dialedAddress: address, roundTripMs, pendingBytes, isConnected } = link;
      const state = isConnected ? 'connected' : 'disconnected';
      const other = link.isOtherCluster && { isOtherCluster: true };
      const refused = link.isRefused && { isRefused: true };
      const unproven = link.isUnproven && { isUnproven: true };
      return { id, address, state, roundTripMs, pendingBytes, ...other, ...refused, ...unproven };
    });
    return { state: this.#state, port: this.server.port, peers };
  }

  /** `RaftNode` rejects larger entries. */
  get messageBytesMax(): number {
    return this.#settings.limits.messageBytesMax;
  }

  /** The cluster that this node belongs to; see {@link GrpcTransportOptions.clusterId}. */
  get clusterId(): string {
    return this.#settings.clusterId;
  }

  /** Applies to the streams that are opened from now on. */
  set clusterId(id: string) {
    this.#settings.clusterId = id;
  }

  /**
   * The first peer that has dialed this node with the id of a cluster, or null. It shows a node
   * without data that its cluster exists.
   */
  get firstDialerWithClusterId(): NodeId | null {
    return this.#firstDialerWithClusterId;
  }

  /** @throws NetworkError `KIWI_LISTEN_FAILED`. */
  async start(handler: TransportHandler): Promise<void> {
    this.#handler = handler;
    await this.server.start(this.#listen);
    if (this.#state !== 'new') return;
    this.#state = 'started';
    for (const link of this.#links.values()) link.open();
  }

  setPeers(peers: readonly { readonly id: NodeId; readonly address: string }[]): void {
    if (this.#state === 'stopped') return;
    const wanted = new Map(peers.map((peer) => [peer.id, peer]));
    wanted.delete(this.#settings.id);
    for (const link of this.#links.values()) {
      if (wanted.get(link.peer)?.address !== link.address) this.#removeLink(link);
      if (!wanted.has(link.peer)) this.#relay.forget(link.peer);
    }
    for (const peer of wanted.values()) {
      if (!this.#links.has(peer.id)) this.#addLink(peer);
    }
  }

  /** The address that a peer has named as its own. Null while it has no stream to this node. */
  announcedAddressOf(peer: NodeId): string | null {
    return this.#incoming.addressOf(peer);
  }

  /**
   * Looks for a peer at another address, too, until `setPeers` gives it a new one. The handshake is
   * the same at both.
   */
  alsoDial(peer: NodeId, address: string): void {
    this.#links.get(peer)?.alsoDial(address);
  }

  send(to: NodeId, message: RaftMessage): void {
    if (this.#settings.refuses(to)) return;
    if (message.type === 'snapshot') this.#transfer(to, true);
    const link = this.#links.get(to);
    if (link === undefined) this.#incoming.sendRaft(to, message);
    else if (link.isConnected || !this.#relay.sendRaft(to, message)) link.sendRaft(message);
  }

  /**
   * Sends an opaque message of the application, in order and at most once. The payload must not be
   * changed afterwards. Returns false when the message was dropped, because there is no connection,
   * the queue is full, or it is larger than `messageBytesMax`. True means accepted, not delivered:
   * messages in flight are lost when the connection breaks, which `onPeerState` reports.
   */
  sendPeer(to: NodeId, kind: number, payload: Uint8Array): boolean {
    const link = this.#links.get(to);
    if (link === undefined) return this.#incoming.sendPeer(to, kind, payload);
    if (!link.isConnected) return this.#relay.sendPeer(to, kind, payload);
    return link.sendPeer({ message: { kind, payload } }, payload.length + frameOverheadBytes);
  }

  /**
   * Adds a listener for messages that peers send with `sendPeer`. Returns a function that removes
   * it.
   */
  onPeerMessage(listener: PeerMessageListener): () => void {
    return subscribe(this.#peerMessageListeners, listener);
  }

  /**
   * Adds a listener for when this node becomes able or unable to send to a peer. Returns a function
   * that removes it.
   */
  onPeerState(listener: PeerStateListener): () => void {
    return subscribe(this.#peerStateListeners, listener);
  }

  /**
   * Adds a listener for answered pings. It receives the current time of the clock and the round
   * trip in milliseconds. Returns a function that removes it.
   */
  onContact(listener: ContactListener): () => void {
    return subscribe(this.#contactListeners, listener);
  }

  /**
   * Adds a listener for the control messages that take the place of answered pings. Together with
   * `onContact`, it hears of a healthy peer about once per `contactIntervalMs`, or more often.
   * Returns a function that removes it.
   */
  onHeard(listener: (peer: NodeId) => void): () => void {
    return subscribe(this.#heardListeners, listener);
  }

  /**
   * Adds a listener that hears whether a chunk of a snapshot is on its way to or from a peer. On a
   * slow link, all other messages wait behind it. Returns a function that removes the listener.
   */
  onTransfer(listener: (peer: NodeId, isChunkDue: boolean) => void): () => void {
    return subscribe(this.#transferListeners, listener);
  }

  /**
   * Sends a farewell to all peers and closes every connection. No events are reported afterwards.
   */
  stop(): Promise<void> {
    this.#stopped ??= this.#stop();
    return this.#stopped;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #stop(): Promise<void> {
    this.#state = 'stopped';
    this.#handler = null;
    for (const listeners of [
      this.#peerStateListeners,
      this.#peerMessageListeners,
      this.#contactListeners,
      this.#heardListeners,
      this.#transferListeners,
    ]) {
      listeners.clear();
    }
    this.server.beginStop();
    this.#incoming.stop();
    await Promise.all([...this.#links.values()].map((link) => link.close('stopping')));
    this.#links.clear();
    await Promise.all([this.server.stop(), this.#busySignals?.stop()]);
  }

  #addServices(): void {
    const { raft, peer } = this.#services;
    const incoming = this.#incoming;
    this.server.addService(raft, {
      Control: incoming.acceptControl.bind(incoming),
      Replicate: incoming.acceptReplicate.bind(incoming),
    });
    this.server.addService(peer, {
      Exchange: incoming.acceptExchange.bind(incoming),
      Busy: this.#busyPeers.receive,
    });
  }

  #addLink(peer: { readonly id: NodeId; readonly address: string }): void {
    const link: PeerLink = new PeerLink(peer, this.#settings, this.#services, {
      connected: (id) => {
        this.#alive.add(id);
        const busyToken = this.#busySignals?.add(id, link.dialedAddress);
        if (busyToken !== undefined) link.sendPeer({ busyToken }, frameOverheadBytes);
        this.#peerState(id, 'connected');
      },
      disconnected: (id) => this.#peerState(id, 'disconnected'),
      unreachable: (id) => this.#handler?.peerUnreachable(id),
      closedByPeer: (id) => this.#closedByPeer(id),
      raftMessage: (id, message) => this.#raftMessage(id, message),
      peerMessage: (id, kind, payload) => this.#peerMessage(id, kind, payload),
      contact: (id, roundTripMs) => this.#contact(id, roundTripMs),
    });
    this.#links.set(peer.id, link);
    if (this.#state === 'started') link.open();
  }

  #removeLink(link: PeerLink): void {
    const wasConnected = link.isConnected;
    this.#links.delete(link.peer);
    void link.close('removed');
    if (wasConnected) this.#peerState(link.peer, 'disconnected');
  }

  #closedByPeer(peer: NodeId): void {
    if (this.#alive.delete(peer)) this.#handler?.peerClosed(peer);
  }

  #peerBusy(peer: NodeId): void {
    this.#busySignalsReceived++;
    this.#links.get(peer)?.peerBusy();
    this.#handler?.peerBusy?.(peer);
  }

  #peerState(peer: NodeId, state: PeerState): void {
    if (state === 'disconnected') this.#busySignals?.remove(peer);
    this.#relay.announce();
    for (const listener of this.#peerStateListeners) listener(peer, state);
  }

  #raftMessage(from: NodeId, message: RaftMessage): void {
    if (this.#settings.refuses(from)) return;
    if (message.type === 'snapshot') this.#transfer(from, !message.chunk.last);
    else if (message.type === 'snapshotResponse') this.#transfer(from, false);
    this.#handler?.message(from, message);
  }

  #transfer(peer: NodeId, isChunkDue: boolean): void {
    for (const listener of this.#transferListeners) listener(peer, isChunkDue);
  }

  #peerMessage(from: NodeId, kind: number, payload: Uint8Array): void {
    if (!this.#settings.accepts(from)) return;
    for (const listener of this.#peerMessageListeners) listener(from, kind, payload);
  }

  #heard(peer: NodeId, isPing: boolean): void {
    // If both sides relied on the other's pings, they would fall silent together.
    if (isPing && peer > this.#settings.id) return;
    if (this.#links.get(peer)?.peerHeard() !== true) return;
    for (const listener of this.#heardListeners) listener(peer);
  }

  #contact(peer: NodeId, roundTripMs: number): void {
    const nowMs = this.#settings.clock.now();
    for (const listener of this.#contactListeners) listener(peer, nowMs, roundTripMs);
  }
}

function subscribe<T>(listeners: Set<T>, listener: T): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}
