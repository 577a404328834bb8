import { Leaf, streamIdMin, StreamNode } from '@kiwi/datatypes';
import type {
  ListLeaf,
  ReadonlyStreamValue,
  ScoreLeaf,
  StreamId,
  StreamPart,
} from '@kiwi/datatypes';
import { MalformedPage } from '../pages/page-reader.ts';
import { finish } from '../pages/steps.ts';
import type { ReadSortedSetPart } from '../types/sorted-set-codec.ts';
import { streamCodec } from '../types/stream-codec.ts';
import { buildCollection } from '../types/value-types.ts';
import type { LargeValue } from './large-value.ts';

/** The leaves of a value that have elements, in their order. Only one is in memory at a time. */
interface Leaves<L> extends AsyncIterable<L> {
  readonly count: number;
}

interface WalkedList {
  readonly type: 'list';
  readonly leaves: Leaves<ListLeaf>;
}

interface WalkedStream {
  readonly type: 'stream';
  readonly leaves: Leaves<StreamNode>;
  readonly length: number;
  readonly firstId: StreamId;
  /** The stream without its entries: its counters, groups and producers. */
  readonly rest: ReadonlyStreamValue;
}

/** A list or stream that may be larger than the memory. */
export type WalkedValue = WalkedList | WalkedStream;

/** Reads a list or stream once, to learn the order of its leaves. Null for other types. */
export async function walkValue(value: LargeValue): Promise<WalkedValue | null> {
  try {
    if (value.type === 'list') return await walkList(value);
    return value.type === 'stream' ? await walkStream(value) : null;
  } catch (error) {
    throw value.named(error);
  }
}

/** Reads a sorted set once, to learn the order of its leaves. */
export async function scoreLeavesOf(value: LargeValue): Promise<Leaves<ScoreLeaf>> {
  const leafAt = async (number: number) => ((await value.part(number)) as ReadSortedSetPart).leaf;
  const chain = new Chain(value, leafAt);
  for (let i = 0; i < value.partCount; i++) {
    const leaf = await leafAt(i);
    chain.add(leaf, leaf.size);
  }
  return chain.leaves();
}

async function walkList(value: LargeValue): Promise<WalkedList> {
  const chain = new Chain<ListLeaf>(value);
  for (let i = 0; i < value.partCount; i++) {
    const leaf = (await value.part(i)) as ListLeaf;
    chain.add(leaf, leaf.size);
  }
  return { type: 'list', leaves: chain.leaves() };
}

async function walkStream(value: LargeValue): Promise<WalkedStream> {
  const chain = new Chain<StreamNode>(value);
  const noEntries = new StreamNode();
  const others: StreamPart[] = [noEntries];
  let length = 0;
  for (let i = 0; i < value.partCount; i++) {
    const part = (await value.part(i)) as StreamPart;
    if (i === 0) {
      noEntries.header = part.header;
      part.header = null;
    }
    if (part instanceof StreamNode) {
      // The size of a node includes its deleted entries.
      chain.add(part, part.live);
      length += part.live;
    } else others.push(part);
  }
  renumber(others);
  const rest = finish(buildCollection(streamCodec, others)) as ReadonlyStreamValue;
  const leaves = chain.leaves();
  const first = await leaves[Symbol.asyncIterator]().next();
  const firstId = (first.done === true ? null : first.value.firstLiveId) ?? streamIdMin;
  return { type: 'stream', leaves, length, firstId, rest };
}

/** Closes the gaps between the numbers of parts. The first part has no old number. */
function renumber(parts: readonly StreamPart[]): void {
  const numbers = new Map(parts.slice(1).map(({ index }, i) => [index + 1, i + 2]));
  for (const [i, part] of parts.entries()) {
    part.index = i;
    if (part instanceof Leaf && part.storedNext !== 0) {
      part.storedNext = numbers.get(part.storedNext) ?? parts.length + 1;
    }
  }
}

const isLeaf = 1;
const isFilled = 2;
const isNamed = 4;

/** The order of leaves. It takes a few bytes for each part. */
class Chain<L extends Leaf> {
  readonly #leafAt: (number: number) => Promise<L>;
  readonly #storedNext: Uint32Array;
  readonly #flags: Uint8Array;
  #length = 0;

  constructor(value: LargeValue, leafAt = (number: number) => value.part(number) as Promise<L>) {
    this.#leafAt = leafAt;
    this.#storedNext = new Uint32Array(value.partCount);
    this.#flags = new Uint8Array(value.partCount);
  }

  add({ index, storedNext }: L, elements: number): void {
    this.#length++;
    this.#storedNext[index] = storedNext;
    this.#set(index, elements > 0 ? isLeaf | isFilled : isLeaf);
    if (storedNext > 0) this.#set(storedNext - 1, isNamed);
  }

  /** @throws MalformedPage unless all leaves form one chain */
  leaves(): Leaves<L> {
    const flags = this.#flags;
    const numbers: number[] = [];
    let number = flags.findIndex((one) => (one & (isLeaf | isNamed)) === isLeaf);
    let passed = 0;
    for (; passed < this.#length && ((flags[number] ?? 0) & isLeaf) !== 0; passed++) {
      if (((flags[number] as number) & isFilled) !== 0) numbers.push(number);
      number = (this.#storedNext[number] as number) - 1;
    }
    if (passed < this.#length || number !== -1) {
      throw new MalformedPage('the parts do not form a chain');
    }
    const leafAt = this.#leafAt;
    return {
      count: numbers.length,
      async *[Symbol.asyncIterator]() {
        for (const one of numbers) yield await leafAt(one);
      },
    };
  }

  #set(number: number, flag: number): void {
    this.#flags[number] = (this.#flags[number] ?? 0) | flag;
  }
}
