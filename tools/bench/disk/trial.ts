import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { versionOf } from '../common/environment.ts';
import { freePort } from '../common/ports.ts';
import type { Program } from '../common/program.ts';
import { Scorecard, atLeast, atMost, ratio } from '../common/scorecard.ts';
import type { Format } from '../common/scorecard.ts';
import type { Launch } from '../common/server.ts';
import { medianOf, ratioOf } from '../common/turns.ts';
import { grouped, megabytes, say } from '../common/program.ts';
import { Server } from '../common/server.ts';
import type { Rounds } from '../common/turns.ts';
import { Keys } from './keys.ts';
import { Values } from './values.ts';
import type { Type } from './values.ts';

interface TrialOptions extends Rounds {
  keys: number;
  elements: number;
  jobs: number;
  scale: number;
  memory: string;
  against: string | null;
  only: string[];
  types: Type[];
  'without-kvrocks': boolean;
}

/** How long a step waits for the merges that it has caused. */
export const mergesPatienceMs = 60_000;
const mebibyte = 1024 ** 2;
const usualBudget = 512 * mebibyte;

/** What a process may need with a budget. */
export const memoryTargets = {
  /** That is 670 MB with the usual budget. */
  tight: (budget: number) => budget + 670e6 - usualBudget,
  /** The rule for sizing a machine in docs/operating/sizing.md. */
  manual: (budget: number) => 1.7 * budget + 300 * mebibyte,
};

/** What the steps of the benchmark share: the servers, the keys and the table of results. */
export class Trial {
  card = new Scorecard({ figure: 52, Kiwi: 11, 'compared with': 42 });
  /** The node with the budget and all data. */
  node!: Server;
  /** A node without a budget that holds only the hot keys. */
  inMemory!: Server;
  /** Null when it is left out. */
  kvrocks: Server | null = null;
  memoryTarget = memoryTargets.tight;
  readonly options;
  readonly directory;
  readonly cleanup;
  readonly keys;
  readonly values;
  readonly budget;
  readonly flags;

  constructor({ options, directory, cleanup }: Program<TrialOptions>) {
    const isBounded = options.memory !== 'none';
    this.options = options;
    this.directory = directory;
    this.cleanup = cleanup;
    this.keys = new Keys(Math.max(1_000, Math.round(options.keys * options.scale)));
    this.values = new Values(options.types, options.elements * options.scale);
    this.budget = Math.round(options.scale * (isBounded ? bytesOf(options.memory) : usualBudget));
    this.flags = [
      ...(isBounded ? [`--storage-memory-bytes=${this.budget}`] : []),
      ...options.nodeFlags,
    ];
  }

  /** The servers that hold all data, Kiwi first. */
  get stores() {
    return this.kvrocks === null ? [this.node] : [this.node, this.kvrocks];
  }

  /** Creates a server that ends with the benchmark. */
  async add(name: string, create: (port: number, directory: string) => Server) {
    const server = create(await freePort(), join(this.directory, name));
    this.cleanup(() => server.kill());
    return server;
  }

  async startKiwi(name: string, flags: string[], launch?: Launch) {
    const server = await this.add(name, (port, path) => Server.kiwi(port, path, flags, launch));
    await server.start();
    return server;
  }

  /** Kvrocks gets the budget as its block cache, which would otherwise hold most of the data. */
  async startKvrocks() {
    if (this.options['without-kvrocks']) return;
    const version = versionOf('kvrocks');
    say(version ?? 'Kvrocks is not on the PATH, so the comparisons with it are left out.');
    if (version === null) return;
    const cache = ['--rocksdb.block_cache_size', `${Math.ceil(this.budget / mebibyte)}`];
    this.kvrocks = await this.add('kvrocks', (port, path) => Server.kvrocks(port, path, cache));
    await this.kvrocks.start();
  }

  async remove(server: Server) {
    await server.kill();
    rmSync(server.directory, { recursive: true, force: true });
  }

  reportMemory(name: string, bytes: number) {
    const target = atMost(bytes, this.memoryTarget(this.budget), megabytes);
    this.card.add([name, megabytes(bytes)], target);
  }

  /** Reports the rates of two results of `takeTurns`. `least` is the target for their ratio. */
  reportRates(
    name: string,
    runs: { rate: number }[],
    otherName: string,
    others: typeof runs,
    least: number,
  ) {
    const share = ratioOf(runs, others, 'rate');
    const beside = `${grouped(medianOf(others, 'rate'))} ${otherName} (${ratio(share)})`;
    this.card.add([name, grouped(medianOf(runs, 'rate')), beside], atLeast(share, least));
  }

  /** The cell for a figure that each of `stores` has. */
  ofKvrocks([, value]: number[], format: Format) {
    return value === undefined ? '' : `${format(value)} in Kvrocks`;
  }
}

function bytesOf(text: string) {
  const [, number, unit] = /^(\d+)(kb|mb|gb)$/i.exec(text) ?? [];
  if (unit === undefined) {
    throw new Error(`--memory must be a size such as 512mb, or none, but not "${text}".`);
  }
  return Number(number) * 1024 ** (1 + ['kb', 'mb', 'gb'].indexOf(unit.toLowerCase()));
}
