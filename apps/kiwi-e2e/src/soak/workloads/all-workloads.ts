import { chosen } from '../stage/plan.ts';
import type { Plan } from '../stage/plan.ts';
import type { Workload } from '../stage/workload.ts';
import { AgentRun } from './agent/agent-run.ts';
import { cacheRun } from './cache/cache-run.ts';
import { ChurnRun } from './churn/churn-run.ts';
import { FeedRun } from './feeds/feed-run.ts';
import { FillRun } from './fill/fill-run.ts';
import { FollowRun } from './follow/follow-run.ts';
import { serverOf } from './follow/redis-server.ts';
import { ReplicaRun } from './follow/replica-run.ts';
import { JobRun } from './jobs/job-run.ts';
import { OnceRun } from './once/once-run.ts';
import { PushRun } from './pushes/push-run.ts';
import { allPushers } from './pushes/pushers.ts';
import { bullmq } from './queues/kinds/bullmq.ts';
import { plain } from './queues/kinds/plain.ts';
import { celery, rq, sidekiq } from './queues/kinds/program.ts';
import { QueueRun } from './queues/queue-run.ts';
import { RegisterRun } from './registers/register-run.ts';
import { SearchRun } from './search/search-run.ts';
import { WriteRun } from './writes/write-run.ts';

const debugFlags = ['--enable-debug-command=yes'];
const pushers = Object.fromEntries(allPushers.map((pusher) => [pusher.name, pusher]));

const pushersOf = (plan: Plan) =>
  [...new Set(plan.pushers)].map((name) => chosen('pushers', pushers, name));
const queuesOf = (plan: Plan) =>
  [...new Set(plan.queues)].map((name) =>
    chosen('queues', { plain, bullmq, sidekiq, celery, rq }, name),
  );

/** Looks up the libraries and the server that a plan names, which throws for an unknown name. */
export const programsOf = (plan: Plan) => [pushersOf(plan), queuesOf(plan), serverOf(plan)];

const alone = ({ workloads, during, shards }: Plan, reason: string) =>
  (workloads.length > 1 || during !== 'none' || shards[0] !== 1) &&
  `${reason}, so it takes no other workload, no operation and no shards`;

const only = ({ faults, rollingRestarts }: Plan, fault: string, reason: string) =>
  (rollingRestarts > 0 || faults.some((name) => name !== fault)) &&
  `${reason}, so its only fault is ${fault}`;

export const allWorkloads: Readonly<Record<string, Workload>> = {
  writes: { standalone: true, create: (stage) => [new WriteRun(stage)] },
  registers: { standalone: true, create: (stage) => [new RegisterRun(stage)] },
  pushes: { create: (stage) => pushersOf(stage.plan).map((one) => new PushRun(stage, one)) },
  search: { standalone: true, create: (stage) => [new SearchRun(stage)] },
  feeds: { create: (stage) => [new FeedRun(stage)] },
  agent: { create: (stage) => [new AgentRun(stage)] },
  queues: {
    isPinned: true,
    objection: ({ faults }) =>
      faults.includes('crash') &&
      'must know which kill took a job, but those of the fault crash overlap',
    create: (stage) => queuesOf(stage.plan).map((kind) => new QueueRun(stage, kind)),
  },
  jobs: { isPinned: true, create: (stage) => [new JobRun(stage)] },
  churn: {
    standalone: true,
    objection: ({ during }) => during !== 'growth' && 'needs --during=growth',
    create: (stage) => [new ChurnRun(stage)],
  },
  fill: {
    flags: debugFlags,
    objection: (plan) => alone(plan, 'fills the nodes'),
    create: (stage) => [new FillRun(stage)],
  },
  cache: {
    standalone: true,
    flags: ['--maxmemory-policy=allkeys-lru'],
    objection: (plan) =>
      alone(plan, 'evicts any key') ||
      only(plan, 'pause', 'measures one process') ||
      (plan.nodes > 1 && 'needs --nodes=1'),
    create: (stage) => [cacheRun(stage)],
  },
  follow: {
    flags: debugFlags,
    objection: (plan) => alone(plan, 'makes the cluster a copy of Redis'),
    create: (stage) => [new FollowRun(stage)],
  },
  replica: {
    flags: debugFlags,
    objection: (plan) =>
      alone(plan, 'compares all data with Redis') ||
      only(plan, 'kill', 'moves Redis when its node dies'),
    create: (stage) => [new ReplicaRun(stage)],
  },
  // It comes last, so that no other workload delays a fault until its burst is over.
  once: {
    create: (stage) => [new OnceRun(stage)],
  },
};
