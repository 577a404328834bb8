import type { Call } from '../../clients/call.ts';
import type { Connection } from '../../clients/connection.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import type { Stage } from '../../run/stage.ts';

/** A node learns within this time that its client has hung up. */
const hangUpMs = 50;

interface Death {
  readonly process: SimulatedProcess;
  readonly atMs: number;
  /** The clients whose commands had found nothing and were waiting, by their addresses. */
  readonly waiting: ReadonlySet<string>;
}

/**
 * Knows when the reply of a pop may get lost with its element: a node dies between the take and the
 * reply, or the client itself hangs up at that moment. Pauses, partitions and snapshots are no
 * reason.
 */
export class LostReplies {
  readonly #stage: Stage;
  readonly #shard: number;
  readonly #deaths: Death[] = [];
  readonly #watched = new WeakSet<SimulatedProcess>();

  /** @param shard the shard of the queue */
  constructor(stage: Stage, shard: number) {
    this.#stage = stage;
    this.#shard = shard;
    for (const process of stage.cluster.processes) this.#watch(process);
    stage.cluster.onLog(({ event, process }) => {
      this.#watch(process);
      // A node may start again within its process.
      if (event === 'node_stopped') this.#died(process);
    });
  }

  /** A pop may have lost an element whose push was sent before this time. */
  lossUntilMs({ sentMs, endedMs, outcome }: Call, { address, localAddress }: Connection): number {
    if (outcome.kind !== 'unknown') return -Infinity;
    const hasHungUp = /^(no reply within|the client hung up)/.test(outcome.reason);
    let untilMs = hasHungUp ? endedMs + hangUpMs : -Infinity;
    // The member that runs a forwarded pop puts back by itself while the forwarder reaches it.
    const isLeftToMember = this.#stage.plan.shards > 1 && !/of shard \d+/.test(outcome.reason);
    for (const { process, atMs, waiting } of this.#deaths) {
      const isMember = isLeftToMember && process.shard === this.#shard;
      if (atMs < sentMs || (process.address !== address && !isMember)) continue;
      // A pop that is still on its way to the log is its own take.
      untilMs = Math.max(untilMs, waiting.has(localAddress) ? atMs : Infinity);
    }
    return untilMs;
  }

  #watch(process: SimulatedProcess): void {
    if (process.shard === null || this.#watched.has(process)) return;
    this.#watched.add(process);
    process.loop.onEnd(() => this.#died(process));
  }

  #died(process: SimulatedProcess): void {
    const sessions = [...(process.server?.parts.redis.context.sessions ?? [])];
    const waiting = sessions.filter((one) => one.isBlocked && one.hasWaitBegun);
    const atMs = this.#stage.scheduler.now;
    this.#deaths.push({ process, atMs, waiting: new Set(waiting.map((one) => one.address)) });
  }
}
