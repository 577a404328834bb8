import type { NumberedPart } from '../part/part-list.ts';
import { PackedMembers } from './packed-members.ts';

/**
 * Members per chunk. A power of two, so a position splits into the chunk's number and the offset in
 * it.
 */
export const chunkMembers = 512;
/** A position shifted right by this many bits is the number of its chunk. */
export const chunkBits = Math.log2(chunkMembers);

/**
 * A run of a set's members, and the part in which they are stored. All chunks except the last are
 * full.
 */
export class SetChunk extends PackedMembers implements NumberedPart {
  index = 0;
  epoch = 0;
  captured: readonly unknown[] | null = null;

  /** Restores a stored chunk. */
  static of(index: number, members: readonly string[]): SetChunk {
    const chunk = new SetChunk();
    for (const member of members) chunk.push(member);
    chunk.trim();
    chunk.index = index;
    return chunk;
  }

  /** A copy with the same number and members. */
  copy(): SetChunk {
    const chunk = new SetChunk();
    chunk.copyFrom(this);
    chunk.index = this.index;
    return chunk;
  }

  /** The next chunk. This one must be full. */
  following(): SetChunk {
    const chunk = new SetChunk();
    chunk.reserveAs(this);
    return chunk;
  }
}
