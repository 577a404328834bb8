import { hook } from '@kiwi/kernel';
import { fenceGap } from '@kiwi/state-machine';
import type { Fence, Incarnation, StateView } from '@kiwi/state-machine';
import type { WriteLane } from '../lanes/write-lane.ts';
import type { AnsweredClients } from '../operations/answered-clients.ts';
import type { WriteBatch } from '../operations/batch.ts';
import type { CoordinatorClient } from '../operations/client.ts';
import { isUnheard } from '../operations/unheard-operation.ts';

/** Beyond this number of fenced proxies, all present ones count as fenced. */
const fencedMax = 100_000;

/** Nobody reads it, because the stream of a fenced proxy has ended. */
const givenUp = 'CLUSTERDOWN The command was given up; it was not executed';

export interface FencesHost {
  readonly serialsFrom?: number | undefined;
  /** The current run of this node. */
  readonly run: Incarnation;
  readonly stateMachine: StateView;
  readonly writes: WriteLane;
  readonly answered: AnsweredClients;
}

/**
 * What a fence in the log means for the node that it names. A client of another process has given
 * up writes that it had forwarded to its proxy here, and they must never take effect. The log skips
 * all batches in flight. They are sent again, without the writes of that proxy and without those
 * that have timed out.
 */
export class Fences {
  /** Proxies have been fenced inside `apply`. They must read no more commands. */
  readonly onFenced = hook();
  readonly #host: FencesHost;
  readonly #proxies = new WeakMap<CoordinatorClient, number>();
  readonly #fenced = new Set<number>();
  /** The proxies up to this number are fenced, too. */
  #fencedThrough = 0;
  #lastProxy: number;

  constructor(host: FencesHost) {
    this.#host = host;
    this.#lastProxy = host.serialsFrom ?? 0;
    host.stateMachine.onFence((fence) => this.#applied(fence));
  }

  /** What another member must log to fence this proxy. Call it before the proxy writes. */
  fenceOf(client: CoordinatorClient): Fence {
    const proxy = this.#proxies.getOrInsertComputed(client, () => ++this.#lastProxy);
    return { ...this.#host.run, proxy };
  }

  covers(client: CoordinatorClient): boolean {
    const proxy = this.#proxies.get(client);
    return proxy !== undefined && (proxy <= this.#fencedThrough || this.#fenced.has(proxy));
  }

  /**
   * Call it after a snapshot has replaced the state. Returns the batches that the snapshot
   * contains. If it contains fences too, it does not say of which proxies, so all are fenced.
   */
  stateReplaced(): WriteBatch[] {
    const { writes } = this.#host;
    const last = this.#lastApplied;
    if (last <= writes.lastSequence) return writes.skipTo(last);
    const before = writes.lastSequence - writes.sent.length;
    const skipped = writes.skipTo(before + ((last - before) % fenceGap));
    this.#fenceAll();
    this.#sendAnew();
    return skipped;
  }

  get #lastApplied(): number {
    const { run, stateMachine } = this.#host;
    return stateMachine.origins.lastSequence(run.node, run.incarnation);
  }

  #applied({ node, incarnation, proxy }: Fence): void {
    const { run } = this.#host;
    if (node !== run.node || incarnation !== run.incarnation) return;
    if (this.#fenced.add(proxy).size > fencedMax) this.#fenceAll();
    this.#sendAnew();
  }

  #fenceAll(): void {
    this.#fencedThrough = this.#lastProxy;
    this.#fenced.clear();
  }

  #sendAnew(): void {
    this.#host.writes.continueAfter(this.#lastApplied, (batch) => this.#removeFenced(batch));
    this.onFenced.emit();
  }

  #removeFenced(batch: WriteBatch): void {
    for (const [position, operation] of batch.operations.entries()) {
      if (isUnheard(operation)) batch.withdraw(position);
      else if (operation.kind === 'write' && this.covers(operation.client)) {
        batch.withdraw(position);
        this.#host.answered.fail(operation, givenUp, true);
      }
    }
  }
}
