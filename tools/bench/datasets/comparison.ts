import { Scorecard, ratio } from '../common/scorecard.ts';

/** Prints a figure of each contestant, and the ratio of Kiwi's figure to each other one. */
export class Comparison extends Scorecard {
  #redis;

  constructor(contestants) {
    const columns = contestants.map(({ name }, i) => [name, i === 0 ? 10 : 19]);
    super({ figure: 40, ...Object.fromEntries(columns) });
    this.#redis = contestants.findIndex(({ isRedis }) => isRedis);
  }

  /** @param targetOf gets Kiwi's ratio to Redis, Kiwi's value and Redis's value */
  compare(name, values, format, targetOf) {
    const ratios = values.map((value) => values[0] / value);
    const redis = this.#redis;
    const cells = values.map((value, i) => format(value) + (i > 0 ? ` (${ratio(ratios[i])})` : ''));
    const target = redis < 0 ? null : targetOf?.(ratios[redis], values[0], values[redis]);
    this.add([name, ...cells], target);
  }
}
