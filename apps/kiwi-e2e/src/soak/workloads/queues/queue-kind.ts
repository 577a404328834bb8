import { sleep } from '@kiwi/test-cluster';

/** What producers and workers report. It never passes through Kiwi. */
export interface Reports {
  accepted(job: string): void;
  refused(job: string, reason: string): void;
  completed(job: string): void;
  /** A program has ended by itself, and starts again. */
  exited(): void;
  /** Anything else that a library says. */
  printed(line: string): void;
}

/** Where a producer or a worker connects on 127.0.0.1, and where it reports. */
export interface Place {
  readonly port: number;
  readonly database: number;
  readonly reports: Reports;
}

/** A producer or a worker. */
export interface Running {
  stop(): Promise<void>;
}

/** A library for job queues, with its default settings. */
export interface QueueKind {
  readonly name: string;
  readonly workers: number;
  /** The time that each producer waits between two jobs. */
  readonly pauseMs: number;
  /** Matches the requests with which a worker asks for a job. */
  readonly take: RegExp;
  /** Keys whose jobs will run soon. */
  readonly queues: readonly string[];
  /** Keys in which the library keeps jobs that were taken and have not succeeded. */
  readonly records: readonly string[];
  /** Whether the library pushes or runs a job again when it does not know the outcome. */
  readonly retries: boolean;
  /** Whether a worker may stop asking for jobs after it has lost its connection. */
  readonly mayHang?: boolean;
  work(place: Place): Running;
  /** Pushes one job after the other, with names that begin with `prefix`. */
  produce(place: Place, prefix: string): Running;
}

/**
 * A job's name is its whole content, and its id where the library lets the producer choose one.
 * All names are equally long, so one can be found in any encoding that keeps text as it is.
 */
export const jobPrefix = (producer: number): string => `job-${producer}-`;

const jobName = (prefix: string, number: number): string =>
  prefix + String(number).padStart(7, '0');

export const jobsIn = (text: string): string[] => text.match(/job-\d-\d{7}/g) ?? [];

/** Runs `step` again and again. `close` must end a step that waits. */
export function repeat(step: () => Promise<void>, close: () => Promise<void>): Running {
  const stopped = new AbortController();
  void (async () => {
    while (!stopped.signal.aborted) await step();
  })();
  return {
    stop: () => {
      stopped.abort();
      return close();
    },
  };
}

/** The step of a producer: it pushes the next job, reports the outcome, and pauses. */
export function pushNext(
  push: (job: string) => Promise<unknown>,
  { prefix, pauseMs, reports }: { prefix: string; pauseMs: number; reports: Reports },
): () => Promise<void> {
  let number = 0;
  return async () => {
    const job = jobName(prefix, number++);
    try {
      await push(job);
      reports.accepted(job);
    } catch (error) {
      reports.refused(job, String(error));
    }
    await sleep(pauseMs);
  };
}
