import type { NodeIdentity } from '@kiwi/admin-api';
import { isSuccessor, markSuperseded } from '@kiwi/data-directory';
import type { Disk } from '@kiwi/data-directory';
import { onSharedTimer, proofOf, provenSecret } from '@kiwi/kernel';
import type { Cancel, Clock, Logger } from '@kiwi/kernel';
import { staysLearner } from '@kiwi/raft-core';
import type { RaftNode } from '@kiwi/raft-core';
import type { GrpcTransport } from '@kiwi/raft-transport';
import type { MemberLifecycle } from '../lifecycle/member-lifecycle.ts';

/** A look costs almost nothing, and should usually precede the first election after a start. */
const lookMs = 200;
const askEveryMs = 1_000;

interface WatchingNode {
  readonly configuration: { readonly machineDirectory: string };
  readonly world: { readonly disk: Disk; readonly clock: Clock };
  readonly logger: Logger;
  readonly lifecycle: Pick<MemberLifecycle, 'dispatch'>;
}

interface SuccessorWatchParts {
  readonly raft: Pick<RaftNode, 'membership'>;
  readonly transport: Pick<GrpcTransport, 'status' | 'clusterId'>;
  readonly secrets: { readonly current: { readonly accepted: readonly string[] } };
  readonly remote: { identify(address: string): Promise<NodeIdentity> };
}

/**
 * Stops a member whose site was given up. Such a site may return with a quorum, so in a cluster
 * with standbys, each member asks who runs at the addresses of the peers that refuse it.
 */
export class SuccessorWatch {
  readonly #node: WatchingNode;
  readonly #parts: SuccessorWatchParts;
  /** The addresses that are being asked, or were a moment ago. */
  readonly #asked = new Set<string>();
  #cancel: Cancel | null = null;

  constructor(node: WatchingNode, parts: SuccessorWatchParts) {
    this.#node = node;
    this.#parts = parts;
  }

  /** What makes an old member believe the cluster id of this node. */
  get proofs(): Uint8Array[] {
    const { secrets, transport } = this.#parts;
    return secrets.current.accepted.map((one) => proofOf(one, statementOf(transport.clusterId)));
  }

  start(): void {
    this.#cancel = onSharedTimer(this.#node.world.clock, lookMs, () => this.#look());
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = null;
  }

  #look(): void {
    const { raft, transport } = this.#parts;
    if (!raft.membership.members.some(staysLearner)) return;
    for (const { isRefused, address } of transport.status.peers)
      if (isRefused === true && !this.#asked.has(address)) void this.#ask(address);
  }

  async #ask(address: string): Promise<void> {
    const { remote, transport, secrets } = this.#parts;
    this.#asked.add(address);
    const identity = await remote.identify(address).catch(() => null);
    this.#node.world.clock.schedule(askEveryMs, () => this.#asked.delete(address));
    const { clusterId: successor = '', clusterIdProofs: proofs = [] } = identity ?? {};
    if (this.#cancel === null || !isSuccessor(successor, transport.clusterId)) return;
    const { accepted } = secrets.current;
    // Without a secret, any program on this host can pose as a member anyway.
    if (accepted.length > 0 && provenSecret(accepted, statementOf(successor), proofs) === null)
      return;
    this.stop();
    const { configuration, world, logger, lifecycle } = this.#node;
    logger.error('cluster_superseded', { successor, address });
    const error = await markSuperseded(configuration.machineDirectory, successor, world.disk);
    lifecycle.dispatch({ type: 'superseded', error });
  }
}

function statementOf(clusterId: string): string {
  return `kiwi cluster ${clusterId}`;
}
