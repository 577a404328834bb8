import { mapEntryBytes, NameMap, stringBytes } from '@kiwi/datatypes';
import { sumOf } from '@kiwi/kernel';
import { encodeCommand, RequestParser } from '@kiwi/resp-protocol';
import { loggedNameBytes } from '@kiwi/state-machine';
import type { SubscriberCount } from '@kiwi/state-machine';
import { byKind, subscriptionKinds } from '../subscriptions.ts';
import type { ByKind } from '../subscriptions.ts';
import { LostCounts } from './lost-counts.ts';
import type { CountListener } from './lost-counts.ts';

/** The number of subscribers that a member has for a name. */
export type Count = SubscriberCount;

/** An update ends with the name that makes it larger than this. */
export const updateBytesMax = 256 * 1024;
export const countBytes = 32;

/** Values of `Update.previous`: the update replaces all earlier ones, or asks for such a start. */
export const isFirst = 0;
export const isOutOfStep = -1;

/** Tells a peer which counts have changed. One without counts is a sign of life. */
export interface Update {
  readonly incarnation: number;
  /** Increases within a run of the sender. */
  readonly number: number;
  /** The number of the update that this one continues. */
  readonly previous: number;
  /** The sender's `Broadcast.sentPosition`. */
  readonly position: number;
  readonly counts: readonly Count[];
}

/** Answers an update. With the number 0, it asks for a first one without having got any. */
export interface Receipt {
  readonly incarnation: number;
  readonly number: number;
  /** It is false if the receiver lacks the previous update, and needs a first one. */
  readonly isApplied: boolean;
}

export function encodeUpdate({ incarnation, number, previous, position, counts }: Update): Buffer {
  return encodeCommand([incarnation, number, previous, position, ...counts.flat()].map(String));
}

/** Throws unless {@link encodeUpdate} created the payload. */
export function decodeUpdate(payload: Uint8Array): Update {
  const words = wordsOf(payload);
  const counts: Count[] = [];
  for (let at = 4; at < words.length; at += 3) {
    const kind = subscriptionKinds.find((one) => one === words[at]);
    const subscribers = integerAt(words, at + 2);
    if (kind === undefined || subscribers < 0) throw new RangeError(`word ${at} begins no count`);
    counts.push([kind, words[at + 1] as string, subscribers]);
  }
  const incarnation = integerAt(words, 0);
  const number = integerAt(words, 1);
  const previous = integerAt(words, 2);
  const position = integerAt(words, 3);
  return { incarnation, number, previous, position, counts };
}

export function encodeReceipt({ incarnation, number, isApplied }: Receipt): Buffer {
  return encodeCommand([incarnation, number, Number(isApplied)].map(String));
}

/** Throws unless {@link encodeReceipt} created the payload. */
export function decodeReceipt(payload: Uint8Array): Receipt {
  const words = wordsOf(payload);
  const incarnation = integerAt(words, 0);
  const number = integerAt(words, 1);
  return { incarnation, number, isApplied: integerAt(words, 2) === 1 };
}

function wordsOf(payload: Uint8Array): readonly string[] {
  const parser = new RequestParser();
  parser.feed(Buffer.from(payload.buffer, payload.byteOffset, payload.byteLength));
  return parser.next() ?? [];
}

function integerAt(words: readonly string[], at: number): number {
  const value = Number(words[at]);
  if (!Number.isSafeInteger(value)) throw new RangeError(`word ${at} is no whole number`);
  return value;
}

/** The subscribers of a peer no longer count once it has been silent for this many ticks. */
export const silentTicksMax = 4;

interface Peer {
  readonly incarnation: number;
  /** The number of its last update. */
  number: number;
  silentTicks: number;
  readonly counts: ByKind<NameMap<number>>;
}

/** The subscribers of the other members, as their updates tell them. */
export class PeerCounts {
  /** The sum over all peers, for each name that has subscribers. */
  readonly totals = byKind(() => new NameMap<number>());
  /** Estimated memory. Each peer limits its own subscriptions, and so its share of this. */
  memoryBytes = 0;
  /** The sum of `loggedNameBytes` over `totals`. */
  loggedBytes = 0;
  /** The subscribers that have left `totals` only because their peer is out of step. */
  readonly lost: LostCounts;
  readonly #peers = new Map<string, Peer>();
  readonly #changed: CountListener;

  /** @param changed hears when the sum of `totals` and `lost` may have changed */
  constructor(changed: CountListener) {
    this.#changed = changed;
    this.lost = new LostCounts(changed);
  }

  knows(id: string): boolean {
    return this.#peers.has(id);
  }

  /** Returns false if the update does not continue the last one. */
  apply(id: string, { incarnation, number, previous, counts }: Update): boolean {
    let peer = this.#peers.get(id);
    const last = peer?.incarnation === incarnation ? peer.number : null;
    if (last !== null && number <= last) return false;
    if (previous === isFirst) {
      this.forget(id);
      peer = { incarnation, number, silentTicks: 0, counts: byKind(() => new NameMap<number>()) };
      this.#peers.set(id, peer);
    } else if (peer === undefined || previous !== last) return false;
    peer.number = number;
    peer.silentTicks = 0;
    for (const count of counts) {
      const [kind, name] = count;
      this.#set(peer, count);
      this.lost.remove(id, kind, name);
      this.#changed(kind, name);
    }
    const isProbe = counts.length === 0 && previous !== isFirst;
    const mayContinue = sumOf(counts, ([, name]) => countBytes + name.length) > updateBytesMax;
    if (!isProbe && !mayContinue) this.lost.forget(id);
    return true;
  }

  forget(id: string): void {
    const peer = this.#peers.get(id);
    if (peer === undefined) return;
    this.#peers.delete(id);
    for (const kind of subscriptionKinds) {
      for (const [name, subscribers] of [...peer.counts[kind]]) {
        this.#set(peer, [kind, name, 0]);
        this.lost.add(id, kind, name, subscribers);
      }
    }
  }

  /** Silence is counted in ticks, so that a pause of this process does not count. */
  tick(): void {
    for (const [id, peer] of this.#peers) {
      // A peer without subscribers gives no signs of life.
      const hasAny = subscriptionKinds.some((kind) => peer.counts[kind].size > 0);
      if (hasAny && ++peer.silentTicks >= silentTicksMax) this.forget(id);
    }
  }

  #set({ counts }: Peer, [kind, name, subscribers]: Count): void {
    const own = counts[kind];
    const totals = this.totals[kind];
    const total = (totals.get(name) ?? 0) + subscribers - (own.get(name) ?? 0);
    const sizeBefore = own.size;
    const namesBefore = totals.size;
    setOrDelete(own, name, subscribers);
    setOrDelete(totals, name, total);
    this.loggedBytes += (totals.size - namesBefore) * loggedNameBytes(name);
    this.memoryBytes += (own.size - sizeBefore) * (stringBytes(name.length) + 2 * mapEntryBytes);
  }
}

function setOrDelete(counts: NameMap<number>, name: string, count: number): void {
  if (count === 0) counts.delete(name);
  else counts.set(name, count);
}
