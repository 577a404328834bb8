import { execFileSync } from 'node:child_process';
import type { ExecFileSyncOptions } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { at } from '../../common/lists.ts';
import { cache } from '../common/builds.ts';
import { grouped, say } from '../common/program.ts';

export const dimensions = 384;
const vectorBytes = 4 * dimensions;
/** The first definitions are the queries, and the following ones the documents. */
export const queryCount = 1_000;
export const embeddedDocuments = 100_000;
export const folder = join(cache, 'search');

const packages = ['faiss-cpu==1.16.1', 'numpy==2.4.6', 'onnxruntime==1.32.0', 'tokenizers==0.22.1'];

/** Runs a script of this folder, and first installs its packages if they are missing. */
function python(script: string, args: (string | number)[], options: ExecFileSyncOptions) {
  const environment = join(cache, 'python');
  const list = join(environment, 'packages.txt');
  if (!existsSync(list) || readFileSync(list, 'utf8') !== packages.join()) {
    say(`Installing ${packages.join(', ')} in ${environment}.`);
    execFileSync('python3', ['-m', 'venv', environment]);
    execFileSync(join(environment, 'bin/pip'), ['install', '--quiet', ...packages]);
    writeFileSync(list, packages.join());
  }
  const file = fileURLToPath(new URL(script, import.meta.url));
  const env = { ...process.env, OMP_NUM_THREADS: '1', OPENBLAS_NUM_THREADS: '1' };
  return execFileSync(join(environment, 'bin/python'), [file, ...args.map(String)], {
    env,
    ...options,
  });
}

function embed(count: number) {
  const file = join(folder, 'vectors.f32');
  if (!existsSync(file) || statSync(file).size < count * vectorBytes) {
    if (!existsSync('/usr/share/wordnet')) throw new Error('Install the package wordnet-base.');
    say(`Embedding ${grouped(count)} definitions once, in ${folder}.`);
    mkdirSync(folder, { recursive: true });
    python('embed.py', [folder, count], { stdio: ['ignore', 2, 2] });
  }
  return readFileSync(file);
}

interface ExactSearch {
  /** Of faiss. */
  version: string;
  /** Per query. */
  ms: number;
  /** The true neighbours of each query, by stride. */
  truths: Record<number, number[][]>;
}

/**
 * Definitions of WordNet with their embeddings. A document beyond the embedded ones repeats a text,
 * and its vector is a weighted mean of that text's and another's, scaled to the length 1.
 */
export class Corpus {
  size;
  /** The vectors of all documents, and then of the queries. */
  #bytes;
  #texts;

  constructor(size: number) {
    const real = Math.min(size, embeddedDocuments);
    const embedded = embed(queryCount + real);
    const lines = readFileSync(join(folder, 'texts.tsv'), 'latin1').split('\n');
    this.size = size;
    this.#texts = lines.slice(queryCount, queryCount + real).map((line) => at(line.split('\t'), 1));
    this.#bytes = Buffer.alloc((size + queryCount) * vectorBytes);
    embedded.copy(this.#bytes, 0, queryCount * vectorBytes, (queryCount + real) * vectorBytes);
    embedded.copy(this.#bytes, size * vectorBytes, 0, queryCount * vectorBytes);
    const floats = new Float32Array(this.#bytes.buffer);
    for (let n = real; n < size; n++) {
      mix(floats, n, n % real, (n + 7919 * Math.floor(n / real)) % real);
    }
  }

  text(n: number) {
    return at(this.#texts, n % this.#texts.length);
  }

  /** A byte string of floats. */
  vector(n: number) {
    return this.#bytes.toString('latin1', n * vectorBytes, (n + 1) * vectorBytes);
  }

  query(n: number) {
    return this.vector(this.size + n);
  }

  searchExactly(queries: number, timed: number, strides: number[]): ExactSearch {
    const input = this.#bytes.subarray(0, (this.size + queries) * vectorBytes);
    const args = [this.size, queries, timed, ...strides];
    return JSON.parse(python('exact.py', args, { input, maxBuffer: Infinity }).toString());
  }
}

function mix(floats: Float32Array, target: number, main: number, other: number) {
  const vectorOf = (n: number) => floats.subarray(n * dimensions, (n + 1) * dimensions);
  const second = vectorOf(other);
  const mixed = vectorOf(main).map((value, i) => 0.8 * value + 0.6 * (second[i] ?? NaN));
  const length = Math.sqrt(mixed.reduce((squares, value) => squares + value * value, 0));
  vectorOf(target).set(mixed.map((value) => value / length));
}
