import type { CommandCapacity } from '@kiwi/commands';
import type { ReplyCapacity, UnsentReplies } from './reply-capacity.ts';

/** The memory of this node. No logged result depends on it. */
export interface NodeMemory {
  /** What a read may hold. */
  freeBytes(): number;
  /** It may disconnect clients to make room, even that of the running command. */
  unsentReplies(): UnsentReplies;
}

export const unlimitedMemory: NodeMemory = {
  freeBytes: () => Infinity,
  unsentReplies: () => ({ bytes: 0, bytesMax: Infinity, heapBytes: 0, heapBytesMax: Infinity }),
};

/** The room of a read. It runs on one node and stores nothing, so that node's figure decides. */
export function ownCapacity(memory: NodeMemory, replies: ReplyCapacity): CommandCapacity {
  const nothing = (): void => undefined;
  return {
    get freeBytes() {
      return memory.freeBytes();
    },
    fits: (bytes, isOnHeap = true) => bytes <= (isOnHeap ? memory.freeBytes() : replies.freeBytes),
    reserve: nothing,
    scriptWrites: () => false,
    move: nothing,
    swap: nothing,
    reclaim: () => false,
    trimFeeds: () => false,
  };
}
