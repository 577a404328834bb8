import { SeededRandom } from '@kiwi/kernel/testing';
import { drawClusterAge, noAge } from '../age/cluster-age.ts';
import type { AgedCounter } from '../age/cluster-age.ts';
import { ViolationError } from '../check/violation-error.ts';
import { SimulatedCluster } from '../cluster/simulated-cluster.ts';
import type { CoreFactory } from '../node/simulated-core.ts';
import { demandService, demandServiceOfMajority, demandShortLogs, runQuietly } from './demands.ts';
import { hasQuorumOfDirectories } from './disk-losses.ts';
import { Nemesis } from './nemesis.ts';
import { drawPlan, withDirectories, withLaterAdditions } from './plan.ts';
import type { SimulationPlan } from './plan.ts';
import { ValueLog, Workload } from './workload.ts';

export interface SeedOptions {
  readonly seed: number;
  /** Number of events under faults. Healing and convergence add more. */
  readonly events: number;
  /** Runs the seed without membership changes, leases, snapshots, trailing peers and ages. */
  readonly plain?: boolean | undefined;
  /** Overrides what the seed draws. */
  readonly trailingPeers?: boolean | undefined;
  /** Whether the seed draws an age for each counter. Default: true, unless it is `plain`. */
  readonly aged?: boolean | undefined;
  /** Whether the cores record directories. Default: in half of the seeds that are not `plain`. */
  readonly directories?: boolean | undefined;
  readonly keepTrace?: boolean | undefined;
  readonly coreFactory?: CoreFactory | undefined;
}

/** The result of one run. */
export interface SeedReport {
  readonly seed: number;
  readonly plan: SimulationPlan;
  /** Number of events under faults. It is lower than requested only after a violation. */
  readonly events: number;
  /** The broken rule; null if the run passed. */
  readonly violation: ViolationError | null;
  /** Number of events until the end or the violation, including healing. */
  readonly eventsInAll: number;
  readonly virtualMs: number;
  readonly elections: number;
  /** Number of entries that the run has committed. */
  readonly committed: number;
  /** The counters that have passed 2^21, 2^31 or 2^32 during the run. */
  readonly crossed: readonly AgedCounter[];
  /** Equal for equal runs. */
  readonly digest: string;
  /** The trace as text, if kept. */
  readonly lines: readonly string[];
}

/**
 * One random run. The seed determines the cluster, the faults and the clients. The rules are
 * checked at every step. Finally all faults are healed, and the cluster has to agree and serve
 * requests again. Returns a violation instead of throwing it.
 */
export function runSeed(options: SeedOptions): SeedReport {
  const random = new SeededRandom(options.seed);
  const drawn = drawPlan(random);
  const more = new SeededRandom(options.seed + 1);
  const chosen = options.plain === true ? drawn : withLaterAdditions(drawn, more);
  const { trailingPeers = chosen.trailingPeers, aged = options.plain !== true } = options;
  const age = aged ? drawClusterAge(more) : noAge;
  const { directories = options.plain !== true && more.chance(0.5) } = options;
  const plan = { ...(directories ? withDirectories(chosen, more) : chosen), trailingPeers, age };
  const cluster = new SimulatedCluster({
    seed: random.uint32(),
    nodes: plan.nodes,
    stateMachine: () => new ValueLog(),
    age: plan.age,
    faults: plan.faults,
    timing: plan.timing,
    behaviour: plan.behaviour,
    limits: plan.limits,
    leaseReads: plan.leaseReads,
    trailingPeers: plan.trailingPeers,
    followerCommit: plan.followerCommit,
    recordsDirectories: plan.nemesis.diskLosses !== undefined,
    slowDiskTimeoutMs: plan.slowDiskTimeoutMs,
    snapshots: plan.snapshots,
    bounds: { heldMessagesMax: 2_000, scheduledMax: 10_000 },
    keepTrace: options.keepTrace,
    coreFactory: options.coreFactory,
  });
  const workload = new Workload(cluster, plan.workload, random.fork());
  const nemesis = new Nemesis(cluster, plan.nemesis, random.fork());
  let violation: ViolationError | null = null;
  let events: number;
  try {
    if (plan.quiet) runQuietly(cluster, workload, options.events);
    else {
      workload.start();
      nemesis.start();
      cluster.run(options.events);
    }
    events = cluster.events;
    workload.stop();
    nemesis.stop();
    demandRecovery(cluster, workload, plan, random);
  } catch (error) {
    if (!(error instanceof ViolationError)) throw error;
    violation = error;
    events = Math.min(cluster.events, options.events);
  }
  return {
    seed: options.seed,
    plan,
    events,
    violation,
    eventsInAll: cluster.events,
    virtualMs: cluster.nowMs,
    elections: cluster.checker.leaderCount,
    committed: cluster.committedIndex - plan.age.index,
    crossed: cluster.crossedCounters,
    digest: cluster.trace.digest,
    lines: cluster.trace.lines,
  };
}

function demandRecovery(
  cluster: SimulatedCluster,
  workload: Workload,
  plan: SimulationPlan,
  random: SeededRandom,
): void {
  if (plan.nemesis.diskLosses !== undefined) {
    cluster.recover();
    // A cluster that has lost too many directories must only stay safe.
    if (!cluster.settle() && !hasQuorumOfDirectories(cluster)) return;
    cluster.demandConvergence();
  }
  const { voterChangeEveryMs, memberChangeEveryMs } = plan.nemesis;
  const sameVoters = voterChangeEveryMs === null && memberChangeEveryMs === null;
  const someDown = random.chance(0.3) && sameVoters;
  if (someDown) demandServiceOfMajority(cluster, workload, random);
  cluster.recover();
  cluster.demandConvergence();
  demandService(cluster, workload);
  if (plan.snapshots !== null && random.chance(0.3)) {
    demandShortLogs(cluster, workload, plan.snapshots);
  }
}
