import { randomBytes } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { ChannelCredentials } from '@grpc/grpc-js';
import { ConfigError, isLoopback, messageOf, silentLogger } from '@kiwi/kernel';
import type { Logger } from '@kiwi/kernel';
import { systemRandom, unrefClock } from '@kiwi/raft-core';
import type { Clock, NodeId, Random } from '@kiwi/raft-core';
import type { BusySignOptions, MemberCertificate } from './busy/busy-signals.ts';
import { memberCredentials } from './network/member-credentials.ts';
import type { GrpcNetwork } from './network/grpc-network.ts';
import { systemGrpc } from './system-grpc.ts';

const mebibyte = 1024 * 1024;

/** Sizes in bytes. */
export interface TransportLimits {
  /**
   * Maximum size of sent and accepted messages: the data of the entries in one append, or one
   * payload. A larger message is dropped and logged as an error, and `RaftNode` rejects a larger
   * proposal. All members need the same value. At most {@link messageBytesCeiling}.
   */
  readonly messageBytesMax: number;
  /**
   * Queue size for each of the two bulk streams (replication, application) to each peer. Messages
   * that do not fit are dropped.
   */
  readonly queueBytesMax: number;
  /** Queue size for the control stream to each peer. */
  readonly controlQueueBytesMax: number;
  /**
   * How much a sender may have in flight on one stream before this node has read it (HTTP/2 flow
   * control).
   */
  readonly receiveWindowBytes: number;
  /**
   * Maximum size of requests to other services of the same server (`server.addService`). Default:
   * `messageBytesMax`.
   */
  readonly requestBytesMax?: number;
}

/** How members prove to each other that they belong to the cluster. */
export interface MemberSecrets {
  /** All of them are accepted. Empty: this node cannot prove anything. */
  readonly accepted: readonly string[];
  /**
   * Whether a node that proves nothing is refused. If false, nodes with and without a secret work
   * together, but anybody can claim to have none. Once it is true, their connections end.
   */
  readonly isRequired: boolean;
}

/** Durations in milliseconds. */
export interface TransportTiming {
  /** First delay after a failed dial. It doubles up to `redialMaxMs`. */
  readonly redialMinMs: number;
  readonly redialMaxMs: number;
  /**
   * A dial fails if the peer has not answered the greeting by then. After several failures, dials
   * may take up to four times as long.
   */
  readonly dialTimeoutMs: number;
  /** Interval of pings on a control stream. */
  readonly pingIntervalMs: number;
  /**
   * While its pings are answered in time, a peer needs to be heard only this often. Default:
   * `pingIntervalMs`.
   */
  readonly contactIntervalMs?: number;
  /** A connection without answers to its pings for this long is closed and dialed again. */
  readonly silenceMaxMs: number;
  /** Minimum time between two reports that the same peer is unreachable. */
  readonly unreachableIntervalMs: number;
  /** How long `close` waits for the other side before it cuts the connection. */
  readonly closeGraceMs: number;
}

export interface GrpcTransportOptions {
  readonly id: NodeId;
  /** Nodes with different cluster names reject each other. A node without a name talks to all. */
  readonly clusterId?: string;
  /**
   * The host:port at which peers can dial this node. It is sent to peers, and may differ from the
   * listening address.
   */
  readonly address: string;
  /**
   * This node's own listener; port 0 selects a free port. Without it, connections come only from
   * `server.attach`.
   */
  readonly listen?: { readonly host: string; readonly port: number };
  /** Whether gRPC clients can ask for the services and their messages. Default: true. */
  readonly reflection?: boolean;
  /**
   * The node's `key` and `cert`, and the cluster's authority `ca`. The listener and all connections
   * to peers then use TLS, and both sides check each other's certificate. Default: no TLS.
   */
  readonly tls?: MemberCertificate;
  /**
   * Takes the place of `tls` for dialing only. It is called for each connection to a peer, so
   * certificates can change.
   */
  readonly credentials?: () => ChannelCredentials;
  /**
   * The secrets of the cluster, read at each handshake, so they can be exchanged while the nodes
   * run. Without them, the transport believes every node who it is, so `listen` must be loopback.
   * `unprovenDialer` is given when a node has dialed this one without a proof.
   */
  readonly secrets?: (unprovenDialer?: NodeId) => MemberSecrets;
  /**
   * Whether to listen to a node, for example because it is a member. Default: to every node. It is
   * asked for each stream and each message of the application; `RaftNode` judges Raft's own.
   */
  readonly accepts?: (peer: NodeId) => boolean;
  /** Whether to drop Raft's messages to and from a node for now. Its streams stay open. */
  readonly refuses?: (peer: NodeId) => boolean;
  /**
   * Lets another thread tell the peers when a long computation blocks the event loop. They report
   * that as `peerBusy` and keep their connections. Default: this node gives no such signals.
   */
  readonly busySigns?: BusySignOptions;
  readonly limits?: Partial<TransportLimits>;
  readonly timing?: Partial<TransportTiming>;
  readonly logger?: Logger;
  readonly clock?: Clock;
  readonly random?: Random;
  /** Returns the bytes of nonces and tokens, which nobody may be able to guess. */
  readonly randomBytes?: (count: number) => Buffer;
  /** Replaces gRPC's connections, as a simulator does. Default: `systemGrpc`. */
  readonly grpc?: GrpcNetwork;
}

/** The options with all defaults. */
export interface TransportSettings extends Required<
  Omit<GrpcTransportOptions, 'listen' | 'tls' | 'reflection' | 'busySigns'>
> {
  /** The id may become known while the node runs. */
  clusterId: string;
  /** Null without signals. */
  readonly busySigns: BusySignOptions | null;
  readonly limits: TransportLimits;
  readonly timing: TransportTiming;
}

export const defaultLimits: TransportLimits = {
  messageBytesMax: 64 * mebibyte,
  queueBytesMax: 128 * mebibyte,
  controlQueueBytesMax: mebibyte,
  receiveWindowBytes: 8 * mebibyte,
};

export const defaultTiming: TransportTiming = {
  redialMinMs: 100,
  redialMaxMs: 2000,
  dialTimeoutMs: 1000,
  pingIntervalMs: 500,
  silenceMaxMs: 3000,
  unreachableIntervalMs: 100,
  closeGraceMs: 250,
};

/**
 * The upper limit for `messageBytesMax`: 1 GiB. This leaves room for a value of 512 MB with its
 * entry, and keeps lengths well below 32 bits.
 */
export const messageBytesCeiling = 1024 * mebibyte;

/**
 * What protobuf, the batch and the greeting may add to a message. gRPC's own limit is
 * `messageBytesMax` plus this.
 */
export const grpcSlackBytes = 2 * mebibyte;

/** @throws ConfigError `KIWI_TRANSPORT_OPTIONS` that names the option and its range. */
export function resolveSettings(options: GrpcTransportOptions): TransportSettings {
  const limits = { ...defaultLimits, ...options.limits };
  const timing = { ...defaultTiming, ...options.timing };
  if (options.id === '') throw invalid('id', 'must not be empty');
  const windowBytesCeiling = 1024 * mebibyte;
  checkRange('messageBytesMax', limits.messageBytesMax, 1, messageBytesCeiling);
  checkRange('requestBytesMax', limits.requestBytesMax ?? 1, 1, messageBytesCeiling);
  checkRange('queueBytesMax', limits.queueBytesMax, 1, Number.MAX_SAFE_INTEGER);
  checkRange('controlQueueBytesMax', limits.controlQueueBytesMax, 1, Number.MAX_SAFE_INTEGER);
  checkRange('receiveWindowBytes', limits.receiveWindowBytes, 65_535, windowBytesCeiling);
  for (const [name, value] of Object.entries(timing)) checkRange(name, value, 1, 3_600_000);
  const { tls, listen, secrets = () => noSecrets } = options;
  const exposure = listen && objectionToListening(listen.host, secrets().accepted.length > 0);
  if (exposure) throw invalid('secrets', `must return one: ${exposure}`);
  const busySigns = options.busySigns
    ? { ...(tls && { certificate: () => tls }), ...options.busySigns }
    : null;
  checkRange('busyTimeoutMs', busySigns?.busyTimeoutMs ?? 0, 0, 3_600_000);
  return {
    id: options.id,
    clusterId: options.clusterId ?? '',
    address: options.address,
    credentials: credentialsOf(options),
    secrets,
    accepts: options.accepts ?? (() => true),
    refuses: options.refuses ?? (() => false),
    busySigns: busySigns?.busyTimeoutMs === 0 ? null : busySigns,
    limits,
    timing,
    logger: options.logger ?? silentLogger,
    clock: options.clock ?? unrefClock,
    random: options.random ?? systemRandom,
    randomBytes: options.randomBytes ?? randomBytes,
    grpc: options.grpc ?? systemGrpc,
  };
}

/** Says why a member must not listen on a host, or returns null. */
export function objectionToListening(host: string, hasSecret: boolean): string | null {
  return hasSecret || isLoopback(host) ? null : `a member that listens on ${host} needs a secret`;
}

function credentialsOf({
  tls,
  credentials,
  listen,
}: GrpcTransportOptions): () => ChannelCredentials {
  if (credentials !== undefined && !(credentials() instanceof ChannelCredentials))
    throw invalid('credentials', 'come from another copy of grpc-js; use memberCredentials');
  if (tls === undefined) {
    // This is no error, because a proxy in front of the listener may end TLS.
    if (listen !== undefined && credentials?.()._isSecure() === true) {
      process.emitWarning(
        'the transport dials with TLS but listens without it; set the option tls',
        'RaftWarning',
      );
    }
    return credentials ?? memberCredentials(null);
  }
  // Without `ca`, Node.js would accept a certificate of any public authority.
  if (!tls.ca || !(tls.pfx || (tls.key && tls.cert)))
    throw invalid('tls', 'needs key, cert and ca');
  try {
    const context = createSecureContext(tls);
    return credentials ?? memberCredentials(() => context);
  } catch (error) {
    throw invalid('tls', `needs the contents of a key and its certificate: ${messageOf(error)}`);
  }
}

const noSecrets: MemberSecrets = { accepted: [], isRequired: false };

function checkRange(name: string, value: number, min: number, max: number): void {
  if (!Number.isInteger(value) || value < min || value > max) {
    throw invalid(name, `must be a whole number from ${min} to ${max}, not ${value}`);
  }
}

function invalid(name: string, problem: string): ConfigError {
  return new ConfigError('KIWI_TRANSPORT_OPTIONS', `${name} ${problem}`, { details: { name } });
}
