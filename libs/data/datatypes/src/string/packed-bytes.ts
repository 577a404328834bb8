import { objectBytes } from '../memory/heap-bytes.ts';
import type { Latin1Buffer } from './byte-strings.ts';
import { packedBytesMax } from './packed-elements.ts';
import { Workspace } from './workspace.ts';

/** What this class adds to the memory of a subclass. */
export const packedBytesOverhead = objectBytes(1) - objectBytes(0);

/** A command that alternates between more collections copies their bytes for each access. */
const sharedCount = 8;
/** A hash takes a further field and value of the maximum length before it changes its form. */
const sharedBytes = 5 * packedBytesMax;

function ownWorkspace(): Workspace {
  const space = new Workspace(null);
  const bytes = Buffer.allocUnsafeSlow(sharedBytes) as Latin1Buffer;
  space.place(bytes, new DataView(bytes.buffer), 0, 0);
  return space;
}

const scratch = ownWorkspace();
const shared = Array.from({ length: sharedCount }, ownWorkspace);
const occupants = shared.map((): PackedBytes | null => null);
let turn = 0;

/** A workspace with the bytes of a packed text. It is valid until the next call. */
export function scratchWith(text: string): Workspace {
  return scratch.fill(text);
}

/**
 * The elements of a small collection as one run of bytes.
 *
 * A store lends its own memory for them (see `PackedLoan`). Any other collection keeps them in a
 * string, because a buffer would take 200 bytes more and start major garbage collections. Such
 * collections take turns in a few shared workspaces, so that the same code serves both kinds.
 */
export abstract class PackedBytes {
  private content: string | Workspace | null;

  constructor(content: string | Workspace = '') {
    this.content = content;
  }

  get byteLength(): number {
    const { content } = this;
    return typeof content === 'string' ? content.length : this.read().length;
  }

  /** The bytes, for reading. They are valid until another collection or the store is used. */
  read(): Workspace {
    const { content } = this;
    if (content === null) throw new Error('a borrowed collection was used after its loan');
    return typeof content === 'string' ? this.occupy(content) : content;
  }

  /** Works like {@link read}, for a change. Call {@link commit} when that is complete. */
  edit(): Workspace {
    const space = this.read();
    space.checkWritable();
    return space;
  }

  /** Must be called after the bytes, the size or the peaks of the collection have changed. */
  commit(): void {
    if (typeof this.content !== 'string') this.content?.lender?.commit();
  }

  /** Must be called before the collection takes a form that cannot be packed. */
  release(): void {
    if (typeof this.content !== 'string') this.read().lender?.release();
  }

  /** A copy that no change affects. Callbacks get slices of it, so they may do anything. */
  toText(): string {
    return typeof this.content === 'string' ? this.content : this.read().toText();
  }

  /** Leaves the workspace, and goes on with these bytes. After null, each use of them throws. */
  detach(text: string | null): void {
    this.content = text;
  }

  /** Works like {@link detach} without bytes, and no shared workspace keeps this object alive. */
  protected discard(): void {
    const index = occupants.indexOf(this);
    if (index >= 0) occupants[index] = null;
    this.content = null;
  }

  private occupy(text: string): Workspace {
    turn = (turn + 1) % sharedCount;
    const space = shared[turn] as Workspace;
    const former = occupants[turn];
    if (former?.content === space) former.detach(space.toText());
    occupants[turn] = this;
    return (this.content = space.fill(text));
  }
}
