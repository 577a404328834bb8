import type { Condition } from '@kiwi/admin-api';
import { allShards } from '@kiwi/sharding';
import type { ShardPeers } from './shard-peers.ts';

/** A process needs up to a second for its answer, and probes usually wait for three. */
const answerTimeoutMs = 2_000;

/**
 * Whether the other processes of a machine are ready, for that of shard 0. An orchestrator probes
 * one port. If that port spoke only for its own shard, a rolling update would stop the next machine
 * while another shard still loads its data here, and that shard would lose its majority.
 */
export class MachineReadiness {
  readonly #peers: ShardPeers;
  #asking: Promise<Condition | null> | null = null;

  constructor(peers: ShardPeers) {
    this.#peers = peers;
  }

  /**
   * Says which process is not ready, or returns null. Probes need no password, so those that
   * overlap share their calls.
   */
  obstacle(): Promise<Condition | null> {
    return (this.#asking ??= this.#askAll().finally(() => (this.#asking = null)));
  }

  async #askAll(): Promise<Condition | null> {
    const others = allShards(this.#peers.processCountOf(this.#peers.own.id)).slice(1);
    const reasons = await Promise.all(others.map((shard) => this.#ask(shard)));
    const reason = reasons.find((one) => one !== null);
    return reason === undefined ? null : { ok: false, reason };
  }

  async #ask(shard: number): Promise<string | null> {
    const peers = this.#peers;
    const address = peers.addressOf(peers.own.id, shard);
    const name = `the process of shard ${shard} on this machine`;
    return peers.call(address, 'checkReadiness', null, answerTimeoutMs).then(
      (reason) => (reason === null ? null : `${name} is not ready: ${reason}`),
      () => `${name} does not answer`,
    );
  }
}
