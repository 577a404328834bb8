import type { Condition } from '@kiwi/admin-api';
import { withTimeout } from '@kiwi/kernel';
import type { Timers } from '@kiwi/kernel';
import { empty, orNull, rpc, text } from '@kiwi/rpc';
import type { ProcessName } from '@kiwi/rpc';
import type { ShardPeers } from './shard-peers.ts';

/** A process needs up to a second for its answer, and probes usually wait for three. */
const answerTimeoutMs = 2_000;
/** A process that has not answered by then may be busy. */
const silenceMs = 200;

/** The response says why the receiver is not ready, or is null. */
const checkReadiness = rpc('checkReadiness', empty, orNull(text));

/** Probes the main port of a shard on this machine, which answers even during a slow command. */
type ProbePort = (shard: number, timeoutMs: number) => Promise<boolean>;

/**
 * Whether the other processes of a machine are ready, for that of shard 0. An orchestrator probes
 * one port. If that port spoke only for its own shard, a rolling update would stop the next machine
 * while another shard still loads its data here, and that shard would lose its majority.
 */
export class MachineReadiness {
  readonly #peers: ShardPeers;
  readonly #clock: Timers;
  readonly #probePort: ProbePort;
  #asking: Promise<Condition | null> | null = null;

  constructor(
    peers: ShardPeers,
    ownReadiness: () => Promise<Condition>,
    clock: Timers,
    probePort: ProbePort,
  ) {
    this.#peers = peers;
    this.#clock = clock;
    this.#probePort = probePort;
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
    const obstacles = await Promise.all(local.map((process) => this.#ask(process)));
    return obstacles.find((obstacle) => obstacle !== null) ?? null;
  }

  async #ask(process: ProcessName): Promise<Condition | null> {
    const called = this.#call(process);
    return withTimeout(this.#clock, silenceMs, called).catch(() => {
      const probed = this.#probePort(process.shard, answerTimeoutMs - silenceMs);
      return Promise.race([called, probed.then((isReady) => (isReady ? null : called))]);
    });
  }

  async #call(process: ProcessName): Promise<Condition | null> {
    const { answers } = await this.#peers.gather(checkReadiness, null, [process], answerTimeoutMs);
    const [answer] = answers;
    if (answer?.response === null) return null;
    const state = answer ? `is not ready: ${answer.response}` : 'does not answer';
    return { ok: false, reason: `the process of shard ${process.shard} on this machine ${state}` };
  }
}
