import { isUtf8 } from 'node:buffer';
import { plainReply, ReplyDecoder } from '@kiwi/resp-protocol';
import type { Reply } from '@kiwi/resp-protocol';

/** A record of a feed. Its texts are byte strings. */
export interface Change {
  readonly id: string;
  readonly op: string;
  readonly key?: string;
  readonly type?: string;
  readonly deadline?: string;
  readonly value?: string;
  readonly deadlines?: string;
}

type Value = string | readonly Value[];

/** A terminal may obey these, or hide them: controls, marks of direction, line separators. */
const unsafe = /[\p{C}\p{Zl}\p{Zp}]/gu;
const shortEscapes: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

/** For people: `12:00:01.250 set "order:1" string "paid"`, in the time of this machine. */
export function textLine(change: Change): string {
  const { id, op, key, type, deadline } = change;
  const value = valueOf(change);
  const time = new Date(parseInt(id));
  return [
    `${time.toTimeString().slice(0, 8)}.${String(time.getMilliseconds()).padStart(3, '0')}`,
    op,
    key === undefined ? '(all keys were replaced)' : quoted(key),
    type ?? [],
    type === undefined ? [] : value === undefined ? '(value not recorded)' : valueText(value),
    deadline === undefined || op !== 'set' ? [] : `until ${dateText(Number(deadline))}`,
  ]
    .flat()
    .join(' ');
}

/** For programs. Bytes that are no UTF-8 become `{"base64": …}`. */
export function jsonLine(change: Change): string {
  const { id, op, key, type, deadline } = change;
  const json = JSON.stringify({
    id,
    op,
    key: valueJson(key),
    type,
    deadline: deadline === undefined ? undefined : Number(deadline),
    value: valueJson(valueOf(change)),
    deadlines: valueJson(change.deadlines && elementsOf(change.deadlines)),
  });
  const escape = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return json.replace(unsafe, (character) => character.split('').map(escape).join(''));
}

/** A byte string in quotes. It shows UTF-8 as text, and other bytes as `\x00`. */
export function quoted(byteString: string): string {
  const bytes = Buffer.from(byteString.replace(/["\\]/g, '\\$&'), 'latin1');
  const escape = (encoding: BufferEncoding) => (character: string) =>
    shortEscapes[character] ??
    Buffer.from(character, encoding).toString('hex').replace(/../g, '\\x$&');
  const text = isUtf8(bytes)
    ? bytes.toString().replace(unsafe, escape('utf8'))
    : bytes.toString('latin1').replace(/[^ -~]/g, escape('latin1'));
  return `"${text}"`;
}

function valueOf({ type, value }: Change): Value | undefined {
  if (value === undefined || type === 'string' || type === 'ReJSON-RL') return value;
  return elementsOf(value);
}

function elementsOf(value: string): Value {
  const decoder = new ReplyDecoder();
  decoder.feed(Buffer.from(value, 'latin1'));
  return plainReply(decoder.next() as Reply) as Value;
}

function valueText(value: Value): string {
  return typeof value === 'string' ? quoted(value) : `[${value.map(valueText).join(' ')}]`;
}

function valueJson(value: Value | undefined): unknown {
  if (typeof value !== 'string') return value?.map(valueJson);
  const bytes = Buffer.from(value, 'latin1');
  return isUtf8(bytes) ? bytes.toString() : { base64: bytes.toString('base64') };
}

/** A deadline may lie beyond the last date that JavaScript has. */
function dateText(ms: number): string {
  return (new Date(ms).toJSON() as string | null) ?? String(ms);
}
