import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { startChild } from '@kiwi/test-cluster';
import type { RunningProgram } from '@kiwi/test-cluster';
import { pathOf, pythonOf } from '../../../../harness/programs.ts';
import type { Place, QueueKind, Reports, Running } from '../queue-kind.ts';
import { repeat } from '../queue-kind.ts';

const folder = fileURLToPath(new URL('../../../../../queue-programs', import.meta.url));
const restartMs = 3000;

const urlOf = ({ port, database }: Place): string => `redis://127.0.0.1:${port}/${database}`;

/** Runs a worker in `queue-programs`, and restarts it when it ends, like a service manager. */
function runWorker(program: string, args: readonly string[], place: Place): Running {
  let run: ProgramRun | null = null;
  const step = async (): Promise<void> => {
    run = new ProgramRun(program, args, place);
    await run.ended;
    // After the last run, this pause must not keep the process alive.
    await setTimeout(restartMs, undefined, { ref: false });
  };
  return repeat(step, async () => run?.stop());
}

/** Runs a program in `queue-programs` that pushes jobs. */
function runProducer(
  [program, script]: readonly [string, string],
  place: Place,
  { prefix, pauseMs }: { prefix: string; pauseMs: number },
): Running {
  return new ProgramRun(program, [script], place, { JOB_PREFIX: prefix, PAUSE_MS: `${pauseMs}` });
}

class ProgramRun implements Running {
  readonly ended: Promise<void>;
  readonly #child: RunningProgram;

  constructor(program: string, args: readonly string[], place: Place, env: NodeJS.ProcessEnv = {}) {
    this.#child = startChild(program, args, {
      cwd: folder,
      env: { ...process.env, ...env, REDIS_URL: urlOf(place), PYTHONDONTWRITEBYTECODE: '1' },
    });
    for (const input of [this.#child.stdout, this.#child.stderr]) {
      createInterface({ input }).on('line', (line) => pass(line, place.reports));
    }
    this.ended = new Promise((resolve) => {
      this.#child.once('close', () => {
        if (!this.#child.killed) place.reports.exited();
        resolve();
      });
    });
  }

  /** Celery's children end with their parent, and RQ's with their job. */
  stop(): Promise<void> {
    this.#child.kill('SIGKILL');
    return this.ended;
  }
}

function pass(line: string, reports: Reports): void {
  const [, event, job = '', reason = ''] = /^(\w+) (job-\S+) (.*)$/.exec(line) ?? [];
  if (event === 'accepted') reports.accepted(job);
  else if (event === 'refused') reports.refused(job, reason);
  else if (event === 'completed') reports.completed(job);
  else reports.printed(line);
}

export const celery: QueueKind = {
  name: 'celery',
  workers: 3,
  pauseMs: 200,
  take: /brpop/i,
  queues: ['celery'],
  // Celery returns these jobs to the queue after an hour.
  records: ['unacked'],
  retries: true,
  mayHang: true,
  work: (place) => {
    // Workers on one host need different names.
    const args = ['--app', 'celery_jobs', 'worker', '--hostname', `worker-${place.port}`];
    return runWorker(pathOf('celery'), args, place);
  },
  produce: (place, prefix) =>
    runProducer([pythonOf('celery'), 'celery_jobs.py'], place, { prefix, pauseMs: celery.pauseMs }),
};

export const rq: QueueKind = {
  name: 'rq',
  workers: 3,
  // A worker forks for every job, so it is slower than the others.
  pauseMs: 400,
  take: /lmove/i,
  queues: ['rq:queue:default'],
  // RQ moves the jobs of the first two to the third when it finds them abandoned.
  records: ['rq:queue:default:intermediate', 'rq:wip:default', 'rq:failed:default'],
  retries: true,
  work: (place) => runWorker(pathOf('rq'), ['worker', '--url', urlOf(place)], place),
  produce: (place, prefix) =>
    runProducer([pythonOf('rq'), 'rq_jobs.py'], place, { prefix, pauseMs: rq.pauseMs }),
};

export const sidekiq: QueueKind = {
  name: 'sidekiq',
  workers: 3,
  pauseMs: 100,
  take: /brpop/i,
  queues: ['queue:default'],
  records: ['retry', 'dead'],
  retries: true,
  work: (place) => runWorker(pathOf('sidekiq'), ['--require', './sidekiq_jobs.rb'], place),
  produce: (place, prefix) =>
    runProducer([pathOf('ruby'), 'sidekiq_jobs.rb'], place, { prefix, pauseMs: sidekiq.pauseMs }),
};
