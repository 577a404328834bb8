import { arrayBytes, objectBytes } from '../memory/heap-bytes.ts';
import { PartList } from '../part/part-list.ts';
import { atOnce } from '../part/part.ts';
import type { PartOwner } from '../part/part.ts';
import type { ElementSink } from '../string/element-sink.ts';
import { packedLength } from '../string/packed-elements.ts';
import { MemberIndex } from './member-index.ts';
import { packedMemberBytes, packedMembersBytes } from './packed-members.ts';
import { chunkBits, chunkMembers, SetChunk } from './set-chunk.ts';

/**
 * Up to this size, members are searched one by one, because an index would take more memory than
 * they do.
 */
const unindexedMax = 16;
/** The index is dropped below this size. */
const indexedMin = unindexedMax / 2;
/** Members to index per step. */
const membersPerStep = 256;

/** Memory of the table with its list of chunks, and of a chunk without its members. */
const tableBytes = objectBytes(4) + objectBytes(6) + arrayBytes(1);
const chunkBytes = objectBytes(3) + packedMembersBytes + 8;

const namesNoPart = () => null;

/**
 * The members of a large set by position. They are stored in chunks, which are also the parts of
 * the set. An index, which is not stored, finds them by hash.
 */
export class SetTable {
  readonly partList: PartList;
  /** Bytes of the members if they were packed. */
  packedBytes = 0;
  private index: MemberIndex | null = null;
  private total = 0;

  constructor(owner: PartOwner) {
    this.partList = new PartList(owner, namesNoPart);
    this.partList.add(new SetChunk());
  }

  get size(): number {
    return this.total;
  }

  /** Estimated memory in bytes. */
  get memoryBytes(): number {
    const { partList, index } = this;
    const fixed = tableBytes + partList.count * chunkBytes;
    return fixed + (index?.memoryBytes ?? 0) + partList.contentBytes;
  }

  /** Full chunks are trimmed, so only the last one has much room. */
  get spareBytes(): number {
    return (this.partList.at(this.partList.count - 1) as SetChunk).spareBytes;
  }

  has(member: string): boolean {
    return this.positionOf(member) !== undefined;
  }

  /** The member at a position; undefined past the end. */
  at(position: number): string | undefined {
    return position < this.total ? this.chunkOf(position).at(placeOf(position)) : undefined;
  }

  /** Whether the member at an existing position equals this one. */
  isAt(position: number, member: string): boolean {
    return this.chunkOf(position).isAt(placeOf(position), member);
  }

  /** Adds a new member. */
  add(member: string): void {
    const position = this.total++;
    const chunk = placeOf(position) === 0 ? this.addChunk() : this.chunkOf(position);
    this.partList.willChange(chunk);
    chunk.push(member);
    if (chunk.size === chunkMembers) chunk.trim();
    this.count(member);
    if (this.index !== null) this.index.add(member, position);
    else if (this.total > unindexedMax) this.makeIndex();
  }

  /** Returns true if the member existed. */
  delete(member: string): boolean {
    const position = this.positionOf(member);
    if (position === undefined) return false;
    const last = this.chunkOf(--this.total);
    this.index?.delete(member);
    if (position !== this.total) {
      const moved = last.at(placeOf(this.total));
      this.index?.move(moved, position);
      const chunk = this.chunkOf(position);
      this.partList.willChange(chunk);
      chunk.set(placeOf(position), moved);
    }
    this.partList.willChange(last);
    last.pop();
    this.partList.contentBytes -= packedMemberBytes(member);
    this.packedBytes -= packedLength(member);
    if (last.size === 0 && last.index > 0) this.partList.remove(last);
    if (this.total < indexedMin) this.index = null;
    return true;
  }

  forEach(visit: (member: string) => void): void {
    for (const chunk of this.allChunks()) {
      for (let number = 0; number < chunk.size; number++) visit(chunk.at(number));
    }
  }

  writeAll(sink: ElementSink): void {
    for (const chunk of this.allChunks()) chunk.writeAll(sink);
  }

  *members(): Generator<string, void, undefined> {
    for (const chunk of this.allChunks()) {
      for (let number = 0; number < chunk.size; number++) yield chunk.at(number);
    }
  }

  /** Returns a page of at least `count` members unless the scan ends. */
  scan(cursor: number, count: number): { readonly next: number; readonly members: string[] } {
    if (this.index === null) return { next: 0, members: [...this.members()] };
    const { next, positions } = this.index.scan(cursor, count);
    return { next, members: positions.map((position) => this.at(position) as string) };
  }

  /** A copy for another set with the same positions. */
  copyFor(owner: PartOwner): SetTable {
    const copy = new SetTable(owner);
    const chunks = this.allChunks().map((chunk) => chunk.copy());
    atOnce(copy.partList.restore(chunks));
    copy.partList.contentBytes = this.partList.contentBytes;
    copy.packedBytes = this.packedBytes;
    copy.index = this.index?.copyFor(copy) ?? null;
    copy.total = this.total;
    return copy;
  }

  /** Restores stored chunks in steps. Throws a RangeError unless they form a set. */
  *restore(chunks: readonly SetChunk[]): Generator<undefined, void, undefined> {
    yield* this.partList.restore(chunks);
    const isFull = ({ size }: SetChunk) => size === chunkMembers;
    const last = chunks[chunks.length - 1] as SetChunk;
    if (!chunks.slice(0, -1).every(isFull) || last.size > chunkMembers) {
      throw new RangeError('a chunk of a set has the wrong size');
    }
    this.total = (chunks.length - 1) * chunkMembers + last.size;
    if (last.size === 0 && last.index > 0) throw new RangeError('a chunk is empty');
    const index = new MemberIndex(this);
    for (let position = 0; position < this.total; position++) {
      if (position % membersPerStep === membersPerStep - 1) yield;
      const member = this.at(position) as string;
      this.count(member);
      const isNew = index.add(member, position);
      if (!isNew) throw new RangeError('a member comes twice');
    }
    this.index = this.total > unindexedMax ? index : null;
  }

  private count(member: string): void {
    this.partList.contentBytes += packedMemberBytes(member);
    this.packedBytes += packedLength(member);
  }

  private allChunks(): readonly SetChunk[] {
    return this.partList.all() as readonly SetChunk[];
  }

  private chunkOf(position: number): SetChunk {
    return this.partList.at(position >>> chunkBits) as SetChunk;
  }

  /** Adds a chunk when the others are full. The first one always exists. */
  private addChunk(): SetChunk {
    const { partList } = this;
    if (this.total === 1) return partList.at(0) as SetChunk;
    const chunk = (partList.at(partList.count - 1) as SetChunk).following();
    partList.add(chunk);
    return chunk;
  }

  positionOf(member: string): number | undefined {
    if (this.index !== null) return this.index.positionOf(member);
    const chunk = this.partList.at(0) as SetChunk;
    for (let number = 0; number < chunk.size; number++) {
      if (chunk.isAt(number, member)) return number;
    }
    return undefined;
  }

  private makeIndex(): void {
    const index = new MemberIndex(this);
    let position = 0;
    this.forEach((member) => index.add(member, position++));
    this.index = index;
  }
}

/** The offset of a position in its chunk. */
function placeOf(position: number): number {
  return position & (chunkMembers - 1);
}
