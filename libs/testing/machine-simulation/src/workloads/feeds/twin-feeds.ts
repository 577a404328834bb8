import { isAcknowledged, violationBy } from '../../clients/call.ts';
import type { Command } from '../../clients/call.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { Stage } from '../../stage/stage.ts';
import { Violation } from '../../violation.ts';
import {
  idIn,
  mayBeTrimmed,
  rankOf,
  recordsAfter,
  recordsOf,
  shifted,
  trimmedAt,
} from './records.ts';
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
  /** The first records of `complete`. A retired shard takes its own with it. */
  readonly #archive: FeedRecord[] = [];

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

  /** Reads on from the last record. Returns false if a fault was in the way. */
  async archive(client: SimulatedClient): Promise<boolean> {
    if (this.#created === 0) return true;
    const last = this.#archive.at(-1)?.id;
    const call = await client.send(
      ['XRANGE', '__feed__:complete', last ? `(${last}` : '-', '+'],
      mayBeTrimmed,
    );
    if (trimmedAt(call) !== null) throw violationBy('feeds', 'a prompt reader has a gap', call);
    this.#archive.push(...recordsOf(call));
    return call.outcome.kind === 'reply';
  }

  async history(client: SimulatedClient): Promise<FeedHistory> {
    for (const command of this.#creations) await client.insist(command, mayExist);
    const kept = recordsOf(await client.insist(['XRANGE', '__feed__:complete', '-', '+']));
    const floor = idIn(await client.insist(['FEED', 'INFO', 'complete']), 'floor') ?? '0';
    const archived = recordsAfter(this.#archive, floor);
    if (JSON.stringify(archived) !== JSON.stringify(kept.slice(0, archived.length)))
      throw new Violation('feeds', `a reader has got ${JSON.stringify(archived)} after ${floor}`);
    const complete = [...this.#archive.filter(({ id }) => rankOf(id) <= rankOf(floor)), ...kept];
    return { complete, tiny: complete.map((one) => ({ ...one, id: shifted(one.id, step) })) };
  }
}
