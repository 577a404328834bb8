import { createWriteStream } from 'node:fs';
import type { WriteStream } from 'node:fs';
import { join } from 'node:path';
import type { SeededRandom } from '@kiwi/kernel/testing';
import { sleep, waitUntil } from '@kiwi/test-cluster';
import { Redis } from 'ioredis';
import type { Outage } from '../../stage/nemesis.ts';
import { isSharded, pinnedDatabase, report } from '../../stage/stage.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Clients } from '../../stage/workload.ts';
import { allowedCauses, explainMissing, lagMs, runMs } from './causes.ts';
import type { Job, Kill } from './causes.ts';
import { jobPrefix, jobsIn } from './queue-kind.ts';
import type { Place, QueueKind, Reports, Running } from './queue-kind.ts';
import { Tap } from './tap.ts';
import type { TapOptions } from './tap.ts';

/** RQ waits up to a minute before it connects again, and BullMQ before it repeats a stalled job. */
const patienceMs = 120_000;
const hungMs = 45_000;
const push = /push|eval/i;

/** One kind of queue on a cluster: a producer at each node, the workers, and what they report. */
export class QueueRun implements Clients {
  readonly #stage: Stage;
  readonly #dice: SeededRandom;
  readonly #kind: QueueKind;
  readonly #database: number;
  readonly #log: WriteStream;
  readonly #jobs = new Map<string, Job>();
  readonly #kills: Kill[] = [];
  readonly #workers: { node: number; tap: Tap; running: Running }[] = [];
  readonly #producers: { node: number; tap: Tap; running: Running }[] = [];
  /** When a push at each node last succeeded. */
  readonly #acceptedAt = new Map<number, number>();
  #lastRefusal = 'none';
  #workedAt = 0;
  #refused = 0;
  #exits = 0;
  #exitsWithoutKill = 0;

  constructor(stage: Stage, kind: QueueKind) {
    this.#kind = kind;
    this.#stage = stage;
    this.#dice = stage.dice.fork();
    this.#database = isSharded(stage) ? pinnedDatabase : 0;
    this.#log = createWriteStream(join(stage.cluster.directory, `${kind.name}.log`));
  }

  get operations(): number {
    return [...this.#jobs.values()].filter((job) => job.acceptedAt !== undefined && job.runs > 0)
      .length;
  }

  async start(): Promise<void> {
    this.#stage.nemesis.listeners.push((outage) => this.#note(outage));
    const { nodes } = this.#stage.cluster;
    for (let i = 0; i < this.#kind.workers; i++) {
      const node = 1 + (i % nodes.length);
      const tap = await this.#openTap(node, i, {
        watched: this.#kind.take,
        onReceived: (job) => (this.#job(job).delivery = { at: performance.now(), node }),
      });
      this.#workers.push({ node, tap, running: this.#kind.work(this.#place(node, tap)) });
    }
    for (let node = 1; node <= nodes.length; node++) {
      const tap = await this.#openTap(node, node, {
        watched: push,
        onSent: (job) => (this.#job(job).sentAt = performance.now()),
      });
      const running = this.#kind.produce(this.#place(node, tap), jobPrefix(node));
      this.#producers.push({ node, tap, running });
    }
  }

  async working(): Promise<void> {
    const { during, faults } = this.#stage.plan;
    // Kills alone, in a cluster that does nothing else, must not leave a worker hanging.
    const mayHang = this.#kills.length > 0 && (during !== 'none' || faults.join() !== 'kill');
    const progress = this.#progress().then(() => true);
    while (!(await Promise.race([progress, sleep(2000)])))
      if (mayHang) await this.#replaceHungWorkers();
  }

  /** Keeps kills apart, so that each missing job has one cause. */
  beforeFault(): Promise<void> {
    const dueAt = this.#workedAt + lagMs * (Math.sign(this.#kills.length) + this.#dice.next());
    return sleep(Math.max(0, dueAt - performance.now()));
  }

  /** Waits until every producer has pushed another job, and every worker has asked for one. */
  async #progress(): Promise<void> {
    const since = performance.now();
    const { name } = this.#kind;
    await Promise.all([
      ...this.#producers.map(({ node }) =>
        waitUntil(
          () => `${name} pushes a job at node ${node}; its last error: ${this.#lastRefusal}`,
          () => (this.#acceptedAt.get(node) ?? 0) > since,
        ),
      ),
      ...this.#workers.map(({ node, tap }) =>
        waitUntil(
          () =>
            `${name} asks node ${node} for a job; it awaits ${JSON.stringify(tap.overdue(1000))}`,
          () => tap.unanswered > 0,
        ),
      ),
    ]);
    this.#workedAt = performance.now();
  }

  /**
   * Restarts the workers that have long stopped asking for jobs, although their node owes them no
   * reply. A busy Celery does that after a lost connection (celery#8082). It counts as an exit.
   */
  async #replaceHungWorkers(): Promise<void> {
    for (const worker of this.#kind.mayHang === true ? this.#workers : []) {
      const { node, tap } = worker;
      if (this.#stage.signal.aborted || performance.now() - tap.watchedAt < hungMs) continue;
      const overdue = tap.overdue(1000);
      this.#write(`at node ${node}: the worker hangs, and awaits ${JSON.stringify(overdue)}`);
      if (overdue.length > 0) continue;
      const place = this.#place(node, tap);
      await worker.running.stop();
      place.reports.exited();
      tap.watchedAt = performance.now();
      worker.running = this.#kind.work(place);
    }
  }

  /** SIGTERM excuses nothing, and only a kill excuses a job that no worker has received. */
  #note({ kind, nodes }: Outage): void {
    const ids = nodes.map((node) => this.#stage.nemesis.idOf(node));
    this.#write(`${kind} of node ${ids.join()}`);
    if (kind === 'stop') return;
    const takes = this.#workers
      .filter(({ node }) => kind === 'kill' && ids.includes(node))
      .reduce((sum, { tap }) => sum + tap.unanswered, 0);
    const number = this.#kills.length + 1;
    const at = performance.now();
    // Of nodes that die together, the last accounts for the takes of all.
    for (const node of ids)
      this.#kills.push({ number, node, at, takes: node === ids.at(-1) ? takes : 0 });
  }

  /** Stops pushing, lets the workers empty the queue, and compares. */
  async finish(): Promise<void> {
    await Promise.all(this.#producers.map(({ running }) => running.stop()));
    await this.#drain();
    const queued = await this.#read(this.#kind.queues);
    const recorded = await this.#read(this.#kind.records);
    const jobs = [...this.#jobs.values()];
    const accepted = jobs.filter((job) => job.acceptedAt !== undefined).length;
    const missing = explainMissing({ jobs, kills: this.#kills, queued: new Set(queued.keys()) });
    const { name, retries } = this.#kind;
    for (const job of missing) {
      const place = recorded.has(job.name) ? `; it is in ${recorded.get(job.name)}` : '';
      this.#stage.print(`${name} ${job.name} ${job.cause}: ${job.reason}${place}`);
    }
    const excused = missing.filter(({ cause }) => allowedCauses.includes(cause)).length;
    const repeated = jobs.filter((job) => job.runs > 1).length;
    const counts = {
      accepted,
      completed: this.operations,
      refused: this.#refused,
      exits: this.#exits,
    };
    report(
      this.#stage,
      name,
      { ...counts, repeated, excused },
      {
        unexcused: missing.length - excused,
        exitsWithoutKill: this.#exitsWithoutKill,
        // Where nothing retries, a job that runs twice went to two workers.
        ...(!retries && { repeated }),
      },
    );
    await this.stop();
  }

  async stop(): Promise<void> {
    const clients = [...this.#producers.splice(0), ...this.#workers.splice(0)];
    await Promise.all(clients.map(({ running }) => running.stop()));
    for (const { tap } of clients) tap.close();
    await new Promise((resolve) => this.#log.end(resolve));
  }

  /** Waits while jobs are queued or running, unless none has run for a long time. */
  async #drain(): Promise<void> {
    let openCount = Infinity;
    let ranAt = performance.now();
    let queuedAt = ranAt;
    for (;;) {
      // The check of another workload can block this thread for seconds, so only the time before
      // a look at the jobs counts as waited.
      const lookedAt = performance.now();
      const open = [...this.#jobs.values()].filter(
        (job) => job.acceptedAt !== undefined && job.runs === 0,
      );
      if (open.length === 0) return;
      if (open.length < openCount) ranAt = performance.now();
      openCount = open.length;
      const queued = await this.#read(this.#kind.queues);
      if (open.some((job) => queued.has(job.name))) queuedAt = performance.now();
      if (lookedAt >= Math.min(ranAt + patienceMs, Math.max(ranAt, queuedAt) + runMs)) return;
      await sleep(200);
    }
  }

  /** The jobs that these keys hold, each with its key. */
  async #read(keys: readonly string[]): Promise<Map<string, string>> {
    const redis = new Redis(this.#stage.cluster.node(0).port, '127.0.0.1', { db: this.#database });
    const found = new Map<string, string>();
    try {
      for (const key of keys) {
        for (const job of jobsIn(String(await elementsOf(redis, key)))) found.set(job, key);
      }
      return found;
    } finally {
      redis.disconnect();
    }
  }

  /** With shards, the clients use the ports in turn, so that most of them are forwarded. */
  #openTap(node: number, client: number, options: Omit<TapOptions, 'target'>): Promise<Tap> {
    const { port, ports } = this.#stage.cluster.node(node - 1);
    return Tap.open({ ...options, target: port + (client % ports.length) });
  }

  #place(node: number, tap: Tap): Place {
    const reports: Reports = {
      accepted: (job) => {
        this.#job(job).acceptedAt = performance.now();
        this.#acceptedAt.set(node, performance.now());
      },
      refused: (job, reason) => {
        this.#refused++;
        this.#lastRefusal = reason;
        reports.printed(`refused ${job}: ${reason}`);
      },
      completed: (job) => void this.#job(job).runs++,
      exited: () => {
        this.#exits++;
        if (this.#kills.length === 0) this.#exitsWithoutKill++;
        reports.printed('the program has ended');
      },
      printed: (line) => this.#write(`at node ${node}: ${line}`),
    };
    return { port: tap.port, database: this.#database, reports };
  }

  #job(name: string): Job {
    const job = this.#jobs.get(name) ?? { name, runs: 0 };
    this.#jobs.set(name, job);
    return job;
  }

  #write(line: string): void {
    if (this.#log.writable) this.#log.write(`${new Date().toISOString()} ${line}\n`);
  }
}

async function elementsOf(redis: Redis, key: string): Promise<string[]> {
  const type = await redis.type(key);
  if (type === 'hash') return redis.hvals(key);
  return type === 'zset' ? redis.zrange(key, '0', '-1') : redis.lrange(key, 0, -1);
}
