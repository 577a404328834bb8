/** What is known of a job. Times are those of `performance.now()`, and nodes count from 1. */
export interface Job {
  readonly name: string;
  /** When its push last left for a node. */
  sentAt?: number;
  /** When its producer reported success. */
  acceptedAt?: number;
  /** The last reply that handed it to a worker. */
  delivery?: { readonly at: number; readonly node: number };
  runs: number;
}

/** A pause or a partition counts as a kill without takes, because Kiwi may lose no job in it. */
export interface Kill {
  /** Counts from 1. */
  readonly number: number;
  readonly node: number;
  /** The time of the signal. */
  readonly at: number;
  /** How many requests for a job the node left unanswered. Each can have taken one. */
  readonly takes: number;
}

export interface Evidence {
  readonly jobs: readonly Job[];
  readonly kills: readonly Kill[];
  /** The jobs that are still in their queue. */
  readonly queued: ReadonlySet<string>;
}

/**
 * - `in-flight`: a node died after it had taken the job and before it replied. Kiwi allows that.
 * - `interrupted`: a worker received the job, and then its node died. The library gave up on it.
 * - `lost`: no worker received it, and no kill explains that.
 * - `dropped`: a worker received it, and no kill explains why it did not run.
 * - `stuck`: it is still in its queue.
 */
export type Cause = 'in-flight' | 'interrupted' | 'lost' | 'dropped' | 'stuck';

export const allowedCauses: readonly Cause[] = ['in-flight', 'interrupted'];

export interface MissingJob {
  readonly name: string;
  readonly cause: Cause;
  readonly reason: string;
}

/** How far a node may lag behind the others. The soak leaves more time than this between kills. */
export const lagMs = 1000;
/** How long a worker on a busy machine may need for a job that it has received. */
export const runMs = 5000;

/** Finds the cause of each job that was accepted and never ran. */
export function explainMissing(evidence: Evidence): MissingJob[] {
  const takesLeft = new Map(evidence.kills.map((kill) => [kill, kill.takes]));
  return evidence.jobs
    .filter((job) => job.acceptedAt !== undefined && job.runs === 0)
    .map((job) => ({ name: job.name, ...explain(job, evidence, takesLeft) }));
}

type Explanation = Omit<MissingJob, 'name'>;

function explain(job: Job, evidence: Evidence, takesLeft: Map<Kill, number>): Explanation {
  if (evidence.queued.has(job.name)) return { cause: 'stuck', reason: 'it is still in its queue' };
  if (job.delivery !== undefined) return explainDelivered(job.delivery, evidence.kills);
  const { sentAt } = job;
  if (sentAt === undefined) return { cause: 'lost', reason: 'its push was not seen' };

  // A job may wait in a long queue through several kills. Its turn came at the last of them.
  const endAt = turnEnd(job, evidence) + lagMs;
  const kill = evidence.kills.findLast(({ at }) => at > sentAt && at < endAt);
  const takes = kill === undefined ? 0 : (takesLeft.get(kill) ?? 0);
  if (kill !== undefined && takes > 0) {
    takesLeft.set(kill, takes - 1);
    return {
      cause: 'in-flight',
      reason: `pushed ${relativeTo(kill, sentAt)}, which cut off a take`,
    };
  }
  const nearest = kill ?? evidence.kills.filter(({ at }) => at <= sentAt).at(-1);
  const when = nearest === undefined ? 'before all kills' : relativeTo(nearest, sentAt);
  return { cause: 'lost', reason: `pushed ${when}, and no worker received it` };
}

function explainDelivered(
  { at, node }: NonNullable<Job['delivery']>,
  kills: readonly Kill[],
): Explanation {
  const kill = kills.find((one) => one.node === node && at > one.at - runMs && at < one.at + lagMs);
  return kill === undefined
    ? { cause: 'dropped', reason: `a worker received it from node ${node}, which stayed up` }
    : { cause: 'interrupted', reason: `a worker received it ${relativeTo(kill, at)} of its node` };
}

/**
 * Queues keep their order, so a job had left its queue when the first job behind it was delivered.
 * A later kill cannot have taken it.
 */
function turnEnd({ acceptedAt = Infinity }: Job, { jobs }: Evidence): number {
  return jobs
    .filter(({ sentAt = -Infinity }) => sentAt > acceptedAt)
    .reduce((first, { delivery }) => Math.min(first, delivery?.at ?? Infinity), Infinity);
}

function relativeTo(kill: Kill, time: number): string {
  const ms = Math.abs(time - kill.at).toFixed(1);
  return `${ms} ms ${time < kill.at ? 'before' : 'after'} kill ${kill.number}`;
}
