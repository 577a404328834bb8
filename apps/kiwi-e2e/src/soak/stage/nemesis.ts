import type { SeededRandom } from '@kiwi/kernel/testing';
import { sleep } from '@kiwi/test-cluster';
import type { KiwiCluster, KiwiProcess, ProcessLimits } from '@kiwi/test-cluster';
import { Links } from '../../partition/links.ts';

/** Short, because there is no leader without a majority. */
const electionTimeoutMs = 1_000;

/** A fault began at `began`, had taken effect at `dead`, and clients worked again at `ended`. */
export interface Outage {
  readonly kind: 'kill' | 'stop' | 'pause' | 'partition';
  readonly nodes: readonly KiwiProcess[];
  readonly began: number;
  dead: number;
  ended: number;
}

interface NemesisOptions {
  readonly dice: SeededRandom;
  readonly readyMs: number;
  readonly signal: AbortSignal;
  /** Hears of a node that ends without a signal. */
  readonly onDeath: (error: Error) => void;
}

/** Starts the processes of a cluster, causes faults in them, and repairs them. */
export class Nemesis {
  readonly cluster: KiwiCluster;
  readonly dice: SeededRandom;
  readonly links = new Links();
  /** The cluster's nodes and those that join later, in the order of their ids. */
  readonly machines: KiwiProcess[];
  /** No fault hits these machines. */
  readonly spared: KiwiProcess[] = [];
  /** What has happened in this round, in words. */
  readonly deeds: string[] = [];
  readonly outages: Outage[] = [];
  /** They hear of an outage in the same turn of the event loop in which it begins. */
  readonly listeners: ((outage: Outage) => void)[] = [];
  starts = 0;
  /** A workload or an operation may replace how nodes start, and when they count as ready. */
  launchOf: (node: KiwiProcess) => [string[]?, ProcessLimits?] = () => [];
  ready = (node: KiwiProcess): Promise<unknown> => node.ready(this.#options.readyMs);
  readonly #options: NemesisOptions;
  readonly #down: Set<KiwiProcess>;
  readonly #gone = new Set<KiwiProcess>();

  constructor(cluster: KiwiCluster, options: NemesisOptions) {
    this.cluster = cluster;
    this.dice = options.dice;
    this.machines = [...cluster.nodes];
    this.#options = options;
    this.#down = new Set(cluster.nodes);
  }

  idOf(node: KiwiProcess): number {
    return this.machines.indexOf(node) + 1;
  }

  /** The leader with this probability, otherwise any node. */
  async leaderOrAny(chanceOfLeader: number): Promise<KiwiProcess> {
    const wantsLeader = this.dice.chance(chanceOfLeader);
    const other = this.dice.pick(this.cluster.nodes);
    if (!wantsLeader || this.cluster.nodes.length === 1) return other;
    return this.cluster.leader(electionTimeoutMs).catch(() => other);
  }

  async kill(...nodes: readonly KiwiProcess[]): Promise<void> {
    await this.#end('kill', nodes);
  }

  /** Kills a node that never starts again. */
  async killForGood(node: KiwiProcess): Promise<void> {
    this.#gone.add(node);
    await this.kill(node);
  }

  /** Sends SIGTERM. A node that is still starting may die of it, and others must exit with 0. */
  async stop(nodes: readonly KiwiProcess[], { mayBeStarting = false } = {}): Promise<void> {
    for (const [i, code] of (await this.#end('stop', nodes)).entries()) {
      if (code === 0 || (code === null && mayBeStarting)) continue;
      throw new Error(`a stopped node ended with status ${code}:\n${nodes[i]?.output ?? ''}`);
    }
  }

  /** Sends SIGTERM without waiting. */
  beginStop(node: KiwiProcess): void {
    void this.#end('stop', [node]);
  }

  pause(node: KiwiProcess): void {
    this.#begin('pause', [node]);
    node.signal('SIGSTOP');
  }

  isolate(node: KiwiProcess): void {
    this.#begin('partition', [node]);
    this.links.isolate(this.idOf(node));
  }

  launch(...nodes: readonly KiwiProcess[]): void {
    for (const node of nodes) {
      this.#options.signal.throwIfAborted();
      this.deeds.push(`start ${this.idOf(node)}`);
      this.starts++;
      this.#down.delete(node);
      node.launch(...this.launchOf(node));
      void node.exited().then(() => {
        if (this.#down.has(node)) return;
        const reason = /FATAL ERROR: .*/.exec(node.output)?.[0] ?? node.output.slice(-5000);
        this.#options.onDeath(new Error(`node ${this.idOf(node)} died by itself:\n${reason}`));
      });
    }
  }

  /** Waits for a random time. */
  async while(lowMs: number, highMs: number): Promise<void> {
    await sleep(this.dice.integer(lowMs, highMs));
  }

  /** Starts the nodes that are down, and waits until all serve. */
  async heal(): Promise<void> {
    this.launch(...[...this.#down].filter((node) => !this.#gone.has(node)));
    await Promise.all(this.machines.filter(({ running }) => running).map(this.ready));
  }

  async #end(kind: 'kill' | 'stop', nodes: readonly KiwiProcess[]) {
    if (nodes.length === 0) return [];
    const outage = this.#begin(kind, nodes);
    for (const node of nodes) this.#down.add(node);
    const codes = await Promise.all(nodes.map((node) => node[kind]()));
    outage.dead = Date.now();
    return codes;
  }

  #begin(kind: Outage['kind'], nodes: readonly KiwiProcess[]): Outage {
    const outage = { kind, nodes, began: Date.now(), dead: Date.now(), ended: Infinity };
    this.deeds.push(`${kind} ${nodes.map((node) => this.idOf(node)).join('+')}`);
    this.outages.push(outage);
    for (const listener of this.listeners) listener(outage);
    return outage;
  }
}
