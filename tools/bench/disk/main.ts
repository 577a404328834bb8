// Measures a node whose data is larger than its memory, beside Kvrocks: npm run bench -- disk.
import { messageOf } from '../../common/errors.ts';
import { namesOf } from '../../common/lists.ts';
import { grouped, megabytes, runProgram, say } from '../common/program.ts';
import { measureColdReads } from './cold.ts';
import { fillServers, reportFiles } from './fill.ts';
import { measureHotKeys } from './hot.ts';
import { measureJobs } from './jobs.ts';
import { withoutPageCache } from './page-cache.ts';
import { fillValues, measureColdPieces } from './pieces.ts';
import { memoryTargets, Trial } from './trial.ts';
import { types } from './values.ts';

const loads = { hot: measureHotKeys, cold: measureColdReads };
const ofKeys = ['fill', ...Object.keys(loads)];
const largeValues = {
  values: ['Large values', measureValues],
  jobs: ['Scheduled jobs', measureJobs],
} as const;

const definition = {
  command: 'bench -- disk',
  summary:
    'Fills a node with more keys of 100 bytes than its budget of memory holds. Measures its memory,\n' +
    'hot and cold keys, and files, beside Kvrocks with synced writes if it is on the PATH.\n' +
    'With --only values,jobs it measures a large hash, set and sorted set, and a schedule of jobs.\n' +
    'It needs python3, which keeps the files out of the page cache while keys should be cold.',
  numbers: {
    keys: [40_000_000, 1_000, 1e10, 'keys, of which 3 % are hot'],
    elements: [2_000_000, 100_000, 5e7, 'elements of 1 kB in each large value'],
    jobs: [20_000_000, 1_000, 1e9, 'scheduled jobs'],
    scale: [1, 0.001, 100, 'multiplies these numbers and the budget'],
    rounds: [3, 1, 100, 'rounds of each rate, after one that warms the servers up'],
    seconds: [1, 0.1, 600, 'duration of an average run'],
  },
  texts: {
    memory: ['512mb', 'the budget; none starts the node without one'],
    against: [null, 'compare a node without a budget with another checkout, which is built'],
  },
  lists: {
    only: [[...ofKeys, 'values', 'jobs'], 'measurements', ofKeys],
    types: [namesOf(types), 'the large values'],
  },
  switches: {
    'without-kvrocks': 'leave Kvrocks out',
  },
} as const;

await runProgram(definition, async (tools) => {
  const trial = new Trial(tools);
  const { options, card } = trial;
  const budget = options.memory === 'none' ? 'no budget' : `a budget of ${megabytes(trial.budget)}`;
  // A missing python3 must show before the long fill.
  await withoutPageCache([], async () => undefined);
  say(`Rates and latencies are medians of ${options.rounds} rounds.`);
  say("In parentheses: Kiwi's figure divided by the other one.");
  if (options.only.some((name) => ofKeys.includes(name))) {
    await trial.startKvrocks();
    card.section(`${grouped(trial.keys.all.keys)} keys with ${budget}`);
    await measureKeys(trial);
  }
  trial.memoryTarget = memoryTargets.manual;
  for (const [name, [title, step]] of Object.entries(largeValues)) {
    if (!options.only.includes(name)) continue;
    await trial.startKvrocks();
    trial.node = await trial.startKiwi('node', trial.flags);
    card.section(`${title} with ${budget}`);
    await attempt(trial, name, step);
    for (const server of trial.stores) await trial.remove(server);
  }
  card.summarize();
});

async function measureKeys(trial: Trial) {
  const { options, card, keys } = trial;
  await fillServers(trial);
  const chosen = namesOf(loads).filter((name) => options.only.includes(name));
  for (const name of chosen) await attempt(trial, name, loads[name]);
  if (chosen.length > 0) {
    trial.reportMemory('most memory of the node so far', trial.node.memory().highest);
    reportFiles(trial);
  }
  await trial.remove(trial.inMemory);
  await attempt(trial, 'the check of the values', async () => {
    for (const { port } of trial.stores) await keys.all.verify(port);
    card.add(['a sample of the values', 'correct']);
  });
  for (const server of trial.stores) await trial.remove(server);
}

async function measureValues(trial: Trial) {
  const { card, values } = trial;
  await fillValues(trial);
  await measureColdPieces(trial);
  await values.verify(trial.node.port);
  card.add(['all elements', 'correct']);
  trial.reportMemory('most memory of the node so far', trial.node.memory().highest);
}

/** A step that fails ends only itself, because the fill before it has taken minutes. */
async function attempt(trial: Trial, name: string, step: (trial: Trial) => Promise<void>) {
  try {
    await step(trial);
  } catch (error) {
    trial.card.add([name, 'FAILED'], { text: 'no error', isMet: false });
    say(messageOf(error));
    process.exitCode = 1;
  }
}
