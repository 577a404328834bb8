import { repeating } from '../common/command-load.ts';
import { frame, keyOf, laterValueOf, randomBelow } from '../common/commands.ts';
import { Dataset } from '../common/dataset.ts';
import { strings } from '../common/kinds.ts';

export const valueBytes = 100;
const recordBytes = keyOf(0).length + valueBytes;
const hotShare = 0.03;
/** The keys that were written last may still be in memory. */
const recentShare = 0.2;

export const commands = {
  GET: (n: number) => [frame('GET', keyOf(n))],
  SET: (n: number) => [frame('SET', keyOf(n), laterValueOf(n, valueBytes))],
};

export type Command = keyof typeof commands;

/** The keys of the benchmark. The first ones are hot. */
export class Keys {
  all;
  hot;
  #coldCount;
  #step;
  #position = 0;

  constructor(count: number) {
    this.all = new Dataset([strings(valueBytes), count]);
    this.hot = this.all.scaled(hotShare);
    this.#coldCount = Math.floor(count * (1 - recentShare)) - this.hot.keys;
    this.#step = scatteringStep(this.#coldCount);
  }

  get dataBytes() {
    return this.all.keys * recordBytes;
  }

  /** A `commandsOf` for random keys among the first `count` hot ones. */
  onHot(name: Command, count = this.hot.keys) {
    return repeating(() => commands[name](randomBelow(count)));
  }

  /** A `commandsOf` that uses no cold key again before it has used all, since that warms a key. */
  onCold(name: Command) {
    return repeating(() => {
      this.#position = (this.#position + this.#step) % this.#coldCount;
      return commands[name](this.hot.keys + this.#position);
    });
  }
}

/** Steps of the golden ratio reach all positions, and stay far from the earlier ones. */
export function scatteringStep(count: number) {
  let step = Math.floor(count * 0.618034);
  while (commonDivisor(step, count) !== 1) step++;
  return step;
}

function commonDivisor(a: number, b: number): number {
  return b === 0 ? a : commonDivisor(b, a % b);
}
