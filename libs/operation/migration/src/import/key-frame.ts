import { stringBytesMax } from '@kiwi/datatypes';
import { decodeValue, payloadOf } from '@kiwi/rdb';
import type { RdbKey } from '@kiwi/rdb';

/** The type of strings in the RDB format. */
const stringType = 0;
/** Longer values are sent as bytes, without a copy as text. */
const textBytesMax = 64 * 1024;

/** Encodes the command that creates a key. Returns null if the value is too long for a command. */
export function keyFrame(record: RdbKey, isReplacing: boolean): Buffer | string | null {
  const { type, value, idleSeconds, frequency } = record;
  const isPlain = type === stringType && idleSeconds === null && frequency === null;
  return isPlain && value.length <= textBytesMax
    ? setFrame(record, isReplacing)
    : restoreFrame(record, isReplacing);
}

/** SET takes a third of the time of RESTORE, and most keys are strings. */
function setFrame(record: RdbKey, isReplacing: boolean): string {
  const { key, deadlineMs } = record;
  const value = String(decodeValue(record));
  const count = 3 + (deadlineMs === null ? 0 : 2) + (isReplacing ? 0 : 1);
  let frame =
    `*${count}\r\n$3\r\nSET\r\n$${key.length}\r\n${key}\r\n` + `$${value.length}\r\n${value}\r\n`;
  if (deadlineMs !== null) {
    const deadline = String(deadlineMs);
    frame += `$4\r\nPXAT\r\n$${deadline.length}\r\n${deadline}\r\n`;
  }
  return isReplacing ? frame : `${frame}$2\r\nNX\r\n`;
}

function restoreFrame(record: RdbKey, isReplacing: boolean): Buffer | string | null {
  const { key, deadlineMs, idleSeconds, frequency } = record;
  const payload = payloadOf(record);
  if (payload.length > stringBytesMax) return null;
  const options = ['ABSTTL'];
  if (isReplacing) options.push('REPLACE');
  if (idleSeconds !== null) options.push('IDLETIME', String(idleSeconds));
  else if (frequency !== null) options.push('FREQ', String(frequency));
  const deadline = String(deadlineMs ?? 0);
  const head =
    `*${4 + options.length}\r\n$7\r\nRESTORE\r\n$${key.length}\r\n${key}\r\n` +
    `$${deadline.length}\r\n${deadline}\r\n$${payload.length}\r\n`;
  let tail = '\r\n';
  for (const option of options) tail += `$${option.length}\r\n${option}\r\n`;
  if (payload.length <= textBytesMax) return head + payload.toString('latin1') + tail;
  return Buffer.concat([Buffer.from(head, 'latin1'), payload, Buffer.from(tail, 'latin1')]);
}
