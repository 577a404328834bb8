import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '@kiwi/kernel';
import { plainReply } from '@kiwi/resp-protocol/testing';
import type { RespClient } from '@kiwi/resp-protocol/testing';
import { ask, sleep, waitUntil, withClient } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { expectNone } from '../../stage/stage.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Clients } from '../../stage/workload.ts';
import { errorsBeside } from '../pushes/push-ledger.ts';

const articleCount = 1000;
const words = ['kiwi', 'lime', 'plum', 'fig', 'pear', 'quince', 'date'];
const queries = [
  'FT.SEARCH articles kiwi|qui* WITHSCORES LIMIT 0 25',
  'FT.SEARCH articles @kind:{plum} SORTBY n DESC LIMIT 5 10',
  'FT.AGGREGATE articles * GROUPBY 1 @kind REDUCE SUM 1 @n AS sum SORTBY 2 @kind ASC',
];
const unavailable = /^(CLUSTERDOWN|INDETERMINATE|LOADING|UNAVAILABLE) /;

/**
 * A client at each node writes and deletes notes, and must see each change in its next query.
 * Queries over articles that never change must keep their replies, including the scores.
 */
export class SearchRun implements Clients {
  operations = 0;
  readonly #stage: Stage;
  /** Whether each note exists, or null if nobody knows. */
  readonly #notes: (boolean | null)[] = [];
  readonly #errors: { began: number; ended: number; error: string }[] = [];
  /** When the last successful step at each node began. */
  readonly #workedAt = new Map<KiwiProcess, number>();
  #expected: unknown[] = [];
  #loops: Promise<void>[] = [];
  #isOver = false;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  async start(): Promise<void> {
    const { cluster } = this.#stage;
    await withClient(cluster.node(0), async (client) => {
      await this.#expect(client, 'FT.CREATE notes PREFIX 1 note: SCHEMA n NUMERIC', 'OK');
      await this.#expect(
        client,
        'FT.CREATE articles PREFIX 1 article: SCHEMA text TEXT kind TAG n NUMERIC',
        'OK',
      );
      const writes = Array.from({ length: articleCount }, (_, n) => {
        const text = words.filter((_word, i) => n % (i + 2) === 0).join();
        return this.#expect(
          client,
          `HSET article:${n} text ${text} kind ${words[n % 7]} n ${n}`,
          3,
        );
      });
      await Promise.all(writes);
      await this.#expect(client, 'FT.SEARCH articles kiwi LIMIT 0 0', [articleCount / 2]);
      this.#expected = (await client.pipeline(queries.map((one) => one.split(' ')))).map(
        plainReply,
      );
      expectNone(
        queries.flatMap((one, i) => (Array.isArray(this.#expected[i]) ? [] : `${one} has failed`)),
      );
    });
    this.#loops = cluster.nodes.map((node) => this.#loop(node));
  }

  async working(): Promise<void> {
    const since = Date.now();
    await waitUntil(
      () => `all nodes answer queries; the last error: ${this.#errors.at(-1)?.error}`,
      () => this.#stage.cluster.nodes.every((node) => (this.#workedAt.get(node) ?? 0) > since),
    );
  }

  async finish(): Promise<void> {
    const { nemesis, print } = this.#stage;
    this.#isOver = true;
    await Promise.all(this.#loops);
    expectNone(
      errorsBeside(nemesis.outages, this.#errors).map((one) => `search, without a fault: ${one}`),
    );
    print(`search: steps=${this.operations} errors=${this.#errors.length}`);
  }

  /** The index of each node must have exactly the notes that exist. */
  async check(): Promise<void> {
    const { cluster } = this.#stage;
    const present: number[] = [];
    for (const [n, known] of this.#notes.entries()) {
      if (known ?? (await ask(cluster.node(0), 'EXISTS', `note:${n}`)) === 1) present.push(n);
    }
    for (let from = 0; from < this.#notes.length; from += 1000) {
      const keys = present.filter((n) => n >= from && n < from + 1000).map((n) => `note:${n}`);
      const query = ['FT.SEARCH', 'notes', `@n:[${from} ${from + 999}]`, 'NOCONTENT'];
      query.push('SORTBY', 'n', 'LIMIT', '0', '1000');
      for (const node of cluster.nodes) {
        await withClient(node, (client) => this.#expect(client, query, [keys.length, ...keys]));
      }
    }
  }

  async #loop(node: KiwiProcess): Promise<void> {
    const goesOn = () => !this.#isOver && !this.#stage.signal.aborted;
    for (let began = Date.now(); goesOn(); began = Date.now()) {
      await withClient(node, async (client) => {
        for (; goesOn(); began = Date.now()) {
          await this.#step(client);
          this.#workedAt.set(node, began);
          await sleep(50);
        }
      }).catch((error: unknown) => {
        this.#errors.push({ began, ended: Date.now(), error: messageOf(error) });
        return sleep(100);
      });
    }
  }

  async #step(client: RespClient): Promise<void> {
    const n = this.#notes.length;
    for (const exists of n % 2 === 0 ? [true] : [true, false]) {
      this.#notes[n] = null;
      await this.#expect(client, exists ? `HSET note:${n} n ${n}` : `DEL note:${n}`, 1);
      this.#notes[n] = exists;
      const query = ['FT.SEARCH', 'notes', `@n:[${n} ${n}]`, 'NOCONTENT'];
      await this.#expect(client, query, exists ? [1, `note:${n}`] : [0]);
    }
    await this.#expect(
      client,
      queries[n % queries.length] as string,
      this.#expected[n % queries.length],
    );
    this.operations++;
  }

  /** A wrong reply ends the run. An unavailable node only makes this reject. */
  async #expect(client: RespClient, command: string | string[], expected: unknown): Promise<void> {
    const args = typeof command === 'string' ? command.split(' ') : command;
    const reply = await client.command(...args);
    if (reply.type === 'error' && unavailable.test(reply.line)) throw new Error(reply.line);
    if (isDeepStrictEqual(plainReply(reply), expected)) return;
    const [got, wanted] = [plainReply(reply), expected].map((one) => JSON.stringify(one));
    this.#stage.fail(new Error(`${args.join(' ')} got ${got} instead of ${wanted}`));
  }
}
