// Measures Kiwi with the data of real applications, beside Redis: npm run bench -- datasets.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../../cluster/free-ports.mjs';
import { grouped, runProgram, say } from '../common/program.mjs';
import { Comparison } from './comparison.mjs';
import { contestantsOf } from './contestants.mjs';
import { measureRow, measurements } from './measure-row.mjs';
import { rows } from './rows.mjs';

const definition = {
  command: 'bench -- datasets',
  summary:
    'Fills one Kiwi node and the newest redis-server on the PATH (appendfsync always) with the same\n' +
    'data. Compares their memory, their writes to random keys from 50 clients, and their restart.\n' +
    'At full size, each server needs up to 4 GB of memory.',
  numbers: {
    scale: [1, 0.001, 10, 'multiplies the number of keys'],
    rounds: [3, 1, 100, 'rounds of each rate, after one that warms the servers up'],
    seconds: [1, 0.1, 600, 'duration of an average run'],
    'idle-seconds': [10, 0, 3600, 'how long the memory may settle after the fill'],
  },
  lists: {
    rows: [Object.keys(rows), 'data sets'],
    only: [measurements, 'measurements'],
  },
  paths: { against: 'also measure the Kiwi of another checkout, which is built' },
  switches: {
    'without-redis': 'leave Redis out, and with it most targets',
    tuned: 'start Kiwi with the flags for Node.js from docs/performance.md',
    profile: "also write CPU profiles of Kiwi's writes to bench-results",
  },
};

await runProgram(definition, async ({ options, directory, cleanup }) => {
  const contestants = contestantsOf(options);
  const card = new Comparison(contestants);
  say(`Rates, p99 and processor times are medians of ${options.rounds} rounds.`);
  say("In parentheses: Kiwi's figure divided by this one. Targets refer to Redis.");
  const startAll = async (name) => {
    const ports = await freePorts(contestants.length);
    const servers = contestants.map(({ create }, i) =>
      create(ports[i], join(directory, name, `${i}`)),
    );
    for (const server of servers) cleanup(() => server.kill());
    for (const server of servers) await server.start();
    return servers;
  };
  // These stay empty. A node's size right after its start includes garbage that V8 returns later.
  const empty = await startAll('empty');
  for (const name of options.rows) {
    const [what, full] = rows[name];
    const dataset = full.scaled(options.scale);
    const servers = await startAll(name);
    card.section(`${grouped(dataset.keys)} ${what} (${name})`);
    await measureRow({ name, dataset, servers, empty, card, options });
    for (const server of servers) await server.kill();
    rmSync(join(directory, name), { recursive: true });
  }
  card.summarize();
});
