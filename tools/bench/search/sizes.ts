import { join } from 'node:path';
import { at } from '../../common/lists.ts';
import { freePort } from '../common/ports.ts';
import { grouped, megabytes, pause, seconds } from '../common/program.ts';
import type { Program } from '../common/program.ts';
import { infoField } from '../common/request.ts';
import { atLeast, atMost, milliseconds } from '../common/scorecard.ts';
import type { Format, Scorecard } from '../common/scorecard.ts';
import { Server } from '../common/server.ts';
import { measure, settle } from '../common/turns.ts';
import type { Rounds } from '../common/turns.ts';
import { Corpus, embeddedDocuments, queryCount } from './corpus.ts';
import { redisWithGraph, vaddOf, vsimOf } from './graph.ts';
import { create, drop, fillDocuments, hsetOf, indexBytes, knnOf, searchable } from './indexes.ts';
import type { Index } from './indexes.ts';
import { compareQueries } from './queries.ts';
import type { Side } from './queries.ts';

export type SearchProgram = Program<Rounds & { documents: number }>;

/** The highest ratios that count as met, by the number of documents. */
const targets: Record<number, Record<string, number>> = {
  30_000: { 1: 1 / 2, 10: 1 / 15, 100: 1 / 100, exact: 0.4, write: 1 / 5, restart: 1.5 },
  100_000: { 1: 1, exact: 0.4 },
};
const strides = [1, 10, 100];
const fraction = (value: number) => value.toFixed(value < 0.1 ? 4 : 2);

/** Measures one node with so many documents. Redis takes part as far as they are embedded. */
export async function measureSize(
  size: number,
  card: Scorecard,
  { options, directory, cleanup }: SearchProgram,
) {
  const corpus = new Corpus(size);
  const isReal = size <= embeddedDocuments;
  const redis = isReal
    ? await redisWithGraph(corpus, join(directory, `redis-${size}`), cleanup)
    : null;
  const port = await freePort();
  const kiwi = Server.kiwi(port, join(directory, `kiwi-${size}`), options.nodeFlags);
  cleanup(() => kiwi.kill());
  const compare = (
    name: string,
    format: Format,
    own: number,
    other: number | undefined,
    target = '',
  ) => {
    if (other === undefined) return card.add([name, format(own)]);
    const limit = targets[size]?.[target];
    const cells = [name, format(own), format(other), fraction(own / other)];
    card.add(cells, limit === undefined ? null : atMost(own / other, limit, fraction));
  };
  const addRecall = (results: { recall: number }[], least: number) => {
    const format = (recall: number) => recall.toFixed(4);
    const recalls = results.map(({ recall }) => recall);
    card.add(['  recall', ...recalls.map(format)], atLeast(at(recalls, 0), least, format));
  };
  const backfill = async (index: Index, what: string) => {
    const begin = performance.now();
    await create(port, index);
    await searchable(port, index, size);
    card.add([`Backfill of ${what}`, seconds(performance.now() - begin)]);
    await settle([kiwi], 30_000);
    card.add(['  memory of the index', megabytes(await indexBytes(port, index))]);
  };

  card.section(`${grouped(size)} documents${isReal ? '' : ', most with mixed vectors'}`);
  await kiwi.start();
  const { rate } = await fillDocuments(port, corpus);
  card.add(['Writing the documents', seconds((1000 * size) / rate)]);
  await settle([kiwi], 30_000);
  card.add(['  their memory', megabytes(Number(await infoField(port, 'used_memory')))]);
  await backfill('near', 'tags and HNSW');

  // The leader logs the centre within a second or two.
  await pause(2_000);
  await settle([kiwi], 30_000);
  await kiwi.stop();
  const begin = performance.now();
  await kiwi.start(['DBSIZE']);
  await searchable(port, 'near', size);
  const restartMs = performance.now() - begin;
  const restartUsage = kiwi.usage();
  const loadMs = await redis?.start(['VCARD', 'docs'], `:${size}`);
  compare('Restart until the first query', seconds, restartMs, loadMs);
  const otherMs = redis === null ? undefined : 1000 * redis.usage().processorSeconds;
  compare('  CPU time', seconds, 1000 * restartUsage.processorSeconds, otherMs, 'restart');
  compare('  resident memory', megabytes, kiwi.memory().now, redis?.memory().now);

  const faiss = corpus.searchExactly(isReal ? queryCount : 200, Math.ceil(5e6 / size), strides);
  for (const stride of strides) {
    const sides: Side[] = [
      { server: kiwi, commandOf: (n) => knnOf('near', corpus.query(n), stride) },
    ];
    if (redis !== null)
      sides.push({ server: redis, commandOf: (n) => vsimOf(corpus.query(n), stride) });
    const results = await compareQueries(sides, faiss.truths[stride] ?? [], options);
    const name = `KNN 10${stride === 1 ? '' : ` of ${100 / stride} %`}${isReal ? ', against VSIM' : ''}`;
    compare(name, milliseconds, at(results, 0).ms, results[1]?.ms, `${stride}`);
    addRecall(results, stride === 1 ? 0.995 : 0.99);
  }

  await backfill('exact', 'FLAT');
  const side: Side = { server: kiwi, commandOf: (n) => knnOf('exact', corpus.query(n), 1) };
  const exact = await compareQueries([side], faiss.truths[1] ?? [], options);
  compare(
    `Exact KNN 10, against faiss ${faiss.version}`,
    milliseconds,
    at(exact, 0).ms,
    faiss.ms,
    'exact',
  );
  // Faiss adds in single precision, and so may order two nearly equal distances differently.
  addRecall(exact, 0.999);
  await drop(port, 'exact');
  await backfill('words', 'TEXT');
  await drop(port, 'words');

  const writes = await measureWrites(size, kiwi, redis);
  compare(
    `HSET until searchable${isReal ? ', against VADD' : ''}`,
    milliseconds,
    ...writes,
    'write',
  );
  await Promise.all([kiwi.kill(), redis?.kill()]);
}

/**
 * The CPU time for each further vector, in pipelines of 16. Only Kiwi syncs them. With only a
 * thousand, V8's compiler would take most of that time.
 */
async function measureWrites(
  size: number,
  kiwi: Server,
  redis: Server | null,
): Promise<[ownMs: number, otherMs: number | undefined]> {
  const real = Math.min(size, embeddedDocuments);
  const count = Math.min(10_000, Math.ceil(size / 3));
  const corpus = new Corpus(real + count);
  const write = (server: Server, frameOf: (n: number, vector: string) => string) => {
    function* commandsOf() {
      for (let n = 0; n < count; n++) yield frameOf(size + n, corpus.vector(real + n));
    }
    return measure({ server, commandsOf, clients: 1, depth: 16 });
  };
  const hset = (n: number, vector: string) => hsetOf(n, corpus.text(n), vector);
  await settle([kiwi], 30_000);
  const before = kiwi.usage().processorSeconds;
  await write(kiwi, hset);
  await searchable(kiwi.port, 'near', size + count);
  const ownMs = (1000 * (kiwi.usage().processorSeconds - before)) / count;
  if (redis === null) return [ownMs, undefined];
  return [ownMs, (await write(redis, vaddOf)).microseconds / 1000];
}
