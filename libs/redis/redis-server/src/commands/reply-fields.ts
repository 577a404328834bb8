import type { ReplySink } from '@kiwi/resp-protocol';
import { fieldName } from '../shown-arguments.ts';

/** The lines of a section of INFO, each with its name and its value. */
export type InfoFields = readonly (readonly [string, string | number])[];

export function sectionText(title: string, fields: InfoFields): string {
  return `# ${title}\r\n${fields.map(lineOf).join('')}`;
}

/** Python's clients also end a line at some control characters, and at three more in UTF-8. */
const otherBreaks = /[^ -\uffff]|\xc2\x85|\xe2\x80[\xa8\xa9]/g;

/** Errors and keys may contain line breaks, which would begin another field. */
function lineOf([name, value]: InfoFields[number]): string {
  const text = String(value).trimEnd();
  // A reply keeps the lowest byte of each character, and that byte could be a line break.
  const bytes = text.replaceAll(/[\u0100-\uffff]+/g, (wide) =>
    Buffer.from(wide).toString('latin1'),
  );
  const line = bytes.replaceAll(/\s*[\r\n]\s*/g, ' ').replaceAll(otherBreaks, ' ');
  return `${fieldName(name)}:${line}\r\n`;
}

/** Writes a map whose values are texts, integers, or functions that write the value. */
export function writeMap(
  reply: ReplySink,
  fields: Readonly<Record<string, string | number | (() => void)>>,
): void {
  const entries = Object.entries(fields);
  reply.map(entries.length);
  for (const [name, value] of entries) {
    reply.bulk(name);
    if (typeof value === 'string') reply.bulk(value);
    else if (typeof value === 'number') reply.integer(value);
    else value();
  }
}

export function writeTexts(reply: ReplySink, texts: readonly string[]): void {
  reply.array(texts.length);
  for (const text of texts) reply.bulk(text);
}
