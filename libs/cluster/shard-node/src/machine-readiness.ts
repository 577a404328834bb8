import type { Condition } from '@kiwi/admin-api';
import { empty, orNull, rpc, text } from '@kiwi/rpc';
import type { ShardPeers } from './shard-peers.ts';

/** A process needs up to a second for its answer, and probes usually wait for three. */
const answerTimeoutMs = 2_000;

/** The response says why the receiver is not ready, or is null. */
const checkReadiness = rpc('checkReadiness', empty, orNull(text));

/**
 * Whether the other processes of a machine are ready, for that of shard 0. An orchestrator probes
 * one port. If that port spoke only for its own shard, a rolling update would stop the next machine
 * while another shard still loads its data here, and that shard would lose its majority.
 */
export class MachineReadiness {
  readonly #peers: ShardPeers;
  #asking: Promise<Condition | null> | null = null;

  constructor(peers: ShardPeers, ownReadiness: () => Promise<Condition>) {
    this.#peers = peers;
    peers.serve(checkReadiness, async () => {
      const { ok, reason } = await ownReadiness();
      return ok ? null : (reason ?? '');
    });
  }

  /**
   * Says which process is not ready, or returns null. Probes need no password, so those that
   * overlap share their calls.
   */
  obstacle(): Promise<Condition | null> {
    return (this.#asking ??= this.#askAll().finally(() => (this.#asking = null)));
  }

  async #askAll(): Promise<Condition | null> {
    const { self, others } = this.#peers;
    const local = others.filter(({ machine }) => self.shard === 0 && machine === self.machine);
    const { answers, missing } = await this.#peers.gather(
      checkReadiness,
      null,
      local,
      answerTimeoutMs,
    );
    const unready = answers.find(({ response }) => response !== null);
    const { process } = unready ?? missing[0] ?? {};
    if (process === undefined) return null;
    const state = unready ? `is not ready: ${unready.response}` : 'does not answer';
    return { ok: false, reason: `the process of shard ${process.shard} on this machine ${state}` };
  }
}
