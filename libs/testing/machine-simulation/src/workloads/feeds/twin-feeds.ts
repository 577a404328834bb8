import { isAcknowledged } from '../../clients/call.ts';
import type { Command } from '../../clients/call.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { recordsOf, shifted } from './records.ts';
import type { FeedRecord } from './records.ts';

/** `complete` keeps all records, and `tiny` only the last few of the same. */
export const twins = ['complete', 'tiny'] as const;
export type Twin = (typeof twins)[number];

/** All records that each feed has ever had. */
export type FeedHistory = Readonly<Record<Twin, readonly FeedRecord[]>>;

export const prefix = 'fed:';
/** It has the keys of all workloads, so members must agree on the records of any command. */
export const everything = 'everything';

/** A change takes one step in each feed, in the order of their creation. Its ids are this apart. */
const step = 1e9;
const mayExist = { expected: /^ERR The feed '\w+' already exists$/ };

/** Two feeds of the same keys, so that one can tell what the other has trimmed. */
export class TwinFeeds {
  readonly #creations: readonly Command[];
  #created = 0;

  constructor({ random }: Stage) {
    const limits = ['MAXBYTES', random.pick(['100', '600', '600', '5000'])];
    limits.push('MAXAGE', random.pick(['0', '1', '5']));
    this.#creations = [
      ['FEED', 'CREATE', 'complete', 'PREFIX', prefix, 'MAXAGE', '0'],
      ['FEED', 'CREATE', 'tiny', 'PREFIX', prefix, ...limits],
      ['FEED', 'CREATE', everything, 'MAXBYTES', '64kb'],
    ];
  }

  /** Returns false if a fault was in the way. The client must not use the feeds or keys then. */
  async ensure(client: SimulatedClient): Promise<boolean> {
    for (const [i, command] of this.#creations.entries()) {
      if (i < this.#created) continue;
      if (!isAcknowledged(await client.send(command, mayExist))) return false;
      this.#created = Math.max(this.#created, i + 1);
    }
    return true;
  }

  async history(client: SimulatedClient): Promise<FeedHistory> {
    for (const command of this.#creations) await client.insist(command, mayExist);
    const complete = recordsOf(await client.insist(['XRANGE', '__feed__:complete', '-', '+']));
    return { complete, tiny: complete.map((one) => ({ ...one, id: shifted(one.id, step) })) };
  }
}
