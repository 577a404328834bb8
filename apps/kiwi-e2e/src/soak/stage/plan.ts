/** The options of the command line with their defaults. The README explains them. */
export const defaults = {
  workloads: ['writes'],
  faults: ['kill'],
  during: 'none',
  seed: 0,
  runs: 1,
  rounds: 6,
  roundsBefore: 0,
  rollingRestarts: 0,
  downMs: 2000,
  readySeconds: 240,
  nodes: 3,
  shards: [1],
  secondNodeFlags: [] as string[],
  keep: false,

  // Each of these belongs to one preset, operation or workload.
  freshEvery: 25,
  keys: 200_000,
  added: 3,
  queues: ['plain', 'bullmq', 'sidekiq', 'celery', 'rq'],
  pushers: ['plain-1', 'plain-2', 'plain-3', 'ioredis', 'redis-py', 'go-redis'],
  jobs: 10_000,
  seconds: 600,
  memoryMib: 0,
  writesPerSecond: 5000,
  server: 'redis-server-7.2',
  files: false,
  minutes: 0,
  plantedLeak: false,
};

/** One run of the soak, on one cluster. */
export type Plan = Readonly<typeof defaults & { serverFlags: readonly string[] }>;

/** A workload, a fault or an operation that the command line can name. */
export interface Choice {
  /** Flags that all nodes need for it. */
  readonly flags?: readonly string[];
  /** Whether it also works with a single node. */
  readonly standalone?: boolean;
  /** Says why it cannot work in this plan, as the rest of a sentence that begins with its name. */
  objection?(plan: Plan): string | false;
}

export function chosen<T>(option: string, choices: Readonly<Record<string, T>>, name: string): T {
  if (Object.hasOwn(choices, name)) return choices[name] as T;
  throw new RangeError(`--${option} takes ${Object.keys(choices).join(', ')}, not "${name}"`);
}
