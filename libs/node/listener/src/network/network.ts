import type { Server } from 'node:net';
import type { Disk } from '@kiwi/data-directory';
import type { Clock, Randomness } from '@kiwi/kernel';
import type { NameResolver } from '@kiwi/kernel/names';
import type { GrpcNetwork } from '@kiwi/raft-transport';
import { dialWith } from '@kiwi/redis-client';
import type { Dial, Endpoint } from '@kiwi/redis-client';
import type { ClientSocket } from '@kiwi/redis-server';

/** The parts of the outside world that a node needs to talk to others. */
export interface NodeWorld {
  readonly clock: Clock;
  readonly random: Randomness;
  readonly disk: Disk;
  readonly network: Network;
}

/**
 * Every way in which a node listens or dials. The node calls it once for each port or connection,
 * and then uses the sockets and streams directly.
 */
export interface Network {
  /**
   * Passes each connection to `accept`. A connection stays open when its client ends its side.
   * It rejects with an error that has the `code` of the operating system, such as `EADDRINUSE`.
   */
  readonly listen: (
    place: ListenPlace,
    accept: (socket: ClientSocket) => void,
  ) => Promise<OpenPort>;
  /**
   * Dials another shard, or a Redis that the cluster follows. The socket emits `connect`
   * (`secureConnect` with TLS) or `error`.
   */
  readonly connect: (target: Endpoint) => ClientSocket;
  /** It carries Raft, the messages between members, and admin calls to other nodes. */
  readonly grpc: GrpcNetwork;
  /** `connect` and `grpc` find their hosts through it. */
  readonly names: NameResolver;
}

export type ListenPlace =
  /** With port 0, the system chooses one. */
  | { readonly host: string; readonly port: number; readonly ipv6Only: boolean }
  /** A Unix socket replaces that of an earlier incarnation, but no other file. */
  | { readonly path: string; readonly mode: number };

export interface OpenPort {
  /** A Unix socket has the port 0. */
  readonly port: number;
  /** Only a port of the operating system has it. */
  readonly server?: Server;
  /** Accepts no more connections. It resolves when all existing ones are closed. */
  close(): Promise<void>;
}

/** A listening socket of the operating system, and what gets its connections. */
export interface SystemListener {
  readonly server: Server;
  readonly accept: (socket: ClientSocket) => void;
}

/** Lets Kiwi's Redis client dial through this network. */
export function redisDial(network: Network): Dial {
  return dialWith(network.connect);
}
