// Measures what a user gets from a server under a lasting load: npm run bench -- sustained.
import { writeFileSync } from 'node:fs';
import { namesOf } from '../../common/lists.ts';
import { buildHelp, buildsOf } from '../common/builds.ts';
import type { Build } from '../common/builds.ts';
import {
  describeEnvironment,
  kvrocksVersion,
  newestRedis,
  resultsPath,
} from '../common/environment.ts';
import type { OptionsOf } from '../common/options.ts';
import { runProgram, say } from '../common/program.ts';
import type { Program } from '../common/program.ts';
import { inTurn } from '../common/statistics.ts';
import { renderChart } from './chart.ts';
import { loads } from './loads.ts';
import type { LoadName } from './loads.ts';
import { legend, renderResult, summarize, titleOf } from './results.ts';
import type { Entrant } from './results.ts';
import { runTrial } from './trial.ts';
import type { Contender } from './trial.ts';

/** Kvrocks syncs after each command of a pipeline, so a whole load would take it very long. */
const kvrocksShare = 1 / 50;

const definition = {
  command: 'bench -- sustained',
  summary:
    'Starts each server alone and empty, Kiwi as plain `kiwi serve`, and loads it without a pause.\n' +
    `The rival is the newest redis-server on the PATH, with appendfsync always.\n${buildHelp}`,
  numbers: {
    scale: [1, 0.001, 100, 'multiplies the numbers of keys and requests'],
    rounds: [1, 1, 100, 'runs of each load on each server; five times as many for the start'],
    clients: [50, 1, 10_000, 'connections, except for BullMQ'],
  },
  lists: {
    loads: [namesOf(loads), 'loads'],
    nodes: [['1', '3'], 'sizes of the cluster, whose leader gets the load'],
  },
  texts: {
    kiwi: ['.', 'the build to measure'],
    against: [null, 'other builds to compare with, separated by commas'],
  },
  switches: {
    'without-redis': 'leave Redis out',
    'with-kvrocks': 'add Kvrocks with synced writes, which gets a fiftieth of each load',
    profile: "write a CPU profile of the leader's main thread to bench-results, which slows it",
  },
} as const;

await runProgram(definition, async (program) => {
  const { options } = program;
  const builds = buildsOf(options.kiwi, options.against);
  const environment = describeEnvironment();
  const path = resultsPath('bench', environment);
  const results = [];
  say(`${legend}\n`);
  for (const load of options.loads) {
    results.push(...(await compare(load, builds, program)));
    // After every load, because a whole run is long and may be interrupted.
    writeFileSync(`${path}.json`, `${JSON.stringify({ environment, options, results })}\n`);
    writeFileSync(`${path}.html`, renderChart({ environment, options, results }));
  }
  say(`Every run is in ${path}.json, and a chart in ${path}.html.`);
});

/** Prints and returns a result for each size of the cluster. All share the runs of Redis. */
async function compare(
  load: LoadName,
  builds: Build[],
  program: Program<OptionsOf<typeof definition>>,
) {
  const { options } = program;
  const { scale, clients } = options;
  const sizes = options.nodes.map(Number);
  const entrants: (Entrant & Contender & { scale?: number })[] = sizes.flatMap((nodes) =>
    builds.map((build, i) => {
      return { name: build.name, build, nodes, profile: options.profile && i === 0, rounds: [] };
    }),
  );
  if (!options['without-redis']) {
    entrants.push({ name: `Redis ${newestRedis().version}`, rival: 'redis', rounds: [] });
  }
  // A share of BullMQ's jobs would measure only the start of its client.
  if (options['with-kvrocks'] && !load.startsWith('bullmq')) {
    const name = `Kvrocks ${kvrocksVersion()}`;
    entrants.push({ name, rival: 'kvrocks', scale: scale * kvrocksShare, rounds: [] });
  }
  for (let round = 0; round < options.rounds * (load === 'start' ? 5 : 1); round++) {
    for (const entrant of inTurn(round, entrants)) {
      entrant.rounds.push(await runTrial({ load, scale, clients, ...entrant }, program));
    }
  }
  return sizes.map((nodes) => {
    const compared = entrants.filter((entrant) => 'rival' in entrant || entrant.nodes === nodes);
    const result = { title: titleOf(load, nodes), rows: summarize(compared), runs: compared };
    say(renderResult(result));
    return result;
  });
}
