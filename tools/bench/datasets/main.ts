// Measures Kiwi with the data of real applications, beside Redis: npm run bench -- datasets.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '@kiwi/test-cluster';
import { at, namesOf } from '../../common/lists.ts';
import { buildHelp, buildOf } from '../common/builds.ts';
import { newestRedis } from '../common/environment.ts';
import type { OptionsOf } from '../common/options.ts';
import { grouped, runProgram, say } from '../common/program.ts';
import { Server } from '../common/server.ts';
import { Comparison } from './comparison.ts';
import type { Contestant } from './comparison.ts';
import { measureRow, measurements } from './measure-row.ts';
import { rows } from './rows.ts';

const definition = {
  command: 'bench -- datasets',
  summary:
    'Fills one Kiwi node and the newest redis-server on the PATH (appendfsync always) with the same\n' +
    `data. Compares their memory and their restart. Each server needs up to 4 GB.\n${buildHelp}`,
  numbers: {
    scale: [1, 0.001, 10, 'multiplies the number of keys'],
    'idle-seconds': [10, 0, 3600, 'how long the memory may settle after the fill'],
  },
  lists: {
    rows: [namesOf(rows), 'data sets'],
    only: [measurements, 'measurements'],
  },
  texts: { against: [null, 'another build to compare with'] },
  switches: { 'without-redis': 'leave Redis out, and with it most targets' },
} as const;

await runProgram(definition, async ({ options, directory, cleanup }) => {
  const contestants = contestantsOf(options);
  const card = new Comparison(contestants);
  say("In parentheses: Kiwi's figure divided by this one. Targets refer to Redis.");
  const startAll = async (name: string) => {
    const ports = await freePorts(contestants.length);
    const servers = contestants.map(({ create }, i) =>
      create(at(ports, i), join(directory, name, `${i}`)),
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

/** The servers to compare, this Kiwi first. */
function contestantsOf({
  against,
  nodeFlags,
  'without-redis': withoutRedis,
}: OptionsOf<typeof definition>): Contestant[] {
  const kiwis = ['.', ...(against === null ? [] : [against])]
    .map(buildOf)
    .map((build): Contestant => ({
      name: build.name,
      create: (port, directory) => Server.kiwi(port, directory, nodeFlags, build),
    }));
  if (withoutRedis) return kiwis;
  const name = `Redis ${newestRedis().version}`;
  return [...kiwis, { name, isRedis: true, create: Server.durableRedis }];
}
