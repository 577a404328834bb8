import type { Room } from '@kiwi/commands';
import type { ReplyRoom } from './reply-room.ts';

/** The room of a read. It runs on one node and stores nothing, so that node's figure decides. */
export function ownRoom(freeBytes: () => number, replies: ReplyRoom): Room {
  const nothing = (): void => undefined;
  return {
    get freeBytes() {
      return freeBytes();
    },
    fits: (bytes, isOnHeap = true) => bytes <= (isOnHeap ? freeBytes() : replies.freeBytes),
    reserve: nothing,
    scriptWrites: () => false,
    move: nothing,
    swap: nothing,
    reclaim: () => false,
    trimFeeds: () => false,
  };
}
