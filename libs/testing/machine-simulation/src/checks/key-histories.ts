import type { Call } from '../clients/call.ts';
import type { Stage } from '../stage/stage.ts';
import { checkLinearizable } from './linearizability.ts';
import type { Model } from './models.ts';

/** A key, or the hash tag of a group of keys, with all calls that have used it. */
export interface KeyHistory {
  readonly key: string;
  readonly calls: Call[];
  /** How often `pick` has returned it. */
  uses: number;
}

/**
 * The keys of a workload. A few are in use at a time, so that clients meet. A fresh key replaces
 * each after some uses, which keeps the search short.
 */
export class KeyHistories {
  readonly all: KeyHistory[] = [];
  readonly #stage: Stage;
  readonly #prefix: string;
  readonly #usesMax: number;
  readonly #inUse: KeyHistory[];

  constructor(stage: Stage, prefix: string, usesMax: number) {
    this.#stage = stage;
    this.#prefix = prefix;
    this.#usesMax = usesMax;
    const count = stage.random.integer(
      1,
      2 * (stage.plan.resharding?.shardsMax ?? stage.plan.shards),
    );
    this.#inUse = Array.from({ length: count }, () => this.#fresh());
  }

  pick(): KeyHistory {
    const place = this.#stage.random.below(this.#inUse.length);
    const history = this.#inUse[place] as KeyHistory;
    if (++history.uses === this.#usesMax) this.#inUse[place] = this.#fresh();
    return history;
  }

  /** @throws Violation if the history of a key is not linearizable */
  check<State>(model: Model<State>): void {
    for (const { key, calls } of this.all) {
      const isDecided = checkLinearizable(calls, model);
      this.#stage.reached(isDecided ? 'a history is linearizable' : 'UNDECIDED history');
      if (!isDecided) this.#stage.note('checker', `gave up on the history of ${key}`);
    }
  }

  #fresh(): KeyHistory {
    const key = `${this.#prefix}:${this.all.length}:${this.#stage.random.below(100)}`;
    const history = { key, calls: [], uses: 0 };
    this.all.push(history);
    return history;
  }
}
