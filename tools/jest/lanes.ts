import { EventEmitter, once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Test } from 'jest-runner';

const laneNames = ['clusters', 'libraries', 'light'] as const;
type Lane = (typeof laneNames)[number];

/** A cluster of real processes under load keeps this many cores busy. */
const coresPerCluster = 2;
/** `@kiwi/test-cluster` divides its ports into this many ranges, one for each running spec. */
const portRanges = 4;
/** These specs of kiwi-e2e put no load on a cluster while they watch the clock. */
const lightSpecs = [
  /^(deployment(?!.pods)|docs|examples|oracle|package|quick-start|releases|users)\b/,
  /^(determinism|heap-estimates|backup.s3|feeds.feed-operation|security(?!.tls|.members))\b/,
  /^(migration.import-export|shards.moving-data|operation.(command-line|data-limit|full-disk))\b/,
];
/** These take longest. If one started last, the other workers would have nothing to do. */
const longSpecs =
  /\b(kiwi-package|(machines|mutants)-suite|stored-data)\.slow\b|\bmachines\.spec\b/;

/** The folder in `libs` of a quick spec. */
const topicOf = ({ path }: Test) => /\blibs.(\w+)(?!.*\.slow\.)/.exec(path)?.[1];

function laneOf({ path }: Test): Lane {
  const [, name] = path.split(/[/\\]kiwi-e2e[/\\]src[/\\]/);
  if (name === undefined) return 'libraries';
  return lightSpecs.some((pattern) => pattern.test(name)) ? 'light' : 'clusters';
}

/**
 * Chooses the next spec whenever a worker is free. Clusters that compete for the same cores miss
 * their heartbeats and time limits, so only one runs for every two cores. Their specs also wait a
 * lot, and the other workers use that time. Libraries mostly compute and light specs often wait, so
 * they mix best when a worker takes from the lane in which the fewest run.
 */
export class Lanes {
  readonly #waiting: Record<Lane, Test[]> = { clusters: [], libraries: [], light: [] };
  readonly #running = { clusters: 0, libraries: 0, light: 0 };
  readonly #events = new EventEmitter().setMaxListeners(0);
  readonly #clustersMax: number;
  /** The topics of the running specs, and that of the spec whose worker has just become free. */
  readonly #busyTopics = new Set<string | undefined>();
  #lastTopic: string | undefined;

  constructor(tests: readonly Test[], cores: number) {
    for (const test of tests) {
      const lane = this.#waiting[laneOf(test)];
      if (longSpecs.test(test.path)) lane.unshift(test);
      else lane.push(test);
    }
    this.#clustersMax = Math.floor(cores / coresPerCluster);
  }

  async take(): Promise<Test> {
    // Jest frees a worker a moment before it reports the end of its spec.
    await nextTurn();
    for (;;) {
      const [lane] = laneNames
        .filter((name) => this.#canStart(name))
        .sort((a, b) => this.#running[a] - this.#running[b]);
      if (lane !== undefined) {
        this.#running[lane]++;
        return this.#takeFrom(this.#waiting[lane]);
      }
      await once(this.#events, 'end');
    }
  }

  end(test: Test): void {
    this.#running[laneOf(test)]--;
    this.#lastTopic = topicOf(test);
    this.#busyTopics.delete(this.#lastTopic);
    this.#events.emit('end');
  }

  /** A worker stays with its topic, so that others need not load and optimize that code too. */
  #takeFrom(tests: Test[]): Test {
    const test =
      tests.find((one) => this.#lastTopic && topicOf(one) === this.#lastTopic) ??
      tests.find((one) => !this.#busyTopics.has(topicOf(one))) ??
      (tests[0] as Test);
    if (topicOf(test)) this.#busyTopics.add(topicOf(test));
    tests.splice(tests.indexOf(test), 1);
    return test;
  }

  #canStart(lane: Lane): boolean {
    const { clusters, light } = this.#running;
    if (this.#waiting[lane].length === 0) return false;
    if (lane === 'libraries') return true;
    return clusters + light < portRanges && (lane === 'light' || clusters < this.#clustersMax);
  }
}
