// Measures how fast a node loads an RDB file of redis-server: npm run bench -- import.
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { preload } from '../common/preload.mjs';
import { median } from '../common/statistics.mjs';
import { freePorts } from '../../cluster/free-ports.mjs';
import { serverMain } from '../../cluster/kiwi-node.mjs';
import { grouped, runProgram, say } from '../common/program.mjs';
import { request } from '../common/request.mjs';
import { Server } from '../common/server.mjs';

const definition = {
  command: 'bench -- import',
  summary:
    'Lets redis-server save strings of 100 bytes, and imports the file into an empty node. The time ' +
    'includes the start of the command.',
  numbers: {
    rounds: [3, 1, 100, 'imports, each into a new node; the median is taken over them'],
    keys: [1_000_000, 1, 1e8, 'keys'],
  },
};

await runProgram(definition, async ({ options, directory, cleanup }) => {
  const { keys, rounds } = options;
  const [redisPort, port] = await freePorts(2);
  const redis = Server.redis(redisPort, directory);
  cleanup(() => redis.kill());
  await redis.start(['PING']);
  await preload({ port: redisPort, keys, valueBytes: 100 });
  await request(redisPort, ['SAVE'], 600_000);
  await redis.kill();

  const command = [
    serverMain,
    'import',
    join(directory, 'dump.rdb'),
    `--address=127.0.0.1:${port}`,
  ];
  const rates = [];
  for (let round = 1; round <= rounds; round++) {
    const node = Server.kiwi(port, join(directory, `node-${round}`), options.nodeFlags);
    cleanup(() => node.kill());
    await node.start(['DBSIZE']);
    const beginMs = performance.now();
    await promisify(execFile)(process.execPath, command);
    rates.push((1000 * keys) / (performance.now() - beginMs));
    const size = await request(port, ['DBSIZE']);
    if (size !== `:${keys}`) throw new Error(`After the import, DBSIZE answered ${size}.`);
    await node.kill();
    say(`round ${round}: ${grouped(rates.at(-1))} keys/s`);
  }
  say(`\nmedian: ${grouped(median(rates))} keys/s`);
});
