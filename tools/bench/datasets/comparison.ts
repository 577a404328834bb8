import { at } from '../../common/lists.ts';
import { Scorecard, ratio } from '../common/scorecard.ts';
import type { Format, Target } from '../common/scorecard.ts';
import type { Server } from '../common/server.ts';

export interface Contestant {
  name: string;
  isRedis?: boolean;
  create(port: number, directory: string): Server;
}

type TargetOf = (ratioToRedis: number, own: number, ofRedis: number) => Target;

/** Prints a figure of each contestant, and the ratio of Kiwi's figure to each other one. */
export class Comparison extends Scorecard {
  #redis;

  constructor(contestants: Contestant[]) {
    const columns = contestants.map(({ name }, i) => [name, i === 0 ? 10 : 19]);
    super({ figure: 40, ...Object.fromEntries(columns) });
    this.#redis = contestants.findIndex(({ isRedis }) => isRedis);
  }

  compare(name: string, values: number[], format: Format, targetOf?: TargetOf) {
    const own = at(values, 0);
    const ratios = values.map((value) => own / value);
    const redis = this.#redis;
    const cells = values.map(
      (value, i) => format(value) + (i > 0 ? ` (${ratio(at(ratios, i))})` : ''),
    );
    const target = redis < 0 ? null : targetOf?.(at(ratios, redis), own, at(values, redis));
    this.add([name, ...cells], target);
  }
}
