import type { CommandContext } from '@kiwi/commands';
import { wholeValueBytesMax } from '@kiwi/keyspace';

export const droppedReply =
  'INDETERMINATE The command has run, but its reply was dropped, because it needs more memory than is free. Ask for less in one command.';

/**
 * The longest reply to a write that all members gather, for a script or for a receipt. Handlers
 * refuse most such calls before they change anything. A reply may have elements that nobody else
 * has now, so this last guard never drops one that their limit allows.
 */
export function writeReplyBytesMax({ capacity }: CommandContext): number {
  return Math.max(2 * wholeValueBytesMax, capacity?.freeBytes ?? Infinity);
}
