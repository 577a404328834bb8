import type { Call } from '../../clients/call.ts';
import type { Connection } from '../../clients/connection.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import type { Stage } from '../../stage/stage.ts';

interface Death {
  readonly process: SimulatedProcess;
  readonly atMs: number;
  /** The clients whose commands had found nothing and were waiting, by their addresses. */
  readonly waiting: ReadonlySet<string>;
}

/**
 * Knows when the reply of a pop may get lost with its element: a node dies between the take and the
 * reply, or the client's own connection has broken before its node knows. Pauses, partitions and
 * snapshots are no reason.
 */
export class LostReplies {
  readonly #stage: Stage;
  readonly #key: string;
  readonly #deaths: Death[] = [];
  readonly #watched = new WeakSet<SimulatedProcess>();

  /** @param key that of the queue */
  constructor(stage: Stage, key: string) {
    this.#stage = stage;
    this.#key = key;
    for (const process of stage.cluster.processes) this.#watch(process);
    stage.cluster.onLog(({ event, process }) => {
      this.#watch(process);
      // A node may start again within its process.
      if (event === 'node_stopped') this.#died(process);
    });
  }

  /**
   * Call it when a pop has ended. The result tells at the end of the run before which time the push
   * of an element was sent that the pop may have lost.
   */
  lossUntilMs(call: Call, connection: Connection): () => number {
    const { outcome, sentMs } = call;
    if (outcome.kind !== 'unknown') return () => -Infinity;
    const { address, localAddress } = connection;
    const isIntact = connection.isOpen || connection.hasDroppedWait;
    const brokenUntilMs = isIntact ? () => -Infinity : this.#whenNodeKnows(connection);
    // The member that runs a forwarded pop puts back by itself while the forwarder reaches it.
    const { hasShards, slots } = this.#stage.cluster;
    const isLeftToMember = hasShards && !/of shard \d+/.test(outcome.reason);
    return () => {
      const deaths = this.#deaths.filter(({ atMs }) => atMs >= sentMs);
      const own = deaths.find(({ process }) => process.address === address);
      // A pop that is still on its way to the log is its own take.
      if (own !== undefined) return own.waiting.has(localAddress) ? own.atMs : Infinity;
      const shards = slots.ownersOf([this.#key], sentMs, call.endedMs);
      const isMemberDead =
        isLeftToMember && deaths.some(({ process }) => shards.has(process.shard ?? 0));
      return isMemberDead ? Infinity : brokenUntilMs();
    };
  }

  /** The time at which the node has closed its end too. Until then it is infinite. */
  #whenNodeKnows(connection: Connection): () => number {
    const { scheduler } = this.#stage;
    let knownMs = Infinity;
    const look = (afterMs: number): void => {
      if (connection.isOpenAtNode) scheduler.after(afterMs, () => look(2 * afterMs));
      else knownMs = scheduler.now;
    };
    look(1);
    return () => knownMs;
  }

  #watch(process: SimulatedProcess): void {
    if (process.shard === null || this.#watched.has(process)) return;
    this.#watched.add(process);
    process.loop.onEnd(() => this.#died(process));
  }

  #died(process: SimulatedProcess): void {
    const sessions = [...(process.server?.components.redis.context.sessions ?? [])];
    const waiting = sessions.filter((one) => one.blocked?.hasBegun === true);
    const atMs = this.#stage.scheduler.now;
    this.#deaths.push({ process, atMs, waiting: new Set(waiting.map((one) => one.address)) });
  }
}
