import { writeFileSync } from 'node:fs';
import { clearCodeCache, requireBundle } from '../common/builds.ts';
import type { Build } from '../common/builds.ts';
import { describeEnvironment, newestRedis, resultsPath } from '../common/environment.ts';
import { grouped, say } from '../common/program.ts';
import type { Program } from '../common/program.ts';
import { renderTable } from '../common/report.ts';
import { inTurn } from '../common/statistics.ts';
import { confidence, geometricMean } from './interval.ts';
import { loads } from './loads.ts';
import { runRound } from './round.ts';
import type { ComparedOptions } from './round.ts';
import { compare, figures, verdictOf } from './verdict.ts';
import type { Comparison, Figure, Ratios, Samples } from './verdict.ts';

interface Side {
  name: string;
  build: Build | null;
  rounds: Samples[];
}

/** The options of `runComparison`, for `runProgram`. */
export function comparisonOptions(defaults: { rounds: number; seconds: number; loads: string[] }) {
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
  } as const;
}

/**
 * Measures a build beside others, and prints and returns its comparison with each.
 *
 * @param rivals null is Redis
 */
export async function runComparison(
  build: Build,
  rivals: (Build | null)[],
  program: Program<ComparedOptions>,
) {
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
  const path = `${resultsPath('compare', environment)}.json`;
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

function sideOf(build: Build | null): Side {
  return { name: build?.name ?? `Redis ${newestRedis().version}`, build, rounds: [] };
}

function render({ rounds }: Side, comparison: Comparison) {
  const rows = [...(rounds[0]?.keys() ?? [])].map((name) => {
    const mean = (figure: Figure) =>
      geometricMean(rounds.map((one) => one.get(name)?.[figure] ?? NaN));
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

function cellsOf(ratios: Ratios | undefined, digits: number) {
  return figures.map(([figure]) => {
    if (ratios === undefined) return '';
    const { ratio, low, high } = ratios[figure];
    const range = high < Infinity ? ` (${low.toFixed(digits)} to ${high.toFixed(digits)})` : '';
    return `${ratio.toFixed(digits)}${range} ${verdictOf(ratios, figure)}`;
  });
}
