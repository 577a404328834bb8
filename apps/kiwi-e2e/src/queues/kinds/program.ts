import { realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { findProgram } from '@kiwi/test-needs';
import type { Program } from '@kiwi/test-needs';
import { startChild } from '../../harness/child-process.ts';
import type { RunningProgram } from '../../harness/child-process.ts';
import { sleep } from '../../harness/wait-until.ts';
import type { Place, Reports, Running } from '../queue-kind.ts';
import { repeat } from './repeat.ts';

const folder = fileURLToPath(new URL('../../../queue-programs', import.meta.url));
const restartMs = 1000;

export function pathOf(program: Program): string {
  const path = findProgram(program);
  if (path !== null) return path;
  throw new Error(`${program} is missing: run "sudo tools/test-programs/install.sh" first`);
}

/** The Python whose environment has this program. */
export const pythonOf = (program: Program): string =>
  join(dirname(realpathSync(pathOf(program))), 'python3');

export const urlOf = ({ port, database }: Place): string => `redis://127.0.0.1:${port}/${database}`;

/** Runs a worker in `queue-programs`, and restarts it when it ends, like a service manager. */
export function runWorker(program: string, args: readonly string[], place: Place): Running {
  let run: ProgramRun | null = null;
  const step = async (): Promise<void> => {
    run = new ProgramRun(program, args, place);
    await run.ended;
    await sleep(restartMs);
  };
  return repeat(step, async () => run?.stop());
}

/** Runs a program in `queue-programs` that pushes jobs. */
export function runProducer(
  [program, script]: readonly [string, string],
  place: Place,
  { prefix, pauseMs }: { prefix: string; pauseMs: number },
): Running {
  return new ProgramRun(program, [script], place, { JOB_PREFIX: prefix, PAUSE_MS: `${pauseMs}` });
}

class ProgramRun implements Running {
  readonly ended: Promise<void>;
  readonly #child: RunningProgram;
  #isStopped = false;

  constructor(program: string, args: readonly string[], place: Place, env: NodeJS.ProcessEnv = {}) {
    this.#child = startChild(program, args, {
      cwd: folder,
      env: { ...process.env, ...env, REDIS_URL: urlOf(place), PYTHONDONTWRITEBYTECODE: '1' },
      // Workers fork. A process group of their own lets one signal end them all.
      detached: true,
    });
    for (const input of [this.#child.stdout, this.#child.stderr]) {
      createInterface({ input }).on('line', (line) => pass(line, place.reports));
    }
    this.#child.once('exit', () => {
      if (!this.#isStopped) place.reports.exited();
      this.#killGroup();
    });
    this.ended = new Promise((resolve) => this.#child.once('close', () => resolve()));
  }

  stop(): Promise<void> {
    this.#killGroup();
    return this.ended;
  }

  #killGroup(): void {
    const { pid } = this.#child;
    if (this.#isStopped || pid === undefined) return;
    this.#isStopped = true;
    try {
      process.kill(-pid, 'SIGKILL');
    } catch {
      // The group has no process left.
    }
  }
}

function pass(line: string, reports: Reports): void {
  const [, event, job = '', reason = ''] = /^(\w+) (job-\S+) (.*)$/.exec(line) ?? [];
  if (event === 'accepted') reports.accepted(job);
  else if (event === 'refused') reports.refused(job, reason);
  else if (event === 'completed') reports.completed(job);
  else reports.printed(line);
}
