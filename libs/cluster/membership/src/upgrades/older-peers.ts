import type { Configuration } from '@kiwi/cluster-config';
import { readOlderPeers, writeOlderPeers } from '@kiwi/data-directory';
import type { Disk, OlderPeersState } from '@kiwi/data-directory';
import { onSharedTimer } from '@kiwi/kernel';
import type { Cancel, Clock, Logger } from '@kiwi/kernel';
import type { NodeId } from '@kiwi/raft-core';
import type { GrpcTransport } from '@kiwi/raft-transport';
import { previousRelease } from '@kiwi/rpc';
import type { Announcements } from '../peers/announcements.ts';

const lookMs = 200;
/** With shards, each look asks all processes. */
const askEveryMs = 2_000;

interface UpgradedNode {
  readonly configuration: Pick<Configuration, 'machineDirectory' | 'tls'>;
  readonly world: { readonly disk: Disk; readonly clock: Clock };
  readonly logger: Logger;
  readonly shard: { readonly index: number } | null;
}

interface OlderPeersParts {
  readonly transport: Pick<GrpcTransport, 'status' | 'onPeerState'>;
  readonly announcements: Pick<Announcements, 'of'>;
  readonly hasSecret: boolean;
  /** Whether this node's own log has made the switch. */
  readonly isFinalized: () => boolean;
  /** Whether all shards have, and all machines run this release. */
  readonly isComplete: () => Promise<boolean>;
}

interface PlainSocket {
  destroy(): unknown;
  once(event: 'close', listener: () => void): unknown;
}

/**
 * Lets the members that still run Kiwi 1.4 do without the secret and without TLS, so that one
 * rolling restart adds both. Only the own directory can allow that, never a peer's claim, and the
 * switch ends it for good. A cluster that had a secret before keeps demanding it.
 */
export class OlderPeers {
  readonly #node: UpgradedNode;
  /** What these have announced may stem from a run without the secret. */
  readonly #unproven = new Set<NodeId>();
  readonly #plainSockets = new Set<PlainSocket>();
  #state: OlderPeersState;
  #cancelLooks: Cancel | null = null;
  #saved: Promise<void> = Promise.resolve();

  private constructor(node: UpgradedNode, state: OlderPeersState) {
    this.#node = node;
    this.#state = state;
  }

  static async open({ configuration, world, logger, shard }: UpgradedNode): Promise<OlderPeers> {
    const state = await readOlderPeers(configuration.machineDirectory, world.disk);
    return new OlderPeers({ configuration, world, logger, shard }, state);
  }

  /** Shards have always needed the secret. */
  get mayLackSecret(): boolean {
    return this.#node.shard === null && mayLackSecret(this.#state);
  }

  get hadSecret(): boolean {
    return this.#state === 'with-secret';
  }

  /**
   * Whether a peer may do without the secret. One that dials could be anybody, so a member must
   * first have answered without it at its own address.
   */
  excuses(dialer: NodeId | undefined): boolean {
    return this.mayLackSecret && (dialer === undefined || this.#state === 'without-secret');
  }

  /** A peer has dialed without the secret. If it gets in, its announcements prove nothing. */
  dialedWithoutProof(dialer: NodeId): void {
    if (this.excuses(dialer)) this.#unproven.add(dialer);
  }

  /** Whether a member's connection may do without TLS. If so, the switch closes it. */
  admitsPlain(socket: PlainSocket): boolean {
    if (!this.#mayBePlain) return false;
    this.#plainSockets.add(socket);
    socket.once('close', () => this.#plainSockets.delete(socket));
    return true;
  }

  /** Call it before the transport starts, and again for a member that replaces another. */
  follow(parts: OlderPeersParts): void {
    const { world, shard } = this.#node;
    this.#cancelLooks?.();
    if (this.#state === 'none') return;
    parts.transport.onPeerState(() => this.#learn(parts));
    const ask = async () => {
      if (await parts.isComplete()) this.#become('none');
    };
    // The links between shards also come from machines that are no members of this one.
    this.#cancelLooks =
      shard !== null && this.#mayBePlain
        ? onSharedTimer(world.clock, askEveryMs, () => void ask())
        : onSharedTimer(world.clock, lookMs, () =>
            parts.isFinalized() ? this.#become('none') : this.#learn(parts),
          );
  }

  /** Where 1.4 demanded a certificate on the main port, its members have used TLS already. */
  get #mayBePlain(): boolean {
    const { members, plainGrpc, clients, clientCertificates, port } = this.#node.configuration.tls;
    const hadPlainPort =
      clientCertificates !== 'required' || (port !== 0 && clients !== 'required');
    return this.#state !== 'none' && members && !plainGrpc && hadPlainPort;
  }

  #learn({ transport, announcements, hasSecret }: OlderPeersParts): void {
    // Without a secret of its own, a node cannot tell who has one.
    if (!hasSecret || !this.mayLackSecret) return;
    for (const { id, state, isUnproven } of transport.status.peers) {
      if (isUnproven === true) this.#unproven.add(id);
      const { release, hadSecret } = (state === 'connected' && announcements.of(id)) || {};
      const isProvenOlder = release === previousRelease && !this.#unproven.has(id);
      if (isProvenOlder || hadSecret === true) return this.#become('with-secret');
    }
    if (this.#unproven.size > 0) this.#become('without-secret');
  }

  #become(state: OlderPeersState): void {
    const { configuration, world, logger, shard } = this.#node;
    if (state === this.#state) return;
    this.#state = state;
    if (state === 'none') {
      this.#cancelLooks?.();
      for (const socket of this.#plainSockets) socket.destroy();
    }
    // All processes of a machine share the file.
    if (shard !== null && shard.index !== 0) return;
    this.#saved = this.#saved
      .then(() => writeOlderPeers(configuration.machineDirectory, state, world.disk))
      .catch((error: unknown) => logger.warn('older_peers_not_saved', { error }));
  }
}

export function mayLackSecret(state: OlderPeersState): boolean {
  return state === 'unknown' || state === 'without-secret';
}
