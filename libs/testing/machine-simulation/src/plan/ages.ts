import type { SeededRandom } from '@kiwi/kernel/testing';
import { drawAge } from '@kiwi/simulation';
import type { CounterGrowth } from '@kiwi/simulation';
import { defaultStartOfRun } from '../time/scheduler.ts';

const tenYearsMs = 10 * 365.25 * 24 * 3600 * 1000;
const perSecond = (count: number): number => (count * tenYearsMs) / 1000;

/** The counters that only grow. Ten years assume 50,000 writes a second, and the worst mix. */
const counters = {
  index: { tenYears: perSecond(50_000), reach: 60 },
  term: { tenYears: perSecond(1), reach: 3 },
  logSegment: { tenYears: perSecond(3), reach: 2 },
  logFrame: { tenYears: perSecond(50_000), reach: 60 },
  checkpoint: { tenYears: perSecond(10), reach: 3 },
  checkpointSegment: { tenYears: perSecond(30), reach: 3 },
  /** Each FLUSHDB takes a table. */
  table: { tenYears: perSecond(1_000), reach: 20 },
  largeValue: { tenYears: perSecond(1_000), reach: 2 },
  runPage: { tenYears: perSecond(100), reach: 20 },
  batchSequence: { tenYears: perSecond(50_000), reach: 30 },
  /** The serials of receipts and of taken elements. */
  loggedSerial: { tenYears: perSecond(50_000), reach: 5 },
  /** The versions of libraries, feeds and search indexes. */
  definitionVersion: { tenYears: perSecond(100), reach: 2 },
  slotEpoch: { tenYears: perSecond(50), reach: 12 },
  reshardingSerial: { tenYears: perSecond(1), reach: 3 },
  mapVersion: { tenYears: perSecond(10), reach: 3 },
  /** A process's numbers of waits, watchers, uploads, proxies and tickets. */
  serial: { tenYears: perSecond(50_000), reach: 5 },
} satisfies Record<string, CounterGrowth>;

export type Counter = keyof typeof counters | 'generation' | 'uptimeMs' | 'wallClockMs';

/** The value at which each counter begins. With 0, it is left as the bootstrap has made it. */
export type Ages = Readonly<Record<Counter, number>>;

/** What exists only in the memory of a process. */
export type ProcessAges = Pick<Ages, 'serial' | 'uptimeMs'>;

/** Where a counter changes its form, apart from the boundaries that all counters have. */
export const ownBoundaries: Partial<Record<Counter, readonly number[]>> = {
  largeValue: [2 ** 18, 2 ** 29],
  // The ids of the members pass 2^21 and 2^31.
  generation: [3, 2148],
  wallClockMs: [2 ** 31 * 1000, 2 ** 41, 2 ** 32 * 1000, 2 ** 42],
};

function eachCounter(valueOf: (growth: CounterGrowth) => number) {
  const entries = Object.entries(counters).map(([name, growth]) => [name, valueOf(growth)]);
  return Object.fromEntries(entries) as Record<keyof typeof counters, number>;
}

export const noAges: Ages = {
  ...eachCounter(() => 0),
  generation: 0,
  uptimeMs: 0,
  wallClockMs: defaultStartOfRun,
};

export const agesAfterTenYears: Ages = { ...noAges, ...eachCounter(({ tenYears }) => tenYears) };

/**
 * Returns null for a run that stays young, so that its faults meet the end of the bootstrap.
 * @param busyMs for how long the clients work at least
 */
export function drawAges(random: SeededRandom, busyMs: number): Ages | null {
  if (random.chance(0.25)) return null;
  const below = (counter: Counter, distance: number): number =>
    random.pick(ownBoundaries[counter] ?? []) - distance;
  const inTenYears = defaultStartOfRun + tenYearsMs;
  return {
    ...eachCounter((growth) => drawAge(random, growth)),
    ...(random.chance(0.3) && { largeValue: below('largeValue', 1) }),
    // The last one leaves room for the changes of a run below the limit of 4,293.
    generation: random.pick([0, below('generation', 1), below('generation', 1), 4_200]),
    uptimeMs: drawAge(random, { tenYears: tenYearsMs, reach: busyMs }),
    // The bootstrap and the restart take a few seconds.
    wallClockMs: random.chance(0.2)
      ? inTenYears
      : below('wallClockMs', 3_000 + random.integer(0, busyMs)),
  };
}

/**
 * The first start of a machine is for the bootstrap. From then on, old and young processes take
 * turns, because a cluster has both.
 */
export function processAgesOf(ages: Ages | null, starts: number): ProcessAges {
  return ages !== null && starts % 2 === 0 ? ages : noAges;
}
