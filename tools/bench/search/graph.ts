// Redis's side: a vector set with its default settings, which are a graph of 8-bit vectors.
import { copyFileSync, existsSync, mkdirSync, readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { fill } from '../common/command-load.ts';
import { frame } from '../common/commands.ts';
import { newestRedis } from '../common/environment.ts';
import { freePort } from '../common/ports.ts';
import { grouped, say } from '../common/program.ts';
import type { Cleanup } from '../common/program.ts';
import { request } from '../common/request.ts';
import { Server } from '../common/server.ts';
import { folder } from './corpus.ts';
import type { Corpus } from './corpus.ts';

export function vaddOf(n: number, vector: string) {
  const attributes = JSON.stringify({ of10: n % 10, of100: n % 100 });
  return frame('VADD', 'docs', 'FP32', vector, `${n}`, 'SETATTR', attributes);
}

/** Asks for the nearest among every `stride`th document. */
export function vsimOf(vector: string, stride: number) {
  const filter = stride === 1 ? [] : ['FILTER', `.of${stride} == 0`];
  return ['VSIM', 'docs', 'FP32', vector, 'COUNT', '10', ...filter, 'NOTHREAD'];
}

/**
 * A Redis that is not started yet, whose saved data are the graph of the corpus. A graph takes
 * minutes to build, so it stays in the cache, and a larger one continues it.
 */
export async function redisWithGraph(corpus: Corpus, directory: string, cleanup: Cleanup) {
  const { program, version } = newestRedis();
  const graphs = join(folder, `redis-${version}`);
  const saved = (size: number) => join(graphs, `${size}.rdb`);
  const port = await freePort();
  const server = Server.program(program, port, directory, ['--save', '']);
  cleanup(() => server.kill());
  mkdirSync(graphs, { recursive: true });
  const sizes = readdirSync(graphs).map((name) => Number(/^(\d+)\.rdb$/.exec(name)?.[1]));
  const from = Math.max(0, ...sizes.filter((size) => size <= corpus.size));
  if (from > 0) copyFileSync(saved(from), join(directory, 'dump.rdb'));
  if (!existsSync(saved(corpus.size))) {
    say(`Building Redis's graph of ${grouped(corpus.size)} vectors once, in ${graphs}.`);
    await server.start(['DBSIZE']);
    const framesOf = (n: number) => [vaddOf(n, corpus.vector(n))];
    await fill({ port, from, to: corpus.size, framesOf, clients: 1 });
    const reply = await request(port, ['SAVE'], 120_000);
    if (reply !== '+OK') throw new Error(`Redis answered SAVE with ${reply}.`);
    await server.kill();
    copyFileSync(join(directory, 'dump.rdb'), `${saved(corpus.size)}.part`);
    renameSync(`${saved(corpus.size)}.part`, saved(corpus.size));
  }
  return server;
}
