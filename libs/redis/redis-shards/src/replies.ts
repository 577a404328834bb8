import { typeOf } from '@kiwi/resp-protocol';
import type { RawReply } from '@kiwi/resp-protocol';

/** Whether the encoded reply of a shard is an error. */
export const isError = (reply: RawReply): boolean => typeOf(reply) === '-';

/** The error line for a command that was turned back for as long as a request may take. */
export const slotsMoving =
  'CLUSTERDOWN Its slots were moving for too long; the command was not executed';
