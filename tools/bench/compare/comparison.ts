// @ts-check
import { writeFileSync } from 'node:fs';
import { clearCodeCache, requireBundle } from '../common/builds.ts';
import { describeEnvironment, newestRedis } from '../common/environment.ts';
import { grouped, say } from '../common/program.ts';
import { renderTable } from '../common/report.ts';
import { inTurn } from '../common/statistics.ts';
import { confidence, geometricMean } from './interval.ts';
import { loads } from './loads.ts';
import { runRound } from './round.ts';
import { compare, figures, verdictOf } from './verdict.ts';

/** @import { Build, Program } from './round.ts' */
/** @import { Comparison, Figure, Ratios, Samples } from './verdict.ts' */
/** @typedef {{ name: string, build: Build | null, rounds: Samples[] }} Side */

/**
 * The options of `runComparison`, for `runProgram`.
 *
 * @param {{ rounds: number, seconds: number, loads: string[] }} defaults
 */
export function comparisonOptions(defaults) {
  return {
    numbers: {
      rounds: [defaults.rounds, 1, 100, 'processes of each server; more narrow the intervals'],
      seconds: [
        defaults.seconds,
        0.01,
        60,
        'of each load on each process; more also warm it up longer',
      ],
    },
    lists: { loads: [Object.keys(loads), 'loads', defaults.loads] },
  };
}

/**
 * Measures a build beside others, and prints and returns its comparison with each.
 *
 * @param {Build} build
 * @param {(Build | null)[]} rivals null is Redis
 * @param {Program} program
 */
export async function runComparison(build, rivals, program) {
  const { options } = program;
  const own = sideOf(build);
  const others = rivals.map(sideOf);
  const sides = [own, ...others];
  for (const side of sides) {
    if (side.build === null) continue;
    await requireBundle(side.build);
    clearCodeCache(side.build);
  }
  const chosen = Object.entries(loads).filter(([name]) => options.loads.includes(name));
  const environment = describeEnvironment();
  const path = `bench-results/compare-${environment.date.slice(0, 19).replaceAll(':', '-')}.json`;
  const beginMs = performance.now();
  for (let round = 0; round < options.rounds; round++) {
    const entrants = sides.map((side) => ({ ...side, samples: (side.rounds[round] = new Map()) }));
    await runRound(inTurn(round, entrants), chosen, program);
    const runs = sides.map(({ name, rounds }) => ({
      name,
      rounds: rounds.map(Object.fromEntries),
    }));
    writeFileSync(path, `${JSON.stringify({ environment, options, runs })}\n`);
    const seconds = grouped((performance.now() - beginMs) / 1000);
    say(`Round ${round + 1} of ${options.rounds} ended after ${seconds} s.`);
  }
  say(`Every run is in ${path}.\n`);
  return others.map((other) => {
    const comparison = compare(own.rounds, other.rounds);
    say(`${own.name} divided by ${other.name}, with ${100 * confidence} % confidence intervals:\n`);
    say(render(own, comparison));
    return comparison;
  });
}

/**
 * @param {Build | null} build
 * @returns {Side}
 */
function sideOf(build) {
  return { name: build?.name ?? `Redis ${newestRedis().version}`, build, rounds: [] };
}

/**
 * @param {Side} own
 * @param {Comparison} comparison
 */
function render({ rounds }, comparison) {
  const rows = [...(rounds[0]?.keys() ?? [])].map((name) => {
    /** @param {Figure} figure */
    const mean = (figure) => geometricMean(rounds.map((one) => one.get(name)?.[figure] ?? NaN));
    return [
      name,
      mean('cpu').toFixed(1),
      grouped(mean('rate')),
      ...cellsOf(comparison.loads.get(name), 2),
    ];
  });
  const { size } = comparison.loads;
  if (size > 1) rows.push([`geometric mean of ${size}`, '', '', ...cellsOf(comparison.mean, 3)]);
  return renderTable([
    ['load', 'µs each', 'per second', ...figures.map(([, label]) => label)],
    ...rows,
  ]);
}

/**
 * @param {Ratios | undefined} ratios
 * @param {number} digits
 */
function cellsOf(ratios, digits) {
  return figures.map(([figure]) => {
    if (ratios === undefined) return '';
    const { ratio, low, high } = ratios[figure];
    const range = high < Infinity ? ` (${low.toFixed(digits)} to ${high.toFixed(digits)})` : '';
    return `${ratio.toFixed(digits)}${range} ${verdictOf(ratios, figure)}`;
  });
}
