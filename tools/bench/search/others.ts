// What an index costs the clients that do not use it.
import { join } from 'node:path';
import { clusterStatus } from '@kiwi/test-cluster';
import { at } from '../../common/lists.ts';
import { withClient } from '../common/client.ts';
import { after, repeating, runCommands } from '../common/command-load.ts';
import { frame, keyOf, randomBelow, valueOf } from '../common/commands.ts';
import { Deployment } from '../common/deployment.ts';
import { freePort } from '../common/ports.ts';
import { grouped, pause } from '../common/program.ts';
import { atMost, microseconds, milliseconds, ratio } from '../common/scorecard.ts';
import type { Scorecard } from '../common/scorecard.ts';
import { Server } from '../common/server.ts';
import { medianOf, ratioOf, settle, takeTurns } from '../common/turns.ts';
import { Corpus } from './corpus.ts';
import { create, fillDocuments, searchable } from './indexes.ts';
import type { SearchProgram } from './sizes.ts';

/** Two nodes have the same documents, and one of them has an index. */
export async function measureOutside(
  card: Scorecard,
  { options, directory, cleanup }: SearchProgram,
) {
  const corpus = new Corpus(1_000);
  const servers = [];
  for (const name of ['indexed', 'plain']) {
    const port = await freePort();
    const server = Server.kiwi(port, join(directory, name), options.nodeFlags);
    cleanup(() => server.kill());
    servers.push(server);
    await server.start();
    await fillDocuments(port, corpus);
  }
  await create(at(servers, 0).port, 'near');
  await searchable(at(servers, 0).port, 'near', corpus.size);
  const setOf = (n: number) => [frame('SET', keyOf(n), valueOf(n, 100))];
  const commandsOf = repeating(() => setOf(randomBelow(100_000)));
  const loads = servers.map((server) => ({ server, commandsOf, clients: 50, depth: 16 }));
  // So small a difference needs many rounds.
  const runs = await takeTurns(loads, { ...options, rounds: 5 * options.rounds });
  const value = ratioOf(at(runs, 0), at(runs, 1), 'microseconds');
  const cells = runs.map((one) => microseconds(medianOf(one, 'microseconds')));
  card.section('Writes outside all prefixes');
  card.add(['Pipelined SET, against no index', ...cells, ratio(value)], atMost(value, 1.02));
  for (const server of servers) await server.kill();
}

/**
 * Sends a GET every millisecond until `work` ends, and returns the sorted waits. It does not wait
 * for replies, so a pause counts for every request that falls into it.
 */
async function waitsDuring(port: number, work: () => Promise<unknown>) {
  return withClient(port, async (client) => {
    const waits: Promise<number>[] = [];
    const timer = setInterval(() => {
      const begin = performance.now();
      waits.push(client.get('ready').then(() => performance.now() - begin));
    }, 1);
    await work().finally(() => clearInterval(timer));
    return (await Promise.all(waits)).sort((a, b) => a - b);
  });
}

export async function measureWaits(
  nodes: number,
  card: Scorecard,
  { options, directory, cleanup }: SearchProgram,
) {
  const corpus = new Corpus(options.documents);
  const deployment = await Deployment.kiwi(
    join(directory, `waits-${nodes}`),
    nodes,
    options.nodeFlags,
  );
  cleanup(() => deployment.kill());
  await deployment.start();
  const { port } = await deployment.leader();
  await fillDocuments(port, corpus);
  await settle(deployment.servers, 30_000);
  const termNow = async () => (await clusterStatus(port))?.term ?? NaN;
  const term = await termNow();
  const p99Of = (waits: number[]) => at(waits, Math.floor(0.99 * waits.length));
  const rest = () => waitsDuring(port, () => pause(2000 * options.seconds));
  await rest();
  const idle = await rest();
  const add = (name: string, waits: number[]) => {
    const more = p99Of(waits) - p99Of(idle);
    const cells = [p99Of(waits), p99Of(idle)].map(milliseconds);
    card.add(
      [`p99 ${name}, against rest`, ...cells],
      atMost(more, 5, (ms) => `${ms} ms more`),
    );
    card.add(['  longest', ...[waits, idle].map((one) => milliseconds(at(one, -1)))]);
  };

  card.section(
    `GETs beside ${grouped(corpus.size)} documents, on ${nodes === 1 ? 'one node' : `${nodes} nodes`}`,
  );
  const backfill = async () => {
    for (const index of ['near', 'words'] as const) await create(port, index);
    for (const server of deployment.servers) {
      for (const index of ['near', 'words'] as const)
        await searchable(server.port, index, corpus.size);
    }
  };
  add('in a backfill', await waitsDuring(port, backfill));
  await settle(deployment.servers, 30_000);
  // Every document is within this radius, so the query loads all of their vectors.
  const range = [
    '@vector:[VECTOR_RANGE 2 $q]=>{$YIELD_DISTANCE_AS: d}',
    'PARAMS',
    '2',
    'q',
    corpus.query(0),
  ];
  const query = frame('FT.SEARCH', 'near', ...range, 'NOCONTENT', 'SORTBY', 'd', 'DIALECT', '2');
  const load = { port, commandsOf: repeating(() => [query]), clients: 1, depth: 1 };
  let queryMs = NaN;
  const ask = async () => {
    queryMs = (await runCommands({ ...load, isOver: after(4 * options.seconds) })).p50Ms;
  };
  add('in long queries', await waitsDuring(port, ask));
  card.add(['  time of such a query', milliseconds(queryMs)]);
  if (nodes > 1) {
    const elections = (await termNow()) - term;
    card.add(['Elections', `${elections}`], atMost(elections, 0, String));
  }
  await deployment.kill();
}
