import { deepStrictEqual, strictEqual } from 'node:assert';
import { describe, expect, it } from '@jest/globals';
import { StorageError } from '@kiwi/kernel';
import type { Pace } from '../ports.ts';
import { MemoryPages, tinyLimits, unpaced } from '../testing/index.ts';
import { LocalCompactor } from '../testing/local-compactor.ts';
import { byPosition, Model, put, retried, rowsOf, seeded, valueOf } from '../testing/model.ts';
import type { Row } from '../testing/model.ts';
import { RecordStore } from './record-store.ts';
import { RunBuilder } from './run-builder.ts';
import type { Section } from './section.ts';

const firstSeed = Number(process.env['TEST_SEED'] ?? 1);
const names = ['keys', 'deadlines', 'parts', 'odd ü'];
const oddPlaces = [-1e300, -2.5, 0, 5e-324, 0.1, 0.3, 1, 2 ** 48, 2 ** 53 - 1, 2 ** 53, 1e300];

/** Random operations on a store and on a model, which must always agree. */
class Trial {
  readonly #random: (bound: number) => number;
  readonly #options;
  #store: RecordStore;
  #pages = new MemoryPages();
  readonly #local = new LocalCompactor(() => this.#pages);
  #model = new Model();
  /** The sections and records that have changed since the open cut began. */
  readonly #newer = new Set<string>();
  #values = 0;

  constructor(seed: number) {
    const random = (this.#random = seeded(seed));
    const mergeFactor = [0, 1, 8][random(3)] as number;
    this.#options = { limits: { ...tinyLimits, mergeFactor, runsMax: 2 + random(6) } };
    this.#store = new RecordStore(this.#options);
  }

  async run(): Promise<void> {
    if (this.#random(2) === 0) await this.#build();
    for (let round = 0; round < 25; round++) {
      this.#store.cacheBytesMax = [0, 2000, 1e6][this.#random(3)] as number;
      this.#store.isBlocking = this.#random(2) === 0;
      await this.#operate(this.#random(4) === 0 ? 300 : 30);
      await this.#cut();
    }
    await this.#compare(this.#store, this.#model);
  }

  #position(name: string): [number, string] {
    const random = this.#random;
    const id = random(300);
    if (name === 'keys')
      return [(id % 7) * 2 ** 32 + (Math.imul(id, 0x9e3779b1) >>> 0), `key:${id}`];
    if (name === 'deadlines') return [1.8e12 + (id % 3), id.toString(3)];
    if (name === 'parts') return [id, ''];
    const prefix = '\xff'.repeat([0, 254, 255, 256, 1100][random(5)] as number);
    return [oddPlaces[random(2) * random(11)] as number, prefix + ['', '\0', 'a', 'ab'][random(4)]];
  }

  #value(): string {
    const random = this.#random;
    const length = random(100) === 0 ? random(3000) : random(40);
    return `${this.#values++}\xe9`.repeat(length).slice(0, length);
  }

  #name(): string {
    return names[this.#random(names.length)] as string;
  }

  async #build(): Promise<void> {
    const builder = new RunBuilder(this.#options);
    for (const name of names) {
      const rows = Array.from({ length: 300 }, (): Row => [...this.#position(name), this.#value()]);
      if (this.#random(2) === 0) rows.sort(byPosition);
      for (const row of rows) {
        put(builder.section(name), ...row);
        this.#model.set(name, ...row);
        if (this.#random(40) === 0) await builder.spill(this.#pages, unpaced);
      }
    }
    const catalog = await builder.finish(this.#pages, unpaced);
    this.#store = RecordStore.open(catalog, this.#pages, this.#options);
  }

  #write(name: string, section: Pick<Section, 'put' | 'delete'>): [number, string, string | null] {
    const [place, key] = this.#position(name);
    const value = this.#random(4) === 0 ? null : this.#value();
    if (value === null) section.delete(place, key);
    else put(section, place, key, value);
    return [place, key, value];
  }

  async #operate(count: number): Promise<void> {
    const random = this.#random;
    const model = this.#model;
    for (let done = 0; done < count; done++) {
      const name = this.#name();
      const section = this.#store.section(name);
      const [place, key] = this.#position(name);
      const choice = random(1000);
      if (choice < 700) {
        const change = this.#write(name, section);
        model.set(name, ...change);
        this.#newer.add(`${name} ${change[0]} ${change[1]}`);
      } else if (choice < 900) {
        const value = await this.#despiteErrors(() =>
          retried(() => valueOf(section.get(place, key))),
        );
        strictEqual(value, model.get(name, place, key));
      } else if (choice < 940) void section.prefetch(place, key);
      else if (choice < 985) {
        const range = [random(2) === 0 ? place : -Infinity, key, 1 + random(30)] as const;
        deepStrictEqual(
          await this.#despiteErrors(() => rowsOf(section, ...range)),
          model.rows(name, ...range),
        );
      } else if (choice < 992) {
        for (const row of model.rows(name, random(2) === 0 ? place : -Infinity, '', random(120))) {
          section.delete(row[0], row[1]);
          model.set(name, row[0], row[1], null);
          this.#newer.add(`${name} ${row[0]} ${row[1]}`);
        }
      } else if (choice < 999) this.#store.rewrite(this.#store.pageNames()[random(50)] ?? 'r0');
      else {
        this.#store.dropSection(name);
        model.drop(name);
        this.#newer.add(name);
      }
    }
  }

  /** Lets one read fail now and then, and repeats the operation after an injected error. */
  async #despiteErrors<T>(operation: () => Promise<T>): Promise<T> {
    let failures = this.#random(10) === 0 ? 1 : 0;
    this.#pages.fails = () => failures-- > 0;
    for (let attempts = 0; ; attempts++) {
      try {
        const result = await operation();
        failures = 0;
        return result;
      } catch (error) {
        if (!isReadError(error) || attempts === 20) throw error;
      }
    }
  }

  async #cut(): Promise<void> {
    const random = this.#random;
    const cut = this.#store.beginCut();
    const frozen = this.#model.copy();
    this.#newer.clear();
    for (let late = random(8); late > 0; late--) {
      await this.#operate(random(5));
      const name = this.#name();
      const change = this.#write(name, cut.section(name));
      frozen.set(name, ...change);
      const isOutdated =
        this.#newer.has(name) || this.#newer.has(`${name} ${change[0]} ${change[1]}`);
      if (!isOutdated) this.#model.set(name, ...change);
    }
    const fate = random(10);
    const pace: Pace = {
      get over() {
        return random(8) === 0;
      },
      yield: async () => {
        if (fate === 0 && random(3) === 0) cut.abandoned();
        await this.#operate(2);
        if (fate === 1) this.#pages.fails = () => true;
      },
    };
    const next = this.#pages.fork();
    await this.#local.clock.advance(20_000);
    this.#local.dies = () => random(100) === 0;
    const compactor = random(3) === 0 ? null : this.#local.compactor;
    const catalog = await cut.write(next, pace, compactor).catch((error: unknown) => {
      if (fate === 0 || isReadError(error)) return null;
      throw error;
    });
    this.#pages.fails = () => false;
    await this.#operate(random(5));
    if (catalog === null || fate <= 2) return cut.abandoned();

    cut.committed(next);
    this.#pages.pages.clear();
    this.#pages = next;
    const reopened = RecordStore.open(catalog, next, this.#options);
    deepStrictEqual(reopened.pageNames().sort(), [...next.pages.keys()].sort());
    deepStrictEqual(this.#store.pageNames().sort(), [...next.pages.keys()].sort());
    if (fate < 6) await this.#compare(reopened, frozen);
    if (fate === 3) {
      this.#store = reopened;
      this.#model = frozen;
    }
  }

  async #compare(store: RecordStore, model: Model): Promise<void> {
    for (const name of names) {
      deepStrictEqual(
        await this.#despiteErrors(() => rowsOf(store.section(name))),
        model.rows(name),
      );
    }
  }
}

function isReadError(error: unknown): boolean {
  return error instanceof StorageError && error.code === 'KIWI_STORAGE_READ_FAILED';
}

describe('a record store under random operations, cuts and read errors', () => {
  const seeds = Array.from(
    { length: Number(process.env['TEST_RUNS'] ?? 8) },
    (_, index) => firstSeed * 1000 + index,
  );

  it.each(seeds)('agrees with a plain map and leaks no page (seed %i)', async (seed) => {
    await expect(new Trial(seed).run()).resolves.toBeUndefined();
  });
});
