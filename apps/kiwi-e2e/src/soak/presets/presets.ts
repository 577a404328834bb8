import type { Plan } from '../stage/plan.ts';

export interface Preset extends Partial<Plan> {
  /** Divides a run among several clusters. */
  readonly split?: (plan: Plan) => Plan[];
}

/** Each is also an Nx target. */
export const presets: Readonly<Record<string, Preset>> = {
  crash: {
    faults: ['crash'],
    rounds: 200,
    split: withFreshClusters,
    // Short timeouts make rounds short. With tiny limits, a few hundred milliseconds of load are
    // enough for a checkpoint, and for compacting the log beyond an absent node. Slow transfers
    // give faults time to hit in the middle of them.
    serverFlags: [
      '--cluster-heartbeat-interval-ms=50',
      '--cluster-election-timeout-min-ms=400',
      '--cluster-election-timeout-max-ms=800',
      '--checkpoint-log-bytes=65536',
      '--checkpoint-interval-ms=300',
      '--checkpoint-trailing-bytes=16384',
      '--checkpoint-send-bytes-per-second=4194304',
    ],
    secondNodeFlags: ['--storage-memory-bytes=0'],
  },
  registers: {
    workloads: ['registers'],
    faults: ['kill', 'pause', 'partition', 'crash'],
    rounds: 20,
  },
  queues: { workloads: ['queues'], rounds: 20, rollingRestarts: 1, readySeconds: 180 },
  'job-queue': { workloads: ['jobs'], rounds: 1, readySeconds: 60, serverFlags: [] },
  agent: { workloads: ['agent'], rounds: 20, downMs: 0, readySeconds: 120, serverFlags: [] },
  feeds: {
    workloads: ['feeds'],
    rounds: 50,
    // Nodes then return from checkpoints, and some get a snapshot.
    serverFlags: ['--checkpoint-log-bytes=100000', '--checkpoint-trailing-bytes=20000'],
  },
  fill: {
    workloads: ['fill'],
    seed: 1,
    runs: 200,
    rounds: 2,
    downMs: 0,
    readySeconds: 300,
    serverFlags: [],
  },
  cache: { workloads: ['cache'], faults: [], rounds: 0, nodes: 1, serverFlags: [] },
  follow: { workloads: ['follow'], rounds: 10, downMs: 0, serverFlags: [] },
  once: {
    workloads: ['once'],
    during: 'reshard',
    shards: [2, 1],
    keys: 100_000,
    roundsBefore: 9,
    rounds: 11,
    downMs: 0,
    readySeconds: 120,
    serverFlags: ['--checkpoint-log-bytes=1048576'],
  },
  rebalance: { during: 'rebalance', downMs: 0 },
  reshard: {
    workloads: ['pushes', 'feeds', 'queues'],
    during: 'reshard',
    shards: [1, 4, 3, 1],
    rounds: 2,
  },
  combined: {
    workloads: ['queues', 'feeds', 'search'],
    faults: ['kill', 'pause', 'partition'],
    during: 'reshard',
    shards: [1, 3, 2],
  },
  growth: { during: 'growth', serverFlags: [] },
  upgrade: {
    during: 'upgrade',
    faults: [],
    rounds: 0,
    readySeconds: 60,
    // With the settings of `crash`, the node with its data on disk would fall ever further behind.
    serverFlags: [
      '--checkpoint-log-bytes=1048576',
      '--checkpoint-interval-ms=2000',
      '--checkpoint-trailing-bytes=65536',
    ],
    secondNodeFlags: ['--storage-memory-bytes=67108864'],
  },
};

/** A fifth of the rounds have a standalone node, and no cluster lasts over `freshEvery` rounds. */
function withFreshClusters(plan: Plan): Plan[] {
  const standalone = Math.round(plan.rounds / 5);
  const runsOf = (nodes: number, rounds: number) =>
    Array.from({ length: Math.ceil(rounds / plan.freshEvery) }, (_, i) => {
      return { ...plan, nodes, rounds: Math.min(plan.freshEvery, rounds - i * plan.freshEvery) };
    });
  const runs = [...runsOf(plan.nodes, plan.rounds - standalone), ...runsOf(1, standalone)];
  return runs.map((run, i) => ({ ...run, seed: 1000 * plan.seed + i }));
}
