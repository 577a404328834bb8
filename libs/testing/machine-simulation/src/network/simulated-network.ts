import { addressInHost, NameResolver } from '@kiwi/kernel/names';
import type { SeededRandom } from '@kiwi/kernel/testing';
import type { ListenPlace, Network, OpenPort } from '@kiwi/listener';
import type { SocketSharing } from '@kiwi/shard-node';
import type { EventLoop } from '../time/event-loop.ts';
import type { Scheduler } from '../time/scheduler.ts';
import { SimulatedChannel } from './grpc/simulated-channel.ts';
import { SimulatedEndpoint } from './grpc/simulated-endpoint.ts';
import { Links } from './links.ts';
import { SimulatedSocket } from './simulated-socket.ts';
import { TcpEnd } from './tcp-end.ts';
import type { Medium, Place } from './tcp-end.ts';

interface Listener {
  readonly loop: EventLoop;
  accept(end: TcpEnd): void;
}

/** Linux repeats the first packet of a connection after 1, 2, 4 and up to 64 seconds. */
const synPauseMaxMs = 64_000;
const firstEphemeralPort = 32_768;
const ownHosts = ['127.0.0.1', 'localhost', '::1', '0.0.0.0', '::'];

/** The hosts of a run and the TCP connections between them. It opens no real socket. */
export class SimulatedNetwork {
  readonly links: Links;
  /** The addresses of names. Any other name fails after ten seconds. */
  readonly records = new Map<string, readonly string[]>();
  readonly traffic = { messages: 0, bytes: 0 };
  readonly #medium: Medium;
  /** The key is `host:port`. */
  readonly #listeners = new Map<string, Listener>();
  /** In one subnet, a dial soon finds out that a host is off. Behind a router, it hears nothing. */
  readonly #isOneSubnet: boolean;
  #dials = 0;

  constructor(scheduler: Scheduler, random: SeededRandom) {
    this.links = new Links(random);
    this.#medium = { scheduler, random, links: this.links, ends: new Set(), traffic: this.traffic };
    this.#isOneSubnet = random.chance(0.5);
  }

  /** The ends of the connections that processes hold. */
  get openEnds(): TcpEnd[] {
    return [...this.#medium.ends].filter((end) => end.isOpen);
  }

  /** Turns the host on, and returns the network as one of its processes sees it. */
  attach(host: string, loop: EventLoop): Network {
    this.links.setPower(host, true);
    return {
      listen: async (place, accept) => this.#listen(host, loop, place, accept),
      connect: (target) => {
        if (target.tls !== null) throw new Error('The simulated network has no TLS.');
        return this.#connect(host, loop, target);
      },
      names: this.#resolverOf(loop),
      grpc: {
        openChannel: (address, _credentials, options = {}) => {
          const target = placeOf(address);
          const dial = (connected: () => void) => this.#dial(host, loop, target, connected);
          return new SimulatedChannel(loop, dial, options);
        },
        createEndpoint: (options) => new SimulatedEndpoint(options),
        // A computation takes no virtual time, so no process is ever busy.
        startSignSender: null,
      },
    };
  }

  /** How a process shares sockets with the others of its host. A handle is a `TcpEnd`. */
  sharingOf(loop: EventLoop): SocketSharing {
    const { random } = this.#medium;
    return {
      suspend: (socket) => (socket as SimulatedSocket).suspend(),
      open(handle) {
        const end = handle as TcpEnd;
        end.holdIn(loop);
        return new SimulatedSocket(end, random, 'accepting');
      },
      discard: () => undefined,
    };
  }

  /**
   * The host forgets its connections without a word, and answers nothing until the next `attach`.
   * Call it before the processes end, or the kernel closes their connections in good order.
   */
  losePower(host: string): void {
    this.links.setPower(host, false);
    for (const end of this.#medium.ends) if (end.local.host === host) end.vanish();
  }

  #resolverOf(loop: EventLoop): NameResolver {
    const fail = () => loop.sleep(10_000).then(() => Promise.reject(systemError('EAI_AGAIN')));
    return new NameResolver(
      { addresses: async (name) => this.records.get(name) ?? fail(), targets: fail },
      { now: () => loop.scheduler.now, schedule: (delayMs, task) => loop.after(delayMs, task) },
    );
  }

  #listen(
    host: string,
    loop: EventLoop,
    place: ListenPlace,
    accept: (socket: SimulatedSocket) => void,
  ): OpenPort {
    if ('path' in place) throw systemError('EAFNOSUPPORT');
    if (place.host !== host && !ownHosts.includes(place.host)) throw systemError('EADDRNOTAVAIL');
    const port = place.port === 0 ? this.#ephemeralPort() : place.port;
    const key = `${host}:${port}`;
    if (this.#listeners.has(key)) throw systemError('EADDRINUSE');
    const sockets = new Set<SimulatedSocket>();
    const listener: Listener = {
      loop,
      accept: (end) => {
        const socket = new SimulatedSocket(end, this.#medium.random, 'accepting');
        sockets.add(socket.once('close', () => sockets.delete(socket)));
        accept(socket);
        end.readOn();
      },
    };
    const unbind = () => this.#listeners.get(key) === listener && this.#listeners.delete(key);
    if (loop.state !== 'ended') this.#listeners.set(key, listener);
    loop.onEnd(unbind);
    const closed = (socket: SimulatedSocket) => new Promise((done) => socket.once('close', done));
    return {
      port,
      close: async () => {
        unbind();
        await Promise.all([...sockets].map(closed));
      },
    };
  }

  #connect(host: string, loop: EventLoop, target: Place): SimulatedSocket {
    const end = this.#dial(host, loop, target, () => socket.connected());
    const socket = new SimulatedSocket(end, this.#medium.random, 'dialing');
    return socket;
  }

  #dial(host: string, loop: EventLoop, target: Place, connected: () => void): TcpEnd {
    const { scheduler, links } = this.#medium;
    const address = addressInHost(target.host) ?? this.records.get(target.host)?.[0] ?? target.host;
    const remote = { host: ownHosts.includes(address) ? host : address, port: target.port };
    const end = new TcpEnd(this.#medium, loop, { host, port: this.#ephemeralPort() }, remote);
    const attempt = (pauseMs: number): void => {
      if (!end.isOpen) return;
      if (links.delivers(host, remote.host) && links.delivers(remote.host, host))
        this.#establish(end, connected);
      else if (pauseMs > synPauseMaxMs) end.fail('ETIMEDOUT');
      else if (pauseMs > 2_000 && this.#isOneSubnet && !links.hasPower(remote.host))
        end.fail('EHOSTUNREACH');
      else scheduler.after(pauseMs, () => attempt(2 * pauseMs));
    };
    const roundTripMs = links.latencyMs(host, remote.host) + links.latencyMs(remote.host, host);
    scheduler.after(roundTripMs, () => attempt(1_000));
    return end;
  }

  /** The kernel completes the handshake, also for a process that is paused. */
  #establish(end: TcpEnd, connected: () => void): void {
    const key = `${end.remote.host}:${end.remote.port}`;
    const listener = this.#listeners.get(key);
    if (listener === undefined) return end.fail('ECONNREFUSED');
    const accepted = new TcpEnd(this.#medium, listener.loop, end.remote, end.local);
    end.join(accepted);
    end.loop.after(0, () => end.isOpen && connected());
    listener.loop.after(0, () => {
      if (this.#listeners.get(key) !== listener) accepted.close();
      else if (accepted.isOpen) listener.accept(accepted);
    });
  }

  #ephemeralPort(): number {
    return firstEphemeralPort + (this.#dials++ % firstEphemeralPort);
  }
}

function placeOf(address: string): Place {
  const colon = address.lastIndexOf(':');
  return { host: address.slice(0, colon), port: Number(address.slice(colon + 1)) };
}

function systemError(code: string): Error {
  return Object.assign(new Error(code), { code });
}
