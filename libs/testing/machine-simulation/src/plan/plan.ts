import type { SeededRandom } from '@kiwi/kernel/testing';
import type { DiskSettings } from '@kiwi/keyspace';
import type { MoveLimits } from '@kiwi/shard-node';
import { drawAges } from './ages.ts';
import type { Ages } from './ages.ts';

/** How the members of a run keep their data on disk. */
interface DiskPlan {
  /** The values of `storage.memory_bytes` from which each machine draws one at each start. */
  readonly budgets: readonly string[];
  /** The seed of those draws, which leave all other generators alone. */
  readonly seed: number;
  readonly limits: NonNullable<DiskSettings['limits']>;
}

const budgetSets = [['0'], ['0', '0', '1mb', 'unlimited'], ['0', '600kb', '64mb', 'unlimited']];

/** Null for a run in which all data stay in memory. */
function drawDiskPlan(random: SeededRandom): DiskPlan | null {
  if (!random.chance(0.4)) return null;
  // With these, a few dozen keys reach every kind of merge and split.
  const blockBytes = random.pick([128, 512]);
  const limits = {
    blockBytes,
    pageBytes: 8 * blockBytes,
    stackBytes: 32 * blockBytes,
    runsMax: 5,
    mergeBytesMin: 2 * blockBytes,
    mergeBufferBytes: 8 * blockBytes,
    fileBytesMin: 16 * blockBytes,
    readAheadBytes: 4 * blockBytes,
  };
  return { budgets: random.pick(budgetSets), seed: random.below(2 ** 30), limits };
}

/** How a run changes its number of shards. */
interface ReshardingPlan {
  /** The most processes that a machine gets. */
  readonly shardsMax: number;
  /** With these, a few dozen keys need many moves, each with several pieces. */
  readonly limits: MoveLimits;
}

/** Null for a run that keeps its shards. */
function drawReshardingPlan(
  random: SeededRandom,
  { machines, shards }: Shape,
  isWanted = random.chance(0.35),
): ReshardingPlan | null {
  if (!isWanted) return null;
  // Each further process makes a run slower.
  const shardsMax = random.pick(
    machines === 1 ? [3, 4, 5] : machines === 3 ? [2, 3, 3] : [2, 2, 3],
  );
  const bytesMax = random.pick([2 ** 12, 2 ** 20]);
  const limits = {
    keysMax: random.pick([4, 12, 40, 2_000]),
    bytesMax,
    pieceBytes: random.pick([512, 2_048, 32_768]),
    // Only a single slot can exceed this.
    heavyBytes: bytesMax * random.pick([2, 64]),
  };
  return { shardsMax: Math.max(shardsMax, shards), limits };
}

/** Settings by their flags without the dashes, such as `{ 'node-id': 1 }`. */
export type Settings = Record<string, string | number | boolean>;

/** The shape of one run. It follows from the seed. */
export interface Plan {
  /** The number of machines that found the cluster. */
  readonly machines: number;
  /** Whether the only machine runs without cluster mode. No other one can join it. */
  readonly isStandalone: boolean;
  /** The number of shards with which they found it. */
  readonly shards: number;
  /** With shards: on how many machines each of them is. */
  readonly replicas: number;
  /** With shards: whether a further machine joins at the start. It only forwards. */
  readonly hasForwarder: boolean;
  /** The password of the user `default`, or an empty text. */
  readonly password: string;
  /** Where the backup goes, or an empty text. */
  readonly backupTarget: string;
  readonly readMode: 'read_index' | 'lease';
  /** Whether faults may make the clocks drift and step. Otherwise they all show the true time. */
  readonly hasWrongClocks: boolean;
  readonly requestTimeoutMs: number;
  readonly heartbeatMs: number;
  readonly electionTimeoutMinMs: number;
  readonly electionTimeoutMaxMs: number;
  /** For how long the clients work before the first fault, which then meets old state. */
  readonly quietMs: number;
  /** For how long new faults begin. */
  readonly troubleMs: number;
  /** The longest duration that `drawDuration` gives. */
  readonly longestMs: number;
  /** The mean time between two operations of a client. It is long in a long run. */
  readonly thinkMs: number;
  /** Null if no machine has a budget for its memory. */
  readonly disk: DiskPlan | null;
  /** Null if the number of shards stays as it is. */
  readonly resharding: ReshardingPlan | null;
  /** Null for a cluster that is new. */
  readonly ages: Ages | null;
  /** The settings with which all machines begin. */
  readonly settings: Readonly<Settings>;
}

type Shape = Omit<Plan, 'settings' | 'disk' | 'resharding' | 'ages'>;

export function mayHaveShards({ shards, resharding }: Plan): boolean {
  return shards > 1 || resharding !== null;
}

/** Most runs are short. A few outlast the retention periods, with slow heartbeats to save work. */
const lengths = [
  { weight: 70, troubleMs: 8_000, longestMs: 6_000, heartbeats: [100, 100, 200] },
  { weight: 22, troubleMs: 20_000, longestMs: 40_000, heartbeats: [200, 400] },
  { weight: 4, quietMs: 140_000, troubleMs: 15_000, longestMs: 15_000, heartbeats: [500] },
  { weight: 4, troubleMs: 40_000, longestMs: 160_000, heartbeats: [500] },
  { weight: 1, troubleMs: 60_000, longestMs: 700_000, heartbeats: [500] },
];

const layouts = [
  { weight: 8, machines: 1, shards: 1, replicas: 3 },
  { weight: 42, machines: 3, shards: 1, replicas: 3 },
  { weight: 10, machines: 5, shards: 1, replicas: 3 },
  { weight: 6, machines: 1, shards: 3, replicas: 3 },
  { weight: 18, machines: 3, shards: 2, replicas: 3 },
  { weight: 4, machines: 3, shards: 2, replicas: 1 },
  { weight: 10, machines: 5, shards: 2, replicas: 3 },
  { weight: 2, machines: 5, shards: 3, replicas: 3 },
];

/** @param reshards by default, the seed decides */
export function drawPlan(random: SeededRandom, reshards?: boolean): Plan {
  const { quietMs = 0, troubleMs, longestMs, heartbeats } = random.weighted(lengths);
  // Most of what grows old belongs to forwarding between machines.
  const forwarding = layouts.filter((layout) => layout.machines > 1 && layout.shards > 1);
  const { machines, shards, replicas } = random.weighted(
    quietMs > 0 && random.chance(0.8) ? forwarding : layouts,
  );
  const heartbeatMs = random.pick(heartbeats);
  const electionTimeoutMinMs = random.pick([4, 10]) * Math.min(heartbeatMs, 400);
  const isStandalone = machines === 1 && random.chance(0.5);
  const shape: Shape = {
    machines,
    isStandalone,
    shards,
    replicas,
    hasForwarder: shards > 1 && !isStandalone && machines < 5 && random.chance(0.6),
    password: random.chance(0.3) ? 'password-of-the-run' : '',
    backupTarget: random.chance(0.35) ? '/backup' : '',
    readMode: random.chance(0.25) ? 'lease' : 'read_index',
    hasWrongClocks: random.chance(0.3),
    requestTimeoutMs: Math.max(random.pick([1_000, 3_000, 10_000]), electionTimeoutMinMs),
    heartbeatMs,
    electionTimeoutMinMs,
    electionTimeoutMaxMs: 2 * electionTimeoutMinMs,
    quietMs,
    troubleMs,
    longestMs,
    thinkMs: (quietMs + troubleMs + longestMs) / random.pick([15, 30, 60]),
  };
  const settings = {
    ...settingsOf(shape),
    ...drawLimits(random),
    'server-cross-slot': random.pick(['divide', 'divide-multi', 'divide-multi']),
  };
  // Draws from a fork leave the rest of each seed's run as it is.
  const further = random.fork();
  const disk = drawDiskPlan(further);
  const rare = {
    ...(further.chance(0.25) && { 'preferred-leaders': further.pick(['1', '2,3']) }),
  };
  const resharding = drawReshardingPlan(further, shape, reshards);
  const secret = { 'cluster-secret': 'secret-of-the-members' };
  const ages = drawAges(further, quietMs + troubleMs);
  const keys = further.chance(0.5) && encryption;
  const all = { ...settings, ...secret, ...rare, ...keys };
  return { ...shape, settings: all, disk, resharding, ages };
}

export const encryption = { 'backup-key-file': '/secrets/backup.keys' };

function settingsOf(shape: Shape): Settings {
  return {
    'cluster-enabled': !shape.isStandalone,
    // Cluster clients connect to every shape.
    ...(shape.isStandalone && { 'kiwi-cluster-discovery': true }),
    'cluster-data-dir': '/data',
    'cluster-shards': shape.shards,
    'cluster-replicas': shape.replicas,
    'cluster-heartbeat-interval-ms': shape.heartbeatMs,
    'cluster-election-timeout-min-ms': shape.electionTimeoutMinMs,
    'cluster-election-timeout-max-ms': shape.electionTimeoutMaxMs,
    'server-protected-mode': 'no',
    'server-requirepass': shape.password,
    'server-read-mode': shape.readMode,
    'server-request-timeout-ms': shape.requestTimeoutMs,
    'server-enable-debug-command': 'yes',
    'server-grpc-reflection': false,
    'backup-target': shape.backupTarget,
  };
}

/** Small limits make a short run take the paths that need gigabytes in production. */
function drawLimits(random: SeededRandom): Settings {
  const entryBytesMax = random.pick(['1kb', '16kb', '1mb']);
  return {
    'checkpoint-log-bytes': random.pick(['2kb', '8kb', '32kb', '64mb']),
    'checkpoint-trailing-bytes': random.pick(['0', '1kb', '16kb', '16mb']),
    'checkpoint-interval-ms': random.pick(['5s', '5min', '5min']),
    'raft-entry-bytes-max': entryBytesMax,
    'raft-inflight-bytes-max': random.pick([entryBytesMax, '16mb']),
    'raft-trailing-peers': random.chance(0.8),
    'cluster-digest-interval-ms': random.pick([200, 1_000, 5_000]),
    'backup-interval-ms': random.pick(['1s', '5s']),
  };
}
