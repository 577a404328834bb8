import type { SeededRandom } from '@kiwi/kernel/testing';
import { sleep } from '@kiwi/test-cluster';
import type { KiwiCluster, KiwiProcess } from '@kiwi/test-cluster';

/** A restart replays everything since the last checkpoint. */
const readyTimeoutMs = 60_000;
/** Short, because there is no leader without a majority. */
const electionTimeoutMs = 1_000;

/** Causes faults in the processes of a cluster, keeps track of them, and repairs them. */
export class Nemesis {
  readonly cluster: KiwiCluster;
  readonly dice: SeededRandom;
  /** The faults so far, in words. */
  readonly deeds: string[] = [];
  readonly #down = new Set<KiwiProcess>();
  readonly #paused = new Set<KiwiProcess>();

  constructor(cluster: KiwiCluster, dice: SeededRandom) {
    this.cluster = cluster;
    this.dice = dice;
  }

  anyNode(): KiwiProcess {
    return this.dice.pick(this.cluster.nodes);
  }

  /** The leader with this probability, otherwise any node. */
  async leaderOrAny(chanceOfLeader: number): Promise<KiwiProcess> {
    const wantsLeader = this.dice.chance(chanceOfLeader);
    const other = this.anyNode();
    if (!wantsLeader || this.cluster.nodes.length === 1) return other;
    return this.cluster.leader(electionTimeoutMs).catch(() => other);
  }

  async kill(...nodes: readonly KiwiProcess[]): Promise<void> {
    this.#note('kill -9', nodes);
    for (const node of nodes) this.#down.add(node);
    await Promise.all(nodes.map((node) => node.kill()));
    for (const node of nodes) this.#paused.delete(node);
  }

  /** Sends SIGTERM. The node must exit without an error. */
  async terminate(...nodes: readonly KiwiProcess[]): Promise<void> {
    this.#note('SIGTERM', nodes);
    for (const node of nodes) this.#down.add(node);
    const codes = await Promise.all(nodes.map((node) => node.stop()));
    codes.forEach((code, i) => {
      // null: the signal arrived before the process had begun to listen for it.
      if (code === 0 || code === null) return;
      throw new Error(`a stopped node ended with status ${code}:\n${nodes[i]?.output ?? ''}`);
    });
  }

  pause(node: KiwiProcess): void {
    this.#note('SIGSTOP', [node]);
    this.#paused.add(node);
    node.signal('SIGSTOP');
  }

  resume(node: KiwiProcess): void {
    if (this.#paused.delete(node)) node.signal('SIGCONT');
  }

  launch(...nodes: readonly KiwiProcess[]): void {
    this.#note('start', nodes);
    for (const node of nodes) {
      this.#down.delete(node);
      node.launch();
    }
  }

  /** Waits for a random time. */
  async while(lowMs: number, highMs: number): Promise<void> {
    await sleep(this.dice.integer(lowMs, highMs));
  }

  /**
   * Restarts everything and waits until all nodes serve. Throws when a node died without being
   * killed, or does not come back.
   */
  async heal(): Promise<void> {
    for (const node of this.#paused) this.resume(node);
    for (const node of this.cluster.nodes) {
      if (this.#down.has(node)) this.launch(node);
      else if (!node.running) throw diedByItself(node);
    }
    const ready = this.cluster.nodes.map((node) => node.ready(readyTimeoutMs));
    await Promise.race([Promise.all(ready), this.#anyDeath()]);
  }

  /** Rejects when a process ends, which must not happen once all are back. */
  async #anyDeath(): Promise<never> {
    const deaths = this.cluster.nodes.map(async (node) => {
      await node.exited();
      return node;
    });
    throw diedByItself(await Promise.race(deaths));
  }

  #note(deed: string, nodes: readonly KiwiProcess[]): void {
    const names = nodes.map((node) => this.cluster.nodes.indexOf(node) + 1);
    this.deeds.push(`${deed} ${names.join('+')}`);
  }
}

function diedByItself(node: KiwiProcess): Error {
  return new Error(`the node on port ${node.port} died by itself:\n${node.output.slice(-5000)}`);
}
