import type { Duplex } from 'node:stream';
import type { SecureContext } from 'node:tls';
import { messageOf, onSharedTimer } from '@kiwi/kernel';
import type { Clock, Randomness } from '@kiwi/kernel';
import type { ShardStream } from '@kiwi/sharding';
import { answerCall, makeCall } from './calls.ts';
import type { CallHandler } from './calls.ts';
import { nonceBytes, shakeHands } from './handshake.ts';
import type { LinkIdentity } from './handshake.ts';
import { Link } from './link.ts';

const pingIntervalMs = 500;
const failureKeptMs = 60_000;
/** Silence is counted in pings, so that a pause of this process does not count. */
const silentPingsMax = 6;
/** No cable can break within a machine. A silent process there is most likely busy. */
const silentLocalPingsMax = 40;
/** So a link within a machine needs only one in this many pings. */
const localPingSpacing = 4;
/** How long a process counts as unreachable after its link has failed. */
export const failureMs = 5_000;
/** A link that only carries calls is closed after one to two of these times without one. */
export const unusedMs = 10_000;

/** The process of a shard on a machine. */
export interface LinkAddress {
  readonly host: string;
  readonly port: number;
  readonly shard: number;
  /** Whether it runs on this machine. */
  readonly isLocal: boolean;
}

/** The part of a socket that a link uses. */
export interface LinkSocket extends Duplex {
  readonly remoteAddress?: string | undefined;
  readonly localAddress?: string | undefined;
  setNoDelay(isOn: boolean): unknown;
  destroySoon(): void;
}

export interface ShardTransportOptions {
  readonly clock: Clock;
  readonly random: Randomness;
  /** Dials another process. The transport writes to the socket before it is connected. */
  readonly connect: (target: {
    readonly host: string;
    readonly port: number;
    readonly tls: { readonly secureContext: SecureContext } | null;
  }) => LinkSocket;
  /** Reads a socket, and returns a way to write to it. By default, both use its stream. */
  readonly useSocket?: typeof useStream;
  /** Each handshake asks for it anew. */
  readonly identity: () => LinkIdentity;
  /** Returns null for connections without TLS. */
  readonly secureContext: () => SecureContext | null;
  /** Receives the streams that other processes open. */
  readonly onSession: (stream: ShardStream) => void;
  readonly onCall: CallHandler;
  /** It is called when a link fails for another reason than the last time. */
  readonly onFailure: (address: LinkAddress, reason: string) => void;
}

/** Streams and calls between the processes of a cluster. A link is dialed when it is needed. */
export class ShardTransport {
  readonly #options: ShardTransportOptions;
  readonly #links = new Map<string, Link>();
  readonly #failures = new Map<string, { readonly reason: string; readonly atMs: number }>();
  readonly #sockets = new Set<LinkSocket>();
  #lastLinkId = 0;

  constructor(options: ShardTransportOptions) {
    this.#options = options;
  }

  open(address: LinkAddress): ShardStream {
    return this.#linkTo(address).open('session');
  }

  /** Rejects with the error of the handler, or with the reason why there is no answer. */
  async call(
    address: LinkAddress,
    method: string,
    argument: unknown,
    timeoutMs: number,
  ): Promise<unknown> {
    try {
      const stream = this.#linkTo(address).open('call');
      return await makeCall(this.#options.clock, stream, [method, argument], timeoutMs);
    } catch (error) {
      const failure = this.#failures.get(keyOf(address));
      if (failure === undefined) throw error;
      const message = `${address.host}:${address.port} cannot be used: ${failure.reason}`;
      throw new Error(message, { cause: error });
    }
  }

  /** Whether the last link to a process has failed a short time ago. */
  hasFailed(address: LinkAddress): boolean {
    const failedAtMs = this.#failures.get(keyOf(address))?.atMs ?? -Infinity;
    return this.#options.clock.now() - failedAtMs < failureMs;
  }

  /** Takes over a connection that begins with the byte 1. */
  attach(socket: LinkSocket): void {
    const link = this.#newLink();
    void this.#run(link, socket, null).then(() => link.lost());
  }

  stop(): void {
    for (const socket of this.#sockets) socket.destroySoon();
  }

  #linkTo(address: LinkAddress): Link {
    const key = keyOf(address);
    const known = this.#links.get(key);
    if (known !== undefined) return known;
    const link = this.#newLink();
    this.#links.set(key, link);
    if (address.isLocal && address.shard === this.#options.identity().shard) this.#loopBack(link);
    else void this.#dial(link, address);
    return link;
  }

  #newLink(): Link {
    const { clock, onSession, onCall } = this.#options;
    return new Link(++this.#lastLinkId, clock, (stream, purpose) => {
      if (purpose === 'session') onSession(stream);
      else void answerCall(clock, stream, onCall);
    });
  }

  /** A process needs no socket to talk to itself. */
  #loopBack(link: Link): void {
    const other = this.#newLink();
    const deliverTo = (receiver: Link) => (frames: string) =>
      queueMicrotask(() => receiver.received(Buffer.from(frames, 'latin1')));
    link.connected(deliverTo(other));
    other.connected(deliverTo(link));
  }

  #connect({ host, port }: LinkAddress): LinkSocket {
    const secureContext = this.#options.secureContext();
    return this.#options.connect({ host, port, tls: secureContext && { secureContext } });
  }

  async #dial(link: Link, address: LinkAddress): Promise<void> {
    const socket = this.#connect(address);
    const key = keyOf(address);
    const closeIfUnused = (): void => {
      if (link.lookForUse()) stopLooking = this.#options.clock.schedule(unusedMs, closeIfUnused);
      else {
        this.#links.delete(key);
        socket.destroySoon();
      }
    };
    let stopLooking = this.#options.clock.schedule(unusedMs, closeIfUnused);
    const reason = await this.#run(link, socket, address);
    stopLooking();
    // This side has closed it, so nothing has failed.
    if (this.#links.get(key) !== link) return;
    if (this.#failures.get(key)?.reason !== reason) this.#options.onFailure(address, reason);
    const atMs = this.#options.clock.now();
    this.#failures.set(key, { reason, atMs });
    // Nobody dials a removed machine again, so no success would drop its entry.
    for (const [other, failure] of this.#failures) {
      if (atMs - failure.atMs > failureKeptMs) this.#failures.delete(other);
    }
    this.#links.delete(key);
    link.lost();
  }

  /** Carries a link until the connection ends. Resolves with the reason. */
  async #run(link: Link, socket: LinkSocket, dialed: LinkAddress | null): Promise<string> {
    const { clock, random, identity, useSocket = useStream } = this.#options;
    this.#sockets.add(socket);
    const closed = new Promise((resolve) => socket.once('close', resolve));
    socket.on('error', () => undefined).on('end', () => socket.destroy());
    socket.setNoDelay(true);
    const hasOneAddress = () => socket.remoteAddress === socket.localAddress;
    const isLocal = dialed?.isLocal ?? hasOneAddress();
    const pingsMax = isLocal ? silentLocalPingsMax : silentPingsMax;
    let silentPings = 0;
    let intervals = 0;
    const stopPings = onSharedTimer(clock, pingIntervalMs, () => {
      // The two sides may disagree on whether the link is local. The side that has dialed knows
      // both opinions, and the other one keeps pace with it.
      const isPatient = isLocal && (dialed === null ? silentPings > 0 : hasOneAddress());
      if (++silentPings > pingsMax) socket.destroy(new Error('it does not answer'));
      else if (!isPatient || (dialed !== null && ++intervals % localPingSpacing === 0)) link.ping();
    });
    try {
      const nonce = random.bytes(nonceBytes);
      await shakeHands(socket, identity(), dialed?.shard ?? null, nonce);
      if (dialed !== null) this.#failures.delete(keyOf(dialed));
      const write = useSocket(socket, (chunk) => {
        silentPings = 0;
        link.received(chunk);
      });
      link.connected(write);
      socket.resume();
      await closed;
      return socket.errored?.message ?? 'it closed the connection';
    } catch (error) {
      return messageOf(error);
    } finally {
      stopPings();
      this.#sockets.delete(socket);
      socket.destroySoon();
    }
  }
}

function useStream(socket: Duplex, received: (chunk: Buffer) => void): (frames: string) => void {
  socket.on('data', received);
  return (frames) => void socket.write(frames, 'latin1');
}

function keyOf({ host, port, shard }: LinkAddress): string {
  return `${host} ${port} ${shard}`;
}
