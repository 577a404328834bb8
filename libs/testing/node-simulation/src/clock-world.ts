import { ManualClock, SeededRandom } from '@kiwi/kernel/testing';
import { MemoryNetwork } from '@kiwi/raft-core';
import type { PeerChannel } from '@kiwi/replica';
import { ClockNode } from './clock-node.ts';
import type { ClockNodeOptions, ClockNodeRun } from './clock-node.ts';
import { ReplicaCall } from './replica-client.ts';
import type { SimulatedProcess } from './simulated-process.ts';

const clients = 6;
/** A clock counts as right if its error is at most this. */
const skewMaxMs = 200;
/** The log's clock may be ahead of the leader's by this much, which makes keys expire late. */
const leadMaxMs = 1_000;
/**
 * Members that hear each other notice within this time that their clocks became right, and set the
 * log's back.
 */
const settlingMs = 1_300;
const secondMs = 1_000;
const dayMs = 86_400_000;
/** How far clocks are stepped. */
const steps = [3 * secondMs, 10 * secondMs, 3600 * secondMs, dayMs, 365 * dayMs] as const;

export interface ClockWorldOptions extends Pick<
  ClockNodeOptions,
  'logFeatures' | 'stateMachineOf'
> {
  readonly size: number;
  readonly seed: number;
}

/** Counts events, so that a spec can check that a run tested something. */
export interface ClockReport {
  /** Keys that expired and were read again afterwards. */
  expired: number;
  /** Keys that were set and expired while clocks were right. */
  timed: number;
  crashes: number;
  installs: number;
}

/**
 * A cluster whose clocks are stepped back and forth, while clients set keys with a time to live and
 * read them until they expire.
 */
export class ClockWorld {
  readonly report: ClockReport = { expired: 0, timed: 0, crashes: 0, installs: 0 };
  readonly #random: SeededRandom;
  readonly #clock = new ManualClock();
  readonly #network = new MemoryNetwork(this.#clock);
  readonly #nodes: readonly ClockNode[];
  readonly #receivers = new Map<
    string,
    (from: string, kind: number, payload: Uint8Array) => void
  >();
  readonly #violations: string[] = [];
  /** The time since which all clocks are right; Infinity while one is not. */
  #rightSinceMs = 0;
  #isOver = false;

  constructor({ size, seed, ...options }: ClockWorldOptions) {
    this.#random = new SeededRandom(seed);
    const ids = Array.from({ length: size }, (_, i) => String(i + 1));
    const members = ids.map((id) => ({ id, address: '', role: 'voter' as const }));
    this.#nodes = ids.map(
      (id) =>
        new ClockNode({
          id,
          members,
          network: this.#network,
          peers: (process) => this.#peersOf(id, process),
          clock: this.#clock,
          random: this.#random.fork(),
          ...options,
        }),
    );
  }

  /** @throws Error that names the first key that came back, or went at the wrong time. */
  async run(rounds: number): Promise<void> {
    await this.#during(Promise.all(this.#nodes.map((node) => node.start())));
    const watching = Array.from({ length: clients }, (_, client) => this.#watchKeys(client));
    for (let round = 0; round < rounds && this.#violations.length === 0; round++) {
      await this.#during(this.#addSessions());
      this.#setClocksWrong();
      await this.#disturb(2);
      this.#setClocksRight();
      await this.#disturb(4);
    }
    this.#isOver = true;
    await this.#during(Promise.all(watching));
    await this.#during(Promise.all(this.#nodes.map((node) => this.#stop(node))));
    const [first] = this.#violations;
    if (first !== undefined) throw new Error(first);
  }

  /** Keys that nobody reads, and that are all due at once when a clock is stepped ahead. */
  async #addSessions(): Promise<void> {
    for (let i = 0; i < 40; i++) {
      const ttlMs = 2_000 + this.#random.below(60_000);
      await this.#ask(['SET', `session:${i}`, '1', 'PX', String(ttlMs)], this.#random);
    }
  }

  /** Lets time pass until something is done. */
  async #during<T>(work: Promise<T>): Promise<T> {
    let isDone = false;
    const result = work.finally(() => (isDone = true));
    if (!(await this.#clock.reaches(() => isDone, 120_000)))
      throw new Error('nothing happened for 120 s of virtual time');
    return result;
  }

  #setClocksWrong(): void {
    this.#rightSinceMs = Infinity;
    const random = this.#random;
    const stepMs = random.pick(steps) * (random.chance(0.7) ? 1 : -1);
    const areAll = random.chance(0.6);
    for (const node of this.#nodes) {
      if (areAll || random.chance(0.5)) node.skewMs += stepMs + random.below(skewMaxMs);
    }
  }

  #setClocksRight(): void {
    for (const node of this.#nodes) node.skewMs = this.#random.below(2 * skewMaxMs) - skewMaxMs;
    this.#rightSinceMs = this.#clock.now();
  }

  /** Restarts nodes and isolates leaders at random, up to `times` times. */
  async #disturb(times: number): Promise<void> {
    const random = this.#random;
    for (let i = 0; i < times; i++) {
      await this.#clock.advance(random.below(2500));
      const leader = this.#nodes.find(({ run }) => run?.replica.isLeader === true);
      const kind = random.below(5);
      if (kind === 0) await this.#restart(this.#nodes.filter(() => random.chance(0.5)));
      else if (kind === 1 && leader !== undefined) await this.#restart([leader]);
      else if (kind === 2) await this.#restart(this.#nodes);
      else if (kind === 3 && leader !== undefined && this.#nodes.length > 1) {
        this.#network.isolate(leader.id);
        await this.#clock.advance(random.below(1500));
        this.#network.heal();
      }
    }
  }

  async #restart(nodes: readonly ClockNode[]): Promise<void> {
    await this.#during(Promise.all(nodes.map((node) => this.#stop(node))));
    this.report.crashes += nodes.length;
    await this.#clock.advance(this.#random.below(1500));
    await this.#during(Promise.all(nodes.map((node) => node.start())));
    const nowMs = this.#clock.now();
    const isSettling = this.#rightSinceMs <= nowMs && nowMs < this.#rightSinceMs + settlingMs;
    if (isSettling) this.#rightSinceMs = nowMs;
  }

  #stop(node: ClockNode): Promise<void> {
    this.report.installs += node.run?.checkpoints.status.installs ?? 0;
    return node.crash();
  }

  /**
   * Sets keys in turn, and reads each one until some time after it expired, all through random
   * nodes.
   */
  async #watchKeys(client: number): Promise<void> {
    const random = this.#random.fork();
    for (let i = 0; !this.#isOver; i++) {
      await this.#watchKey(`${client}:${i}`, 50 + random.below(2500), random);
      await this.#clock.sleep(random.below(200));
    }
  }

  async #watchKey(key: string, ttlMs: number, random: SeededRandom): Promise<void> {
    const isField = random.chance(0.3);
    const set = isField
      ? ['HSETEX', key, 'PX', String(ttlMs), 'FIELDS', '1', 'field', '1']
      : ['SET', key, '1', 'PX', String(ttlMs)];
    const get = isField ? ['HGET', key, 'field'] : ['GET', key];
    const setFromMs = this.#clock.now();
    // The outcome of this write is unknown.
    if (!/^(\+OK|:1)/.test(await this.#ask(set, random))) return;
    const setToMs = this.#clock.now();
    const isTimed = setFromMs >= this.#rightSinceMs + settlingMs;
    const toleranceMs = leadMaxMs + 2 * skewMaxMs;
    let looksWhenGone = 0;
    while (looksWhenGone < 6 && this.#clock.now() < setToMs + 15_000) {
      await this.#clock.sleep(random.below(looksWhenGone === 0 ? 300 : 1000));
      const fromMs = this.#clock.now();
      const reply = await this.#ask(get, random);
      const toMs = this.#clock.now();
      if (!reply.startsWith('$')) continue;
      const isThere = reply.startsWith('$1');
      if (isThere && looksWhenGone > 0) this.#violations.push(`${key} came back at ${toMs} ms`);
      const areClocksRight = isTimed && this.#rightSinceMs <= setFromMs;
      const what = `${key}, set at ${setToMs} ms for ${ttlMs} ms,`;
      if (areClocksRight && isThere && fromMs > setToMs + ttlMs + toleranceMs) {
        this.#violations.push(`${what} is still there at ${fromMs} ms`);
        return;
      }
      if (isThere) continue;
      if (areClocksRight && looksWhenGone === 0) {
        this.report.timed++;
        if (toMs < setFromMs + ttlMs - toleranceMs) {
          this.#violations.push(`${what} is gone at ${toMs} ms`);
        }
      }
      looksWhenGone++;
    }
    if (looksWhenGone > 0) this.report.expired++;
  }

  /** Runs a command on a random node. The reply is empty if no node is up or the node crashes. */
  async #ask(args: readonly string[], random: SeededRandom): Promise<string> {
    const runs = this.#nodes.flatMap(({ run }) => (run === null ? [] : [run]));
    const run: ClockNodeRun | undefined = runs[random.below(runs.length)];
    if (run === undefined) {
      await this.#clock.sleep(20);
      return '';
    }
    const death = new Promise<string>((resolve) => run.process.onDeath(() => resolve('')));
    return Promise.race([ReplicaCall.run(run.replica, args), death]);
  }

  #peersOf(id: string, process: SimulatedProcess): PeerChannel {
    return {
      send: (to, kind, payload) => {
        const copy = Uint8Array.from(payload);
        this.#clock.schedule(1 + this.#random.below(2), () => {
          if (process.isAlive) this.#receivers.get(to)?.(id, kind, copy);
        });
        return true;
      },
      onMessage: (handler) =>
        void this.#receivers.set(id, (from, kind, payload) => {
          if (process.isAlive) handler(from, kind, payload);
        }),
      onConnected: () => undefined,
    };
  }
}
