// A hash, a set and a sorted set that are each far larger than the budget.
import { withClient } from '../common/client.ts';
import { frame, keyOf, randomBelow, valueOf } from '../common/commands.ts';
import { scatteringStep } from './keys.ts';

const elementBytes = 1_000;
const perCommand = 100;
const perPage = '1000';
const samples = 200;
const rangeLength = 10;

const fieldOf = (n) => keyOf(n, 'fld');
/** It begins with random text and ends with its number, which is also its score and its rank. */
const elementOf = (n) => valueOf(n, elementBytes - fieldOf(n).length) + fieldOf(n);
const numberIn = (name) => Number(name.slice(name.lastIndexOf(':') + 1));
const rangeFrom = (n) => Array.from({ length: rangeLength }, (_, i) => elementOf(n + i));

/** `argsOf` gives the arguments that add element n. `listed` gives what a scan returns for it. */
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
};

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
};

/** The content of the values. Each has the name of its type as its key. */
export class Values {
  /** The commands that fill one value. */
  commands;
  keys;
  #step;

  constructor(keys, elements) {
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

  get dataBytes() {
    return this.bytesEach * this.keys.length;
  }

  /** The elements arrive in a scattered order, which is the hardest one for a tree. */
  frameOf(key, command) {
    const { add, argsOf } = types[key];
    const numberAt = (i) => ((command * perCommand + i) * this.#step) % this.length;
    return frame(
      add,
      key,
      ...Array.from({ length: perCommand }, (_, i) => argsOf(numberAt(i))).flat(),
    );
  }

  /** The names of the reads that these values answer. */
  get reads() {
    return Object.keys(reads).filter((name) => this.keys.includes(reads[name](0)[0][1]));
  }

  randomRead(name) {
    return reads[name](randomBelow(this.length - rangeLength));
  }

  /** Checks every element, and a sample of each read. */
  verify(port) {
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

  async #verifyAll(client, key) {
    const { letter, listed } = types[key];
    const seen = new Uint8Array(this.length);
    let cursor = '0';
    do {
      const [next, page] = await client.call(`${letter}SCAN`, key, cursor, 'COUNT', perPage);
      for (let at = 0; at < page.length;) {
        const n = numberIn(page[at]);
        if (n >= this.length || !listed(n).every((text) => text === page[at++])) {
          throw new Error(`Element ${n} of the ${key} is wrong.`);
        }
        seen[n] = 1;
      }
      cursor = next;
    } while (cursor !== '0');
    if (seen.includes(0)) throw new Error(`Element ${seen.indexOf(0)} of the ${key} is missing.`);
  }
}
