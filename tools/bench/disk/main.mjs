// Measures a node whose data is larger than its memory, beside Kvrocks: npm run bench -- disk.
import { grouped, megabytes, runProgram, say } from '../common/program.mjs';
import { measureColdReads, measureColdWrites } from './cold.mjs';
import { measureCollections } from './collections.mjs';
import { measureCheckpoint, measureExport, measureRestore, measureTransfer } from './copies.mjs';
import { fillServers, reportFiles } from './fill.mjs';
import { measureHotKeys } from './hot.mjs';
import { withoutPageCache } from './page-cache.mjs';
import { measureRestarts } from './restart.mjs';
import { Trial } from './trial.mjs';

const loads = { hot: measureHotKeys, cold: measureColdReads, overwrites: measureColdWrites };
const copies = {
  checkpoint: measureCheckpoint,
  export: measureExport,
  transfer: measureTransfer,
  restore: measureRestore,
};

const definition = {
  command: 'bench -- disk',
  summary:
    'Fills a node with more keys of 100 bytes than its budget of memory holds. Measures its memory,\n' +
    'hot and cold keys, files and restarts, beside Kvrocks with synced writes if it is on the PATH.\n' +
    'It needs python3, which keeps the files out of the page cache while keys should be cold.',
  numbers: {
    keys: [40_000_000, 1_000, 1e10, 'keys, of which 3 % are hot'],
    scale: [1, 0.001, 100, 'multiplies the keys and the budget'],
    rounds: [3, 1, 100, 'rounds of each rate, after one that warms the servers up'],
    seconds: [1, 0.1, 600, 'duration of an average run'],
  },
  texts: {
    memory: ['512mb', 'the budget; none starts the node without one'],
    against: [null, 'compare a node without a budget with another checkout, which is built'],
  },
  lists: {
    only: [['fill', ...Object.keys(loads), 'restart', 'collections'], 'measurements'],
    with: [Object.keys(copies), 'long measurements to add, or all', []],
  },
  switches: {
    'without-kvrocks': 'leave Kvrocks out',
  },
};

await runProgram(definition, async (tools) => {
  const trial = new Trial(tools);
  const { options, card } = trial;
  const budget = options.memory === 'none' ? 'no budget' : `a budget of ${megabytes(trial.budget)}`;
  // A missing python3 must show before the long fill.
  await withoutPageCache([]);
  say(`Rates and latencies are medians of ${options.rounds} rounds.`);
  say("In parentheses: Kiwi's figure divided by the other one.");
  if (options.with.length > 0 || options.only.some((name) => name !== 'collections')) {
    await trial.startKvrocks();
    card.section(`${grouped(trial.keys.all.keys)} keys with ${budget}`);
    await measureKeys(trial);
  }
  if (options.only.includes('collections')) {
    card.section(`A list and a stream with ${budget}`);
    await attempt(trial, 'collections', measureCollections);
  }
  card.summarize();
});

async function measureKeys(trial) {
  const { options, card, keys } = trial;
  await fillServers(trial);
  const chosen = Object.keys(loads).filter((name) => options.only.includes(name));
  for (const name of chosen) await attempt(trial, name, loads[name]);
  if (chosen.length > 0) {
    trial.reportMemory('most memory of the node so far', trial.node.memory().highest);
    reportFiles(trial);
  }
  await trial.remove(trial.inMemory);
  if (options.only.includes('restart')) await attempt(trial, 'restart', measureRestarts);
  for (const name of options.with) await attempt(trial, name, copies[name]);
  await attempt(trial, 'the check of the values', async () => {
    for (const { port } of trial.stores) await keys.all.verify(port);
    card.add(['a sample of the values', 'correct']);
  });
  for (const server of trial.stores) await trial.remove(server);
}

/** A step that fails ends only itself, because the fill before it has taken minutes. */
async function attempt(trial, name, step) {
  try {
    await step(trial);
  } catch (error) {
    trial.card.add([name, 'FAILED'], { text: 'no error', isMet: false });
    say(error.message);
    process.exitCode = 1;
  }
}
