import type { ReplySink } from '@kiwi/resp-protocol';
import {
  emptyListpackBytes,
  listpackDifferenceBytes,
  listpackIntegerBytes,
  listpackStringBytes,
} from '../encoding/listpack-size.ts';
import { arrayBytes, stringBytes } from '../memory/heap-bytes.ts';
import { differenceOfUint64, fitUint64 } from '../number/int64.ts';
import type { Uint64 } from '../number/int64.ts';
import { PagedLeaf } from '../part/pager.ts';
import { copied, rejoined } from '../string/packed-elements.ts';
import { writeTextPart } from './entry-reply.ts';
import { integerText, stringText, TextReader } from './entry-text.ts';
import { compareStreamIds, streamIdMin } from './stream-id.ts';
import type { StreamId } from './stream-id.ts';
import { nodeKind, writeStreamId } from './stream-part.ts';
import type { StreamHeader, StreamPart } from './stream-part.ts';

/** Redis's `stream-node-max-entries`. Deleted entries count. */
export const nodeEntriesMax = 100;
/**
 * Entries added one by one are joined in groups of this size. A string of many pieces takes more
 * memory, and joining every time takes longer.
 */
const entriesPerPiece = 8;
/** Redis's `stream-node-max-bytes`. */
const nodeBytesMax = 4096;

/** The positions of a node's entries in order. */
export interface NodeIndex {
  readonly ms: readonly Uint64[];
  readonly seq: readonly Uint64[];
  /** The offset of each entry's record, plus the end of the last one. */
  readonly starts: readonly number[];
  /** The offset after each entry's id. */
  readonly bodies: readonly number[];
}

/** The stored data of a node, for {@link StreamNode.restore}. */
export interface NodeContent {
  readonly masterId: StreamId;
  readonly masterFields: readonly string[];
  readonly lastId: StreamId;
  readonly slots: number;
  readonly listpackBytes: number;
  readonly text: string;
}

/** What a node knows without its content. */
export interface NodeOutline {
  readonly masterId: StreamId;
  readonly lastId: StreamId;
  readonly live: number;
  readonly slots: number;
  readonly textBytes: number;
}

const noFields: readonly string[] = [];

/**
 * A run of a stream's entries with the same boundaries as a node in Redis.
 *
 * The entries are in one string, so they take about as much memory as in Redis, and the garbage
 * collector sees one object. Each record has its length, the distance of its time from the first
 * entry's, the sequence number, the fields unless they equal the first entry's, and the values. A
 * deleted entry keeps its slot: a node accepts at most a hundred entries in its life.
 */
export class StreamNode extends PagedLeaf implements StreamPart {
  header: StreamHeader | null = null;
  /** The id of the node's first entry ever. */
  masterId: StreamId = streamIdMin;
  /** The field names of that entry. */
  masterFields: readonly string[] = [];
  /** The id of the last added entry, even if it was deleted. */
  lastId: StreamId = streamIdMin;
  /** Number of existing entries. */
  live = 0;
  /** Number of existing and deleted entries. */
  slots = 0;
  private listpackBytes = 0;
  private text = '';
  /** The length of the text while it is not loaded. */
  private unloadedBytes = 0;

  /**
   * Creates an empty node. It shares the field names with its neighbour, because most entries of a
   * stream have the same fields.
   */
  constructor(neighbour: StreamNode | null = null) {
    super();
    if (neighbour !== null) this.masterFields = neighbour.masterFields;
  }

  get size(): number {
    return this.slots;
  }

  // A node is full when Redis's would be, which depends on the next entry. The tree therefore never
  // splits or merges nodes.
  readonly isFull = false;
  readonly isSparse = false;

  split(): never {
    throw new RangeError('a node of a stream is not split');
  }

  canAbsorb(): boolean {
    return false;
  }

  /** Only an empty node takes the content of another. */
  absorb(next: StreamNode): void {
    if (this.slots > 0) throw new RangeError('nodes of a stream are not put together');
    this.loadForChange();
    this.takeContent(next);
  }

  /** The length of the text with all entries. */
  get textBytes(): number {
    return this.text.length + this.unloadedBytes;
  }

  get contentBytes(): number {
    return this.textBytes + this.nameBytes;
  }

  /** The memory of `masterFields`. Neighbours that share them have their own after a restart. */
  get nameBytes(): number {
    if (this.masterFields.length === 0) return 0;
    let bytes = arrayBytes(this.masterFields.length);
    for (const name of this.masterFields) bytes += stringBytes(name.length);
    return bytes;
  }

  /** A node without its content. */
  static outlined(outline: NodeOutline): StreamNode {
    const node = new StreamNode();
    node.masterId = outline.masterId;
    node.lastId = outline.lastId;
    node.live = outline.live;
    node.slots = outline.slots;
    node.unloadedBytes = outline.textBytes;
    node.unload();
    return node;
  }

  writeOutline(outline: number[]): void {
    outline.push(this.nextNumber, this.live, this.slots, this.textBytes);
    writeStreamId(this.masterId, outline);
    writeStreamId(this.lastId, outline);
  }

  unload(): void {
    this.unloadedBytes = this.textBytes;
    this.text = '';
    this.masterFields = noFields;
  }

  fill({ text, live, lastId, masterFields, listpackBytes }: StreamNode): void {
    const isSame = live === this.live && compareStreamIds(lastId, this.lastId) === 0;
    if (!isSame || text.length !== this.textBytes) throw new RangeError('a node has a wrong size');
    this.text = text;
    this.unloadedBytes = 0;
    this.masterFields = masterFields;
    this.listpackBytes = listpackBytes;
  }

  /** Whether an entry with `length` characters in fields and values belongs in the next node. */
  isFullFor(length: number): boolean {
    if (this.slots === 0) return false;
    this.load();
    return this.listpackBytes + length >= nodeBytesMax || this.slots >= nodeEntriesMax;
  }

  /**
   * Adds an entry with an id above all others. `args` contains alternating fields and values,
   * starting at `from`.
   */
  append(id: StreamId, args: readonly string[], from: number): void {
    this.loadForChange();
    if (this.slots === 0) this.begin(id, args, from);
    const { masterId, masterFields } = this;
    const count = (args.length - from) / 2;
    const isSame = sameFields(masterFields, args, from);
    let record = integerText(differenceOfUint64(id.ms, masterId.ms)) + integerText(id.seq);
    record += integerText(isSame ? 0 : count);
    for (let i = from; i < args.length; i += 2) {
      if (!isSame) record += stringText(args[i] as string);
      record += stringText(args[i + 1] as string);
    }
    this.text += flat(stringText(record));
    if (this.slots % entriesPerPiece === 0) this.text = flat(this.text);
    this.listpackBytes += this.listpackBytesOf(id, args, from, isSame);
    this.lastId = id;
    this.live++;
    this.slots++;
  }

  /** Removes the entry at a position of {@link entryIndex}. */
  remove({ starts }: NodeIndex, position: number): void {
    this.loadForChange();
    const { text } = this;
    const start = starts[position] as number;
    const end = starts[position + 1] as number;
    this.text = rejoined(text.slice(0, start), text.slice(end));
    this.live--;
  }

  /** Removes the first `count` entries. */
  removeFirst({ starts }: NodeIndex, count: number): void {
    this.loadForChange();
    this.text = copied(this.text.slice(starts[count] as number));
    this.live -= count;
  }

  /** Removes the entries at ascending positions of {@link entryIndex}. */
  removeEach({ starts }: NodeIndex, positions: readonly number[]): void {
    this.loadForChange();
    let kept = '';
    let from = 0;
    for (const position of positions) {
      kept += this.text.slice(from, starts[position]);
      from = starts[position + 1] as number;
    }
    this.text = copied(kept + this.text.slice(from));
    this.live -= positions.length;
  }

  /** Removes all entries, including the slots of deleted ones. */
  clear(): void {
    this.loadForChange();
    this.masterId = this.lastId = streamIdMin;
    this.masterFields = [];
    this.live = this.slots = this.listpackBytes = 0;
    this.text = '';
  }

  /** Joins the pieces of the text. Call it once, when no further entry will follow. */
  complete(): void {
    this.text = flat(this.text);
  }

  /** The ids and positions of all entries. Takes one step per entry. */
  entryIndex(): NodeIndex {
    this.load();
    const { masterId, text } = this;
    const reader = new TextReader(text);
    const ms: Uint64[] = [];
    const seq: Uint64[] = [];
    const starts: number[] = [];
    const bodies: number[] = [];
    while (!reader.isAtEnd) {
      starts.push(reader.at);
      const length = reader.size();
      const from = reader.at;
      ms.push(sumOf(masterId.ms, reader.uint64()));
      seq.push(reader.uint64());
      bodies.push(reader.at);
      reader.at = from;
      reader.skip(length);
    }
    starts.push(reader.at);
    return { ms, seq, starts, bodies };
  }

  /** The alternating fields and values of an entry. `body` comes from {@link NodeIndex}. */
  fieldsAt(body: number): string[] {
    this.load();
    const reader = new TextReader(this.text);
    reader.at = body;
    const own = reader.size();
    const fields: string[] = [];
    if (own === 0) for (const name of this.masterFields) fields.push(name, reader.string());
    else for (let i = 0; i < own; i++) fields.push(reader.string(), reader.string());
    return fields;
  }

  /** Writes what {@link fieldsAt} returns; see `EntryCursor.writeFields`. */
  writeFieldsAt(body: number, reader: TextReader, reply: ReplySink, overheadBytes: number): number {
    this.load();
    const { text, masterFields } = this;
    reader.moveTo(text, body);
    const own = reader.size();
    const count = 2 * (own === 0 ? masterFields.length : own);
    let bytes = count * overheadBytes;
    reply.array(count);
    for (let i = 0; i < count; i++) {
      if (own === 0 && i % 2 === 0) {
        const name = masterFields[i >> 1] as string;
        reply.bulk(name);
        bytes += name.length;
      } else {
        const from = reader.skip(reader.size());
        writeTextPart(reply, text, from, reader.at);
        bytes += reader.at - from;
      }
    }
    return bytes;
  }

  /** The id of the first existing entry; null if there is none. */
  get firstLiveId(): StreamId | null {
    if (this.live === 0) return null;
    this.load();
    const reader = new TextReader(this.text);
    reader.size();
    return { ms: sumOf(this.masterId.ms, reader.uint64()), seq: reader.uint64() };
  }

  /** The id of the last existing entry; null if there is none. */
  get lastLiveId(): StreamId | null {
    const { ms, seq } = this.entryIndex();
    const last = ms.length - 1;
    return last < 0 ? null : { ms: ms[last] as Uint64, seq: seq[last] as Uint64 };
  }

  /** The same, as far as it is known without a read: it may be too low. */
  get lastKnownId(): StreamId | null {
    return this.pager === null ? this.lastLiveId : null;
  }

  writeContent(content: (number | string)[]): void {
    this.load();
    content.push(nodeKind, this.nextNumber, this.slots, this.listpackBytes);
    writeStreamId(this.masterId, content);
    writeStreamId(this.lastId, content);
    content.push(this.masterFields.length, ...this.masterFields, this.text);
  }

  /** Restores stored content. Throws a RangeError unless it is valid. */
  restore(content: NodeContent): void {
    this.masterId = content.masterId;
    this.masterFields = content.masterFields;
    this.lastId = content.lastId;
    this.slots = content.slots;
    this.listpackBytes = content.listpackBytes;
    this.text = content.text;
    const index = this.entryIndex();
    this.live = index.bodies.length;
    if (this.live > this.slots || this.slots > nodeEntriesMax) {
      throw new RangeError('a node has too many entries');
    }
    this.checkOrder(index);
    index.bodies.forEach((body, i) => this.checkBody(body, index.starts[i + 1] as number));
  }

  /** A separate node with the same content and number, to be restored. */
  copy(): StreamNode {
    this.load();
    const node = new StreamNode();
    node.index = this.index;
    node.storedNext = this.nextNumber;
    node.takeContent(this);
    return node;
  }

  private takeContent(other: StreamNode): void {
    this.masterId = other.masterId;
    this.masterFields = other.masterFields;
    this.lastId = other.lastId;
    this.live = other.live;
    this.slots = other.slots;
    this.listpackBytes = other.listpackBytes;
    this.text = other.text;
  }

  private begin(id: StreamId, args: readonly string[], from: number): void {
    if (!sameFields(this.masterFields, args, from)) {
      // An array of a known length has no spare capacity.
      const length = (args.length - from) / 2;
      this.masterFields = Array.from({ length }, (_, i) => args[from + 2 * i] as string);
    }
    this.masterId = id;
    let bytes = emptyListpackBytes;
    for (const name of this.masterFields) bytes += listpackStringBytes(name);
    // The number of entries, of deleted ones and of fields, and a zero.
    bytes += 3 * listpackIntegerBytes(0) + listpackIntegerBytes(this.masterFields.length);
    this.listpackBytes = bytes;
  }

  /**
   * The size of an entry in Redis: flags, the differences from the node's id, the fields with their
   * number unless they are the same, the values, and a count.
   */
  private listpackBytesOf(
    id: StreamId,
    args: readonly string[],
    from: number,
    isSame: boolean,
  ): number {
    const { masterId } = this;
    const count = (args.length - from) / 2;
    let bytes = listpackIntegerBytes(0);
    bytes += listpackDifferenceBytes(id.ms, masterId.ms);
    bytes += listpackDifferenceBytes(id.seq, masterId.seq);
    for (let i = from; i < args.length; i += 2) {
      if (!isSame) bytes += listpackStringBytes(args[i] as string);
      bytes += listpackStringBytes(args[i + 1] as string);
    }
    if (isSame) return bytes + listpackIntegerBytes(count + 3);
    return bytes + listpackIntegerBytes(count) + listpackIntegerBytes(2 * count + 4);
  }

  private checkOrder({ ms, seq }: NodeIndex): void {
    let former = streamIdMin;
    for (let i = 0; i < ms.length; i++) {
      const id = { ms: ms[i] as Uint64, seq: seq[i] as Uint64 };
      if (compareStreamIds(former, id) >= 0) throw new RangeError('ids do not ascend');
      former = id;
    }
    if (compareStreamIds(former, this.lastId) > 0) throw new RangeError('ids are too large');
  }

  private checkBody(body: number, end: number): void {
    const reader = new TextReader(this.text);
    reader.at = body;
    const own = reader.size();
    const strings = own === 0 ? this.masterFields.length : 2 * own;
    for (let i = 0; i < strings && reader.at <= end; i++) reader.skip(reader.size());
    if (reader.at !== end) throw new RangeError('an entry has a wrong length');
  }
}

function sameFields(names: readonly string[], args: readonly string[], from: number): boolean {
  if (2 * names.length !== args.length - from) return false;
  for (let i = 0; i < names.length; i++) if (names[i] !== args[from + 2 * i]) return false;
  return true;
}

function sumOf(a: Uint64, b: Uint64): Uint64 {
  if (typeof a === 'number' && typeof b === 'number') {
    const sum = a + b;
    if (Number.isSafeInteger(sum)) return sum;
  }
  const sum = fitUint64(BigInt(a) + BigInt(b));
  if (sum === null) throw new RangeError('an id is out of range');
  return sum;
}

/**
 * Returns the same string in one piece. Reading a character makes V8 flatten a concatenated string.
 */
function flat(text: string): string {
  text.charCodeAt(0);
  return text;
}
