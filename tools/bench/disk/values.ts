// A hash, a set and a sorted set that are each far larger than the budget.
import type { Redis } from 'ioredis';
import { namesOf, times } from '../../common/lists.ts';
import { listOf, withClient } from '../common/client.ts';
import { frame, keyOf, randomBelow, valueOf } from '../common/commands.ts';
import { scatteringStep } from './keys.ts';

const elementBytes = 1_000;
const perCommand = 100;
const perPage = '1000';
const samples = 200;
const rangeLength = 10;

const fieldOf = (n: number) => keyOf(n, 'fld');
/** It begins with random text and ends with its number, which is also its score and its rank. */
const elementOf = (n: number) => valueOf(n, elementBytes - fieldOf(n).length) + fieldOf(n);
const numberIn = (name: string) => Number(name.slice(name.lastIndexOf(':') + 1));
const rangeFrom = (n: number) => times(rangeLength, (i) => elementOf(n + i));

interface Description {
  letter: string;
  add: string;
  /** The arguments that add element n. */
  argsOf(n: number): string[];
  /** What a scan returns for it. */
  listed(n: number): string[];
}

export type Type = keyof typeof types;
export type Read = keyof typeof reads;

export const types = {
  hash: {
    letter: 'H',
    add: 'HSET',
    argsOf: (n) => [fieldOf(n), elementOf(n)],
    listed: (n) => [fieldOf(n), elementOf(n)],
  },
  set: { letter: 'S', add: 'SADD', argsOf: (n) => [elementOf(n)], listed: (n) => [elementOf(n)] },
  zset: {
    letter: 'Z',
    add: 'ZADD',
    argsOf: (n) => [`${n}`, elementOf(n)],
    listed: (n) => [elementOf(n), `${n}`],
  },
} satisfies Record<string, Description>;

/** Each read of element n, with its reply. */
const reads = {
  HGET: (n) => [['HGET', 'hash', fieldOf(n)], elementOf(n)],
  SISMEMBER: (n) => [['SISMEMBER', 'set', elementOf(n)], 1],
  ZSCORE: (n) => [['ZSCORE', 'zset', elementOf(n)], `${n}`],
  ZRANK: (n) => [['ZRANK', 'zset', elementOf(n)], n],
  'ZRANGE of ten': (n) => [['ZRANGE', 'zset', `${n}`, `${n + rangeLength - 1}`], rangeFrom(n)],
  'ZRANGE of ten by score': (n) => [
    ['ZRANGE', 'zset', `${n}`, '+inf', 'BYSCORE', 'LIMIT', '0', `${rangeLength}`],
    rangeFrom(n),
  ],
} satisfies Record<
  string,
  (n: number) => [command: [name: string, key: Type, ...string[]], reply: unknown]
>;

/** The content of the values. Each has the name of its type as its key. */
export class Values {
  /** The commands that fill one value. */
  commands;
  keys;
  #step;

  constructor(keys: Type[], elements: number) {
    this.keys = keys;
    this.commands = Math.ceil(elements / perCommand);
    this.#step = scatteringStep(this.length);
  }

  /** The elements of each value. */
  get length() {
    return this.commands * perCommand;
  }

  get bytesEach() {
    return this.length * elementBytes;
  }

  /** The elements arrive in a scattered order, which is the hardest one for a tree. */
  frameOf(key: Type, command: number) {
    const { add, argsOf } = types[key];
    const numberAt = (i: number) => ((command * perCommand + i) * this.#step) % this.length;
    return frame(add, key, ...times(perCommand, (i) => argsOf(numberAt(i))).flat());
  }

  /** The names of the reads that these values answer. */
  get reads() {
    return namesOf(reads).filter((name) => this.keys.includes(reads[name](0)[0][1]));
  }

  randomRead(name: Read): [command: [string, ...string[]], reply: unknown] {
    return reads[name](randomBelow(this.length - rangeLength));
  }

  /** Checks every element, and a sample of each read. */
  verify(port: number) {
    return withClient(port, async (client) => {
      for (const key of this.keys) await this.#verifyAll(client, key);
      for (const name of this.reads) {
        for (let i = 0; i < samples; i++) {
          const [command, reply] = this.randomRead(name);
          if (`${await client.call(...command)}` === `${reply}`) continue;
          throw new Error(`${name} gives a wrong reply on port ${port}.`);
        }
      }
    });
  }

  async #verifyAll(client: Redis, key: Type) {
    const { letter, listed } = types[key];
    const seen = new Uint8Array(this.length);
    let cursor = '0';
    do {
      const reply = listOf(await client.call(`${letter}SCAN`, key, cursor, 'COUNT', perPage));
      const page = listOf(reply[1]);
      for (let at = 0; at < page.length;) {
        const n = numberIn(String(page[at]));
        if (n >= this.length || !listed(n).every((text) => text === page[at++])) {
          throw new Error(`Element ${n} of the ${key} is wrong.`);
        }
        seen[n] = 1;
      }
      cursor = String(reply[0]);
    } while (cursor !== '0');
    if (seen.includes(0)) throw new Error(`Element ${seen.indexOf(0)} of the ${key} is missing.`);
  }
}
