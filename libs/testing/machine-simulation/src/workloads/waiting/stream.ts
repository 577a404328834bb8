import { checkExactlyOnce } from '../../checks/exactly-once.ts';
import { replyOf, violationBy } from '../../clients/call.ts';
import type { Call } from '../../clients/call.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { textsOf } from './waits.ts';

export interface Entry {
  readonly id: string;
  readonly value: string;
}

/** A stream whose entries each have another value. */
export class Stream {
  readonly key: string;
  /** The XADD of each value. */
  readonly additions = new Map<string, Call>();
  #values = 0;

  constructor(key: string) {
    this.key = key;
  }

  async add(client: SimulatedClient): Promise<Call> {
    const value = `v${++this.#values}`;
    const call = await client.send(['XADD', this.key, '*', 'field', value]);
    this.additions.set(value, call);
    return call;
  }

  /** Reads the final entries, and compares them with what was added. */
  async readAll(client: SimulatedClient): Promise<readonly Entry[]> {
    const entries = entriesOf(await client.insist(['XRANGE', this.key, '-', '+']));
    const values = entries.map(({ value }) => value);
    checkExactlyOnce(this.additions, values);
    return entries;
  }
}

export function entriesOf(call: Call): Entry[] {
  const texts = textsOf(replyOf(call));
  return texts.flatMap((text, i) =>
    text === 'field' ? [{ id: texts[i - 1] ?? '', value: texts[i + 1] ?? '' }] : [],
  );
}

/** Checks that a read got neighbouring entries. Returns the position of the first one, or null. */
export function positionOf(read: Call, all: readonly Entry[]): number | null {
  const entries = entriesOf(read);
  if (entries.length === 0) return null;
  const first = all.findIndex(({ id }) => id === entries[0]?.id);
  if (JSON.stringify(all.slice(first, first + entries.length)) === JSON.stringify(entries))
    return first;
  throw violationBy('streams', 'the stream does not have these entries in a row', read);
}
