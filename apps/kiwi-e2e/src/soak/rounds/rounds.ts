import { messageOf } from '@kiwi/kernel';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { allFaults } from '../faults/all-faults.ts';
import { chosen } from '../stage/plan.ts';
import { expectNone, within } from '../stage/stage.ts';
import type { Stage } from '../stage/stage.ts';
import type { Clients, Workload } from '../stage/workload.ts';

/** The time for a fault itself, beside the time that nodes have to start again. */
const faultMs = 90_000;

/** The steps from which operations are made. In a round, one fault hits the working clients. */
export class Rounds {
  /** How often each requested fault has happened while the operation was in progress. */
  readonly #hits: Map<string, number>;
  readonly #turns = new Map<string, number>();
  readonly #stage: Stage;
  readonly #all: readonly { name: string; workload: Workload; clients: Clients }[];
  readonly #started = new Set<Clients>();
  readonly #victimOffset: number;
  #number = 0;

  constructor(stage: Stage, workloads: readonly (readonly [string, Workload])[]) {
    this.#stage = stage;
    // A restart can outlast the operation, so the faults without one come first.
    const restarts = (name: string) => Number(name !== 'pause' && name !== 'partition');
    const faults = stage.dice.shuffled(stage.plan.faults).sort((a, b) => restarts(a) - restarts(b));
    this.#hits = new Map(faults.map((name) => [name, 0]));
    this.#victimOffset = stage.dice.below(1000);
    this.#all = workloads.flatMap(([name, workload]) =>
      workload.create(stage).map((clients) => ({ name, workload, clients })),
    );
  }

  /** The number of rounds so far. */
  get count(): number {
    return this.#number;
  }

  get isBusy(): boolean {
    return this.#all.some(({ clients }) => clients.isBusy === true);
  }

  /** Starts the workloads that need no pinned database ahead of the others. */
  startUnpinned(): Promise<void> {
    return this.#start(({ isPinned }) => isPinned !== true);
  }

  /** Starts all workloads, and runs the rounds that come before the operation. */
  async begin(): Promise<void> {
    const { plan, nemesis, cluster } = this.#stage;
    await this.#start(() => true);
    for (let i = 0; i < plan.rollingRestarts; i++) {
      for (const node of cluster.nodes) await this.round(() => nemesis.stop([node]));
    }
    for (let i = 0; i < plan.roundsBefore; i++) await this.fault({ counts: async () => false });
  }

  /**
   * A round with the requested fault that has happened least often. Just before it strikes,
   * `counts` says whether the operation is still in progress.
   */
  async fault({ counts = async (): Promise<boolean> => true, isLast = false } = {}): Promise<void> {
    const turnOf = (name: string) => this.#turns.get(name) ?? 0;
    const [next] = [...this.#hits].sort((a, b) => a[1] - b[1] || turnOf(a[0]) - turnOf(b[0]));
    if (next === undefined) return this.round(() => Promise.resolve());
    const [name, hits] = next;
    const { outages } = this.#stage.nemesis;
    const before = outages.length;
    const victims = name === 'crash' ? [] : await this.#victims(name, turnOf(name));
    const whileDown = () =>
      Promise.all([...this.#started].map(async (one) => one.whileDown?.(victims, isLast)));
    this.#turns.set(name, turnOf(name) + 1);
    await this.round(async () => {
      const isInTime = await counts();
      await chosen('faults', allFaults, name).strike(this.#stage, victims, whileDown);
      if (isInTime && outages.length > before) this.#hits.set(name, hits + 1);
    });
  }

  /** Strikes, and waits until all nodes and clients work again. */
  async round(strike: () => Promise<void>): Promise<void> {
    const { nemesis, plan, print, signal } = this.#stage;
    signal.throwIfAborted();
    const startMs = Date.now();
    for (const clients of this.#started) await clients.beforeFault?.();
    const healed = strike().then(() => nemesis.heal());
    await within(faultMs + 1000 * plan.readySeconds, 'the nodes are back', healed);
    await this.all('working');
    for (const outage of nemesis.outages) outage.ended = Math.min(outage.ended, Date.now());
    const seconds = ((Date.now() - startMs) / 1000).toFixed(1);
    print(
      `round ${++this.#number}: ${nemesis.deeds.splice(0).join(', ') || 'no fault'} (${seconds} s)`,
    );
  }

  /** Calls all clients at once, and throws the failures of all. */
  async all(step: 'working' | 'verify' | 'finish' | 'check' | 'stop'): Promise<void> {
    const results = await Promise.allSettled([...this.#started].map(async (one) => one[step]?.()));
    expectNone(results.flatMap((one) => (one.status === 'rejected' ? messageOf(one.reason) : [])));
  }

  /** Adds to the stage's counts, and throws if the run has not tested what it was asked to. */
  tally(): void {
    const { counts, plan, nemesis } = this.#stage;
    const work = this.#all.map(({ name, clients }) => [name, clients.operations] as const);
    const steps = Object.entries({ rounds: this.#number, starts: nemesis.starts });
    for (const [name, n] of [...steps, ...this.#hits, ...work])
      counts[name] = (counts[name] ?? 0) + n;
    const when = plan.during === 'none' ? '' : ` during the ${plan.during}`;
    expectNone([
      ...[...this.#hits].flatMap(([name, n]) => (n > 0 ? [] : `no ${name} has happened${when}`)),
      ...work.flatMap(([name, n]) => (n > 0 ? [] : `the workload ${name} has done no work`)),
    ]);
  }

  async #start(isDue: (workload: Workload) => boolean): Promise<void> {
    this.#stage.nemesis.deeds.length = 0;
    for (const { workload, clients } of this.#all) {
      if (this.#started.has(clients) || !isDue(workload)) continue;
      this.#stage.signal.throwIfAborted();
      this.#started.add(clients);
      await clients.start();
    }
    await this.all('working');
  }

  /** Each kind of fault hits the leader and a follower in turn. */
  async #victims(fault: string, turn: number): Promise<readonly KiwiProcess[]> {
    const { cluster, nemesis, plan } = this.#stage;
    const oneBeside = (excluded: readonly KiwiProcess[], step: number) => {
      const others = nemesis.machines.filter((node) => !excluded.includes(node));
      return [others[(this.#victimOffset + step) % others.length] as KiwiProcess];
    };
    if (plan.nodes === 1) return cluster.nodes;
    if (nemesis.spared.length > 0) return oneBeside(nemesis.spared, turn);
    // With shards, this is the leader of shard 0, which has the queues and conducts a resharding.
    const leader = await cluster.leader(1000 * plan.readySeconds);
    const aiming = [...this.#started].find((one) => fault === 'kill' && one.aim !== undefined);
    return (
      aiming?.aim?.(turn, leader) ?? (turn % 2 === 0 ? [leader] : oneBeside([leader], turn >> 1))
    );
  }
}
