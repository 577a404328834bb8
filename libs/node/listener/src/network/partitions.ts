import type { EventEmitter } from 'node:events';
import type { Duplex } from 'node:stream';
import { formatAddress } from '@kiwi/cluster-config';
import type { GrpcChannel } from '@kiwi/raft-transport';
import type { Network } from './network.ts';
import { realNetwork } from './real-network.ts';

/** gRPC's status UNAVAILABLE. */
const unavailable = 14;

/** The two ends of a connection, as `host:port`. */
interface Route {
  readonly from: string;
  readonly to: string;
}

/**
 * Cuts nodes of one process off from each other. Each node dials through its own network, which
 * knows both ends of a connection. Clients dial without one, so they still reach every node.
 *
 * A cut closes connections at once. To the nodes, it looks like a reset and not like silence.
 */
export class Partitions {
  readonly #network: Network;
  readonly #isolated = new Set<string>();
  readonly #connections = new Set<Route & { readonly cut: () => void }>();

  constructor(network: Network = realNetwork) {
    this.#network = network;
  }

  /** @param from the `host:port` at which the other nodes dial this one */
  networkOf(from: string): Network {
    const { listen, connect, grpc, names } = this.#network;
    return {
      listen,
      names,
      connect: (target) => {
        const socket = connect(target);
        this.#watchSocket({ from, to: formatAddress(target.host, target.port) }, socket);
        return socket;
      },
      grpc: {
        openChannel: (to, credentials, options) =>
          this.#cuttable({ from, to }, grpc.openChannel(to, credentials, options)),
        createEndpoint: (options) => grpc.createEndpoint(options),
        // A long command blocks all nodes of the process, so nobody could receive a signal.
        startSignSender: null,
      },
    };
  }

  /** Closes the connections between this node and the others, and lets new ones fail. */
  isolate(address: string): void {
    this.#isolated.add(address);
    for (const connection of this.#connections) if (this.#isCut(connection)) connection.cut();
  }

  /** The nodes find each other with their next dials, within two seconds. */
  reconnect(address: string): void {
    this.#isolated.delete(address);
  }

  #isCut({ from, to }: Route): boolean {
    return from !== to && (this.#isolated.has(from) || this.#isolated.has(to));
  }

  #watch(route: Route, stream: EventEmitter, lastEvent: string, cut: () => void): void {
    if (this.#isCut(route)) return cut();
    const connection = { ...route, cut };
    this.#connections.add(connection);
    stream.once(lastEvent, () => this.#connections.delete(connection));
  }

  #watchSocket(route: Route, socket: Duplex): void {
    this.#watch(route, socket, 'close', () => socket.destroy(new Error('a node is isolated')));
  }

  #cuttable(route: Route, channel: GrpcChannel): GrpcChannel {
    return {
      openStream: (path, encode, decode) => {
        const stream = channel.openStream(path, encode, decode);
        this.#watch(route, stream, 'status', () => stream.cancel());
        return stream;
      },
      call: async (method, request, metadata, timeoutMs) => {
        const failure = (details: string) =>
          Object.assign(new Error(details), { code: unavailable, details, metadata });
        // These are gRPC's words for a request that was not sent.
        if (this.#isCut(route)) throw failure('No connection established: a node is isolated');
        const response = await channel.call(method, request, metadata, timeoutMs);
        if (this.#isCut(route)) throw failure('a node was isolated before the answer');
        return response;
      },
      close: () => channel.close(),
    };
  }
}
