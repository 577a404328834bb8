import type { ReplySink } from '@kiwi/resp-protocol';
import { fieldName } from '../shown-arguments.ts';

type Value = string | number;

/** The lines of a section of INFO, each with its name and its value. */
export type InfoFields = readonly (readonly [string, Value])[];

/**
 * The same, where an object or a nested list stands for several lines. V8 takes far longer to
 * compile and to run a literal with many pairs or spreads.
 */
export type SectionFields = readonly (
  | InfoFields[number]
  | Readonly<Record<string, Value>>
  | SectionFields
)[];

function forEachField(fields: SectionFields, visit: (name: string, value: Value) => void): void {
  for (const field of fields) {
    if (!isList(field)) for (const name in field) visit(name, field[name] as Value);
    else if (typeof field[0] === 'string') visit(field[0], field[1] as Value);
    else forEachField(field as SectionFields, visit);
  }
}

const isList: (value: unknown) => value is readonly unknown[] = Array.isArray;

export function pairsOf(fields: SectionFields): InfoFields {
  const pairs: InfoFields[number][] = [];
  forEachField(fields, (name, value) => pairs.push([name, value]));
  return pairs;
}

/** Formats a section again and again. Few values change between calls, so it keeps the lines. */
class SectionFormatter {
  readonly #names: string[] = [];
  readonly #labels: string[] = [];
  readonly #values: Value[] = [];
  readonly #lines: string[] = [];
  #text: string | null = null;

  format(fields: SectionFields): string {
    let count = 0;
    forEachField(fields, (name, value) => this.#set(count++, name, value));
    if (count < this.#lines.length) {
      this.#names.length = this.#lines.length = count;
      this.#text = null;
    }
    return (this.#text ??= this.#lines.join(''));
  }

  #set(line: number, name: string, value: Value): void {
    if (this.#names[line] !== name) {
      this.#names[line] = name;
      this.#labels[line] = `${fieldName(name)}:`;
    } else if (this.#values[line] === value) return;
    this.#values[line] = value;
    this.#lines[line] = [this.#labels[line], valueText(value), '\r\n'].join('');
    this.#text = null;
  }
}

const formatters = new Map<string, SectionFormatter>();

export function sectionText(title: string, fields: SectionFields): string {
  let formatter = formatters.get(title);
  if (formatter === undefined) formatters.set(title, (formatter = new SectionFormatter()));
  return `# ${title}\r\n${formatter.format(fields)}`;
}

/** Python's clients also end a line at some control characters, and at three more in UTF-8. */
const otherBreaks = /[^ -\uffff]|\xc2\x85|\xe2\x80[\xa8\xa9]/g;

/** Errors and keys may contain line breaks, which would begin another field. */
function valueText(value: Value): string {
  if (typeof value === 'number') return String(value);
  const text = value.trimEnd();
  if (!/[^ -~]/.test(text)) return text;
  // A reply keeps the lowest byte of each character, and that byte could be a line break.
  const bytes = text.replaceAll(/[\u0100-\uffff]+/g, (wide) =>
    Buffer.from(wide).toString('latin1'),
  );
  return bytes.replaceAll(/\s*[\r\n]\s*/g, ' ').replaceAll(otherBreaks, ' ');
}

/** Writes a map whose values are texts, integers, or functions that write the value. */
export function writeMap(
  reply: ReplySink,
  fields: Readonly<Record<string, string | number | (() => void)>>,
): void {
  reply.map(Object.keys(fields).length);
  for (const name in fields) {
    const value = fields[name];
    reply.bulk(name);
    if (typeof value === 'string') reply.bulk(value);
    else if (typeof value === 'number') reply.integer(value);
    else value?.();
  }
}

export function writeTexts(reply: ReplySink, texts: readonly string[]): void {
  reply.array(texts.length);
  for (const text of texts) reply.bulk(text);
}
