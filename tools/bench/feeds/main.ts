// What a change feed costs its writers and readers: npm run bench -- feeds.
import { join } from 'node:path';
import { at } from '../../common/lists.ts';
import { withClient } from '../common/client.ts';
import { fill, repeating } from '../common/command-load.ts';
import { frame, keyOf, randomBelow, valueOf } from '../common/commands.ts';
import { freePort } from '../common/ports.ts';
import { grouped, runProgram } from '../common/program.ts';
import { atLeast, atMost, milliseconds, ratio, Scorecard } from '../common/scorecard.ts';
import { Server } from '../common/server.ts';
import { medianOf, ratioOf, takeTurns } from '../common/turns.ts';
import type { Rounds } from '../common/turns.ts';
import { inRounds, manyReaders, wakeUp } from './waiting.ts';

const definition = {
  command: 'bench -- feeds',
  summary: 'Compares writes and reads of a change feed with those without one.',
  numbers: {
    rounds: [5, 1, 100, 'rounds of each comparison'],
    seconds: [1, 0.1, 60, 'duration of each run'],
    shards: [2, 2, 16, 'shards of the second server'],
  },
} as const;
const keys = 100_000;
const pageRecords = 100;
const setOf = (n: number) => frame('SET', keyOf(n), valueOf(n, 100));

await runProgram(definition, async ({ options, directory, cleanup }) => {
  const start = async (name: string, prefix: string | null, shards = 1) => {
    const port = await freePort(shards);
    const flags = [`--shards=${shards}`, ...options.nodeFlags];
    const server = Server.kiwi(port, join(directory, name), flags);
    cleanup(() => server.kill());
    await server.start();
    if (prefix !== null) await server.serving(['FEED', 'CREATE', 'f', 'PREFIX', prefix]);
    return server;
  };
  const card = new Scorecard({ case: 38, feed: 10, without: 10, ratio: 6 });
  const add = <Name extends 'rate' | 'ms'>(
    name: string,
    [runs = [], others = []]: Record<NoInfer<Name>, number>[][],
    figure: Name,
    target: number,
  ) => {
    const format = figure === 'rate' ? grouped : milliseconds;
    const value = ratioOf(runs, others, figure);
    const cells = [runs, others].map((one) => format(medianOf(one, figure)));
    card.add([name, ...cells, ratio(value)], (figure === 'rate' ? atLeast : atMost)(value, target));
  };

  card.section('Pipelined SETs of 100 bytes per second');
  const writers = [await start('no', null), await start('beside', 'x'), await start('into', 'key')];
  const commandsOf = repeating(() => [setOf(randomBelow(keys))]);
  const loads = writers.map((server) => ({ server, commandsOf, clients: 50, depth: 16 }));
  const [without = [], beside = [], into = []] = await takeTurns(loads, options);
  add('Beside a feed', [beside, without], 'rate', 0.95);
  add('Into a feed', [into, without], 'rate', 0.65);
  for (const server of writers) await server.kill();

  for (const shards of [1, options.shards]) {
    card.section(shards === 1 ? 'Readers of one node' : `Readers of ${shards} shards`);
    const server = await start(`read-${shards}`, 'key', shards);
    const waitMax = shards === 1 ? 1.2 : 3;
    const catchUpMin = shards === 1 ? 0.9 : 0.5;
    add('Pages per second, against XRANGE', await catchUp(server, options), 'rate', catchUpMin);
    add('Write to reader, against BLPOP', await inRounds(wakeUp, server, options), 'ms', waitMax);
    if (shards === 1) {
      const runs = await inRounds(manyReaders, server, options);
      add('Wake-ups per second of 1,000 readers', runs, 'rate', 0.9);
    }
    await server.kill();
  }
  card.summarize();
});

/** Reads pages of the feed, and of an ordinary stream with the same entries. */
async function catchUp(server: Server, options: Rounds) {
  const { port } = server;
  await fill({ port, to: keys, framesOf: (n) => [setOf(n)] });
  const entries = await withClient(port, (client) => client.xrange('__feed__:f', '-', '+'));
  const framesOf = (n: number) => [frame('XADD', 'stream', ...at(entries, n).flat())];
  await fill({ port, to: entries.length, framesOf, clients: 1 });
  const anyId = () => at(entries, randomBelow(entries.length - pageRecords))[0];
  const count = ['COUNT', String(pageRecords)];
  const draws = [
    () => [frame('XREAD', ...count, 'BLOCK', '1000', 'STREAMS', '__feed__:f', anyId())],
    () => [frame('XRANGE', 'stream', anyId(), '+', ...count)],
  ];
  const loadOf = (draw: () => string[]) => ({
    server,
    commandsOf: repeating(draw),
    clients: 4,
    depth: 1,
  });
  return takeTurns(draws.map(loadOf), options);
}
