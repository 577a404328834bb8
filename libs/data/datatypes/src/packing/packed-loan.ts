import type { Latin1Buffer } from '../string/byte-strings.ts';
import { Workspace } from '../string/workspace.ts';
import type { Lender } from '../string/workspace.ts';
import { PackedHeader, packedKinds, packedValueBytesMin } from './packed-header.ts';
import { collectionOf, headerOf } from './packed-value.ts';
import type { PackedCollection } from './packed-value.ts';

/** What a loan needs of the store that holds its packed value. */
export interface PackedStore {
  /** Changes the length of the value, and keeps as much as fits. It reports a move to the loan. */
  resize(length: number): void;
  /** Replaces the packed value with this object. It recalls the loan first. */
  keepAsObject(collection: PackedCollection): void;
}

const header = new PackedHeader();

/**
 * Lets one collection at a time read and change a packed value in the memory of a store. After each
 * of its methods, that memory holds what `packValue` would write.
 */
export class PackedLoan implements Lender {
  /** The borrower. Only this class may set it. */
  collection: PackedCollection | null = null;
  private readonly store: PackedStore;
  private readonly space: Workspace = new Workspace(this);
  private headerBytes = 0;

  constructor(store: PackedStore) {
    this.store = store;
  }

  /** Ends the last loan, and lends this value for reading. It returns null for a JSON document. */
  begin(bytes: Latin1Buffer, view: DataView, from: number, to: number): PackedCollection | null {
    const { space } = this;
    const { kind, textFrom, textTo } = header.read(bytes, from, to);
    if (kind === packedKinds.json) return null;
    this.collection?.packedBytes?.detach(null);
    this.headerBytes = textFrom - from;
    space.place(bytes, view, textFrom, textTo - textFrom);
    space.finger = 0;
    space.isWritable = false;
    return (this.collection = collectionOf(header, space));
  }

  /** While it is false, a change of the collection throws. */
  get isWritable(): boolean {
    return this.space.isWritable;
  }

  set isWritable(isWritable: boolean) {
    this.space.isWritable = isWritable;
  }

  /** The store has moved the value to this place. */
  moved(bytes: Latin1Buffer, view: DataView, from: number): void {
    this.space.place(bytes, view, from + this.headerBytes, this.space.length);
  }

  /** Must be called before the store drops the value. The collection goes on with a copy. */
  recall(): void {
    this.collection?.packedBytes?.detach(this.space.toText());
    this.collection = null;
    this.space.clear();
  }

  resize(length: number): void {
    this.store.resize(Math.max(packedValueBytesMin, this.headerBytes + length));
  }

  commit(): void {
    const { space, writer } = this;
    if (writer.size === 0) return this.release();
    const next = headerOf(writer);
    if (next.length !== this.headerBytes) this.resizeHeader(next.length);
    next.write(space.bytes, space.from - this.headerBytes, space.length);
  }

  release(): void {
    this.store.keepAsObject(this.writer);
  }

  private get writer(): PackedCollection {
    this.space.checkWritable();
    return this.collection as PackedCollection;
  }

  /** For one splice, the workspace includes the header. */
  private resizeHeader(length: number): void {
    const { space } = this;
    const end = space.from;
    space.from -= this.headerBytes;
    this.headerBytes = 0;
    space.from = space.splice(space.from, end, length) + length;
    this.headerBytes = length;
  }
}
