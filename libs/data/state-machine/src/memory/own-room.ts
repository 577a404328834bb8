import type { Room } from '@kiwi/commands';

/** The room of a read. It runs on one node and stores nothing, so that node's figure decides. */
export function ownRoom(freeBytes: () => number): Room {
  const nothing = (): void => undefined;
  return {
    get freeBytes() {
      return freeBytes();
    },
    reserve: nothing,
    scriptWrites: () => false,
    move: nothing,
    swap: nothing,
    reclaim: () => false,
    commandEnded: nothing,
  };
}
