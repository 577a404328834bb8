import { createWriteStream } from 'node:fs';
import type { WriteStream } from 'node:fs';
import { join } from 'node:path';
import { sleep, waitUntil } from '@kiwi/test-cluster';
import type { KiwiCluster } from '@kiwi/test-cluster';
import { Redis } from 'ioredis';
import { explainMissing, runMs } from './causes.ts';
import type { Job, Kill, MissingJob } from './causes.ts';
import { jobPrefix, jobsIn } from './queue-kind.ts';
import type { Place, QueueKind, Reports, Running } from './queue-kind.ts';
import { Tap } from './tap.ts';
import type { TapOptions } from './tap.ts';

/** RQ waits up to a minute before it connects again, and BullMQ before it repeats a stalled job. */
const patienceMs = 120_000;
const hungMs = 45_000;
const push = /push|eval/i;

export interface QueueResult {
  readonly kind: QueueKind;
  readonly accepted: number;
  /** How many of the accepted jobs ran. */
  readonly completed: number;
  /** Pushes that ended with an error. Such a job may run or not. */
  readonly refused: number;
  /** Jobs that ran more than once. */
  readonly repeated: number;
  /** How often a program ended by itself. */
  readonly exits: number;
  /** How many of those came before the first kill. */
  readonly exitsWithoutKill: number;
  readonly missing: readonly MissingJob[];
}

/** One kind of queue on a cluster: a producer at each node, the workers, and what they report. */
export class QueueRun {
  readonly #kind: QueueKind;
  readonly #cluster: KiwiCluster;
  readonly #database: number;
  readonly #log: WriteStream;
  readonly #jobs = new Map<string, Job>();
  readonly #kills: Kill[] = [];
  readonly #workers: { node: number; tap: Tap; running: Running }[] = [];
  readonly #producers: { node: number; tap: Tap; running: Running }[] = [];
  /** When a push at each node last succeeded. */
  readonly #acceptedAt = new Map<number, number>();
  #lastRefusal = 'none';
  #refused = 0;
  #exits = 0;
  #exitsWithoutKill = 0;

  constructor(kind: QueueKind, cluster: KiwiCluster, database: number) {
    this.#kind = kind;
    this.#cluster = cluster;
    this.#database = database;
    this.#log = createWriteStream(join(cluster.directory, `${kind.name}.log`));
  }

  async start(): Promise<void> {
    const { nodes } = this.#cluster;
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

  /** Waits until every producer has pushed another job, and every worker has asked for one. */
  async working(): Promise<void> {
    const since = performance.now();
    const { name } = this.#kind;
    await Promise.all([
      ...this.#producers.map(({ node }) =>
        waitUntil(
          () => `${name} pushes a job at node ${node}; its last error: ${this.#lastRefusal}`,
          () => (this.#acceptedAt.get(node) ?? 0) > since,
          patienceMs,
        ),
      ),
      ...this.#workers.map(({ node, tap }) =>
        waitUntil(`${name} asks node ${node} for a job`, () => tap.unanswered > 0, patienceMs),
      ),
    ]);
  }

  /**
   * Restarts the workers that have long stopped asking for jobs, although their node owes them no
   * reply. A busy Celery does that after a lost connection (celery#8082). It counts as an exit.
   */
  async replaceHungWorkers(): Promise<void> {
    for (const worker of this.#kind.mayHang === true ? this.#workers : []) {
      const { node, tap } = worker;
      if (performance.now() - tap.watchedAt < hungMs) continue;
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

  /** Unlike a kill, SIGTERM excuses nothing. */
  noteStop(node: number): void {
    this.#write(`SIGTERM for node ${node}`);
  }

  /** Must be called in the same turn of the event loop as the signal is sent. */
  noteKill(number: number, node: number): void {
    const takes = this.#workers
      .filter((worker) => worker.node === node)
      .reduce((sum, { tap }) => sum + tap.unanswered, 0);
    this.#kills.push({ number, node, takes, at: performance.now() });
    this.#write(`kill ${number} of node ${node}`);
  }

  /** Stops pushing, lets the workers empty the queue, and compares. */
  async finish(): Promise<QueueResult> {
    await Promise.all(this.#producers.map(({ running }) => running.stop()));
    await this.#drain();
    const queued = await this.#read(this.#kind.queues);
    const recorded = await this.#read(this.#kind.records);
    const jobs = [...this.#jobs.values()];
    const accepted = jobs.filter((job) => job.acceptedAt !== undefined);
    const missing = explainMissing({ jobs, kills: this.#kills, queued: new Set(queued.keys()) });
    return {
      kind: this.#kind,
      accepted: accepted.length,
      completed: accepted.filter((job) => job.runs > 0).length,
      refused: this.#refused,
      repeated: jobs.filter((job) => job.runs > 1).length,
      exits: this.#exits,
      exitsWithoutKill: this.#exitsWithoutKill,
      missing: missing.map((job) => {
        const key = recorded.get(job.name);
        return key === undefined ? job : { ...job, reason: `${job.reason}; it is in ${key}` };
      }),
    };
  }

  async stop(): Promise<void> {
    const clients = [...this.#producers, ...this.#workers];
    await Promise.all(clients.map(({ running }) => running.stop()));
    for (const { tap } of clients) tap.close();
    await new Promise((resolve) => this.#log.end(resolve));
  }

  /** Waits while jobs are queued or running, unless none has run for a long time. */
  async #drain(): Promise<void> {
    let openCount = Infinity;
    let ranAt = performance.now();
    let queuedAt = ranAt;
    while (performance.now() < Math.min(ranAt + patienceMs, Math.max(ranAt, queuedAt) + runMs)) {
      const open = [...this.#jobs.values()].filter(
        (job) => job.acceptedAt !== undefined && job.runs === 0,
      );
      if (open.length === 0) return;
      if (open.length < openCount) ranAt = performance.now();
      openCount = open.length;
      const queued = await this.#read(this.#kind.queues);
      if (open.some((job) => queued.has(job.name))) queuedAt = performance.now();
      await sleep(200);
    }
  }

  /** The jobs that these keys hold, each with its key. */
  async #read(keys: readonly string[]): Promise<Map<string, string>> {
    const redis = new Redis(this.#cluster.node(0).port, '127.0.0.1', { db: this.#database });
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
    const { port, ports } = this.#cluster.node(node - 1);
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
