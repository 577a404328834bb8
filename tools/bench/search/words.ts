// Words and tags, beside RediSearch 1.2.2, which is the only release that Debian has.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '@kiwi/test-cluster';
import { at, times } from '../../common/lists.ts';
import { call, listOf, withClient } from '../common/client.ts';
import { fill } from '../common/command-load.ts';
import { frame } from '../common/commands.ts';
import { grouped, say } from '../common/program.ts';
import { atMost, microseconds, ratio } from '../common/scorecard.ts';
import type { Scorecard } from '../common/scorecard.ts';
import { Server } from '../common/server.ts';
import { sum } from '../common/statistics.ts';
import { measure, medianOf, ratioOf, takeTurns } from '../common/turns.ts';
import { Corpus, folder, queryCount } from './corpus.ts';
import { searchable } from './indexes.ts';
import type { SearchProgram } from './sizes.ts';

const schema = 'SCHEMA text TEXT tag TAG rank NUMERIC SORTABLE'.split(' ');

/** V8 needs more queries to compile their long path than `takeTurns` sends. */
const warmingQueries = 5_000;

/** The stop words of more than three letters. */
const stopWords = new Set('into such that their then there these they this will with'.split(' '));

/** Unpacks Debian's package into the cache, without installing it. */
function redisearchModule() {
  const unpacked = join(folder, 'redisearch');
  const module = join(unpacked, 'usr/lib/redis/modules/redisearch.so');
  if (existsSync(module)) return module;
  say(`Unpacking Debian's package redis-redisearch in ${unpacked}.`);
  mkdirSync(unpacked, { recursive: true });
  execFileSync('apt-get', ['download', 'redis-redisearch'], { cwd: unpacked, stdio: 'pipe' });
  const archive = readdirSync(unpacked).find((name) => name.endsWith('.deb'));
  if (archive === undefined) throw new Error(`apt-get has left no package in ${unpacked}.`);
  execFileSync('dpkg', ['--extract', archive, '.'], { cwd: unpacked });
  return module;
}

/** The arguments of FT.SEARCH for each load. The words come from texts that are no documents. */
function loadsOf(corpus: Corpus, size: number) {
  const words = times(queryCount, (n) => corpus.text(size + n).toLowerCase())
    .map((text) => (text.match(/[a-z]{4,}/g) ?? []).filter((word) => !stopWords.has(word)))
    .filter((list) => list.length >= 3);
  return {
    'Three words with OR': words.map((list) => [list.slice(0, 3).join('|')]),
    'Tag with SORTBY': times(100, (n) => [`@tag:{t${n}}`, 'SORTBY', 'rank']),
  };
}

async function averageTotal({ port }: Server, queries: string[][]) {
  const replies = await withClient(port, (client) =>
    Promise.all(queries.map((args) => client.call('FT.SEARCH', 'words', ...args, 'NOCONTENT'))),
  );
  return sum(replies.map((reply) => Number(listOf(reply)[0]))) / queries.length;
}

export async function measureWords(
  card: Scorecard,
  { options, directory, cleanup }: SearchProgram,
) {
  const size = Math.round(0.3 * options.documents);
  const corpus = new Corpus(size + queryCount);
  const [ownPort = 0, otherPort = 0] = await freePorts(2);
  const flags = ['--save', '', '--loadmodule', redisearchModule()];
  const servers = [
    Server.kiwi(ownPort, join(directory, 'words'), options.nodeFlags),
    Server.program('redis-server-7.2', otherPort, join(directory, 'redisearch'), flags),
  ];
  const writes = [
    (key: string) => ['HSET', key],
    (key: string) => ['FT.ADD', 'words', key, '1', 'FIELDS'],
  ];
  const fieldsOf = (n: number) => [
    'text',
    corpus.text(n),
    'tag',
    `t${n % 100}`,
    'rank',
    `${(n * 7919) % size}`,
  ];
  for (const [i, server] of servers.entries()) {
    cleanup(() => server.kill());
    await server.start();
    await call(server.port, 'FT.CREATE', 'words', ...schema);
    const framesOf = (n: number) => [frame(...at(writes, i)(`doc:${n}`), ...fieldsOf(n))];
    await fill({ port: server.port, to: size, framesOf, clients: 1 });
  }
  await searchable(ownPort, 'words', size);

  card.section(`The best 10 of ${grouped(size)} texts, against RediSearch 1.2.2`);
  const compare = async (name: string, queries: string[][], more: string[], clients: number) => {
    const frames = queries.map((args) => frame('FT.SEARCH', 'words', ...args, ...more));
    function* commandsOf() {
      for (;;) yield* frames;
    }
    const loads = servers.map((server) => ({ server, commandsOf, clients, depth: 1 }));
    await measure({ ...at(loads, 0), count: warmingQueries });
    const runs = await takeTurns(loads, options);
    const value = ratioOf(at(runs, 0), at(runs, 1), 'microseconds');
    const cells = runs.map((one) => microseconds(medianOf(one, 'microseconds')));
    card.add([name, ...cells, ratio(value)], atMost(value, 0.5));
  };
  for (const [name, queries] of Object.entries(loadsOf(corpus, size))) {
    await compare(name, queries, [], 1);
    await compare('  with NOCONTENT', queries, ['NOCONTENT'], 1);
    await compare('  from 20 clients', queries, [], 20);
    const totals = await Promise.all(servers.map((server) => averageTotal(server, queries)));
    card.add(['  matches', ...totals.map((total) => total.toFixed(1))]);
  }
  for (const server of servers) await server.kill();
}
