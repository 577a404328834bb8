import { typeOf } from '@kiwi/resp-protocol';
import type { RawReply } from '@kiwi/resp-protocol';

/** Whether the encoded reply of a shard is an error. */
export const isError = (reply: RawReply): boolean => typeOf(reply) === '-';

/** The error line for a command that was turned back for as long as a request may take. */
export const slotsMoving =
  'CLUSTERDOWN Its slots were moving for too long; the command was not executed';

export function notExecuted(shard: number): string {
  return `-CLUSTERDOWN No member of shard ${shard} answered; the command was not executed\r\n`;
}

export function positionUnknown(shard: number): string {
  return `-CLUSTERDOWN A member of shard ${shard} was lost before it had told the position in the stream; read again from the last id that you know\r\n`;
}

export function outcomeUnknown(shard: number): string {
  return `-INDETERMINATE A member of shard ${shard} was lost; the command may or may not take effect\r\n`;
}
