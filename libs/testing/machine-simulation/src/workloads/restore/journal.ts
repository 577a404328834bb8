import { describeCall, isAcknowledged, replyOf, violationBy } from '../../clients/call.ts';
import type { Call } from '../../clients/call.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import type { SlotHistory } from '../../machines/slot-history.ts';
import type { Plan } from '../../plan/plan.ts';

/** The lists that the clients append to. With two or three shards, each shard has one at least. */
export const journalKeys = ['{a}journal', '{b}journal', '{c}journal'];

/** With further lists, a restore that loses a few slots, or has two copies of them, shows. */
export function journalKeysOf({ resharding }: Plan): readonly string[] {
  const further = resharding === null ? [] : [...'defghij'].map((tag) => `{${tag}}journal`);
  return [...journalKeys, ...further];
}

/** The elements of each list. */
export type Lists = ReadonlyMap<string, readonly string[]>;

/** A command or a transaction that appends unique elements to one list. */
export interface Append {
  readonly key: string;
  readonly elements: readonly string[];
  readonly call: Call;
}

/** What a restore promises, in the true time of the run. */
export interface Bounds {
  /** It has each write to this key that was acknowledged before the returned time. */
  hasAllBefore(key: string): number;
  /** It has no write that was sent after this time. */
  readonly hasNoneAfter: number;
}

export async function readLists(client: SimulatedClient, plan: Plan): Promise<Lists> {
  const lists = new Map<string, string[]>();
  for (const key of journalKeysOf(plan)) {
    lists.set(key, replyOf(await client.insist(['LRANGE', key, '0', '-1'])) as string[]);
  }
  return lists;
}

/** Like `readLists`, for a cluster that nobody changes. It must also list each of them once. */
export async function readRestoredLists(client: SimulatedClient, plan: Plan): Promise<Lists> {
  const lists = await readLists(client, plan);
  const listing = await client.insist(['KEYS', '*journal']);
  const filled = [...lists.keys()].filter((key) => lists.get(key)?.length);
  if ((replyOf(listing) as string[]).sort().join() === filled.join()) return lists;
  throw violationBy('restore', `the lists are ${filled.join()}`, listing);
}

/** The complete history of the lists: who appended what and when, and their final content. */
export class Journal {
  readonly appends: readonly Append[];
  readonly #final: Lists;
  readonly #slots: SlotHistory;

  constructor(appends: readonly Append[], final: Lists, slots: SlotHistory) {
    this.appends = appends;
    this.#final = final;
    this.#slots = slots;
  }

  /** How many elements precede the append in its list, or -1 if it never took effect. */
  positionOf({ key, elements: [first = ''] }: Append): number {
    return this.#final.get(key)?.indexOf(first) ?? -1;
  }

  /** Says why the restored lists are not the state of one moment within the bounds, or null. */
  objectionTo(restored: Lists, bounds: Bounds): string | null {
    for (const [key, elements] of restored) {
      const final = this.#final.get(key) ?? [];
      const at = elements.findIndex((element, i) => element !== final[i]);
      if (at >= 0) return `${key} has ${elements[at]} at ${at}, but the cluster has ${final[at]}`;
    }
    const present: Append[] = [];
    const absent: Append[] = [];
    for (const append of this.appends) {
      const { key, elements, call } = append;
      const found = elements.filter((element) => restored.get(key)?.includes(element)).length;
      if (found > 0 && found < elements.length) return `it has a part of ${describe(append)}`;
      if (found > 0) present.push(append);
      else if (isAcknowledged(call)) absent.push(append);
    }
    const lost = absent.find(({ key, call }) => call.endedMs < bounds.hasAllBefore(key));
    if (lost !== undefined) return `it lacks ${describe(lost)}`;
    const late = present.find(({ call }) => call.sentMs > bounds.hasNoneAfter);
    if (late !== undefined) return `it has ${describe(late)}`;
    return this.#holeBetween(present, absent);
  }

  /** Whatever the clocks show, a shard that has a write has all that ended before it began. */
  #holeBetween(present: readonly Append[], absent: readonly Append[]): string | null {
    const shareLog = (first: Append, second: Append): boolean =>
      this.#slots.ownersOf([first.key, second.key], first.call.sentMs, lastEffectMs(second))
        .size === 1;
    for (const missing of absent) {
      const later = present.find(
        (one) => one.call.sentMs > missing.call.endedMs && shareLog(missing, one),
      );
      if (later !== undefined) return `it has ${describe(later)}, but lacks ${describe(missing)}`;
    }
    return null;
  }
}

export function lastEffectMs({ call }: Append): number {
  return isAcknowledged(call) ? call.endedMs : Infinity;
}

function describe({ key, elements, call }: Append): string {
  return `${elements.join(' and ')} of ${key} (${describeCall(call)})`;
}
