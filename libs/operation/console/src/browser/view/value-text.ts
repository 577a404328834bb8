import { byteStringOf, shown, textOf } from './byte-text.ts';

/** A value as a text area holds it, which knows no CRLF. Null if the value is not text. */
export const editableOf = (value: string): string | null => textOf(value.replaceAll('\r\n', '\n'));

/** Unlike a name, a value shows CRLF as a line break. */
export function shownValue(value: string, charactersMax = Infinity): string {
  const text = editableOf(value) ?? shown(value);
  return text.length > charactersMax ? `${text.slice(0, charactersMax)}…` : text;
}

/** The quotes make an empty name and outer spaces visible. */
export const quoted = (name: string): string => `“${shown(name)}”`;

/** The bytes of an edited text. Each line keeps the line ending that it had in `before`. */
export function editedValue(before: string, text: string): string {
  const endings: readonly string[] = before.match(/\r?\n/g) ?? [];
  const lines = byteStringOf(text).split('\n');
  if (new Set(endings).size < 2) return lines.join(endings[0] ?? '\n');
  const old = before.split(/\r?\n/);
  // The unchanged end is matched by position, and the lines before it by content.
  let tail = 0;
  while (tail < lines.length && lines.at(-1 - tail) === old.at(-1 - tail)) tail++;
  const places = new Map<string, number[]>(old.map((line) => [line, []]));
  for (let i = old.length - tail - 1; i >= 0; i--) places.get(old[i] as string)?.push(i);
  const added = lines.length - old.length;
  const sourceOf = (line: string, i: number): number => {
    if (i >= lines.length - tail || (added === 0 && line === old[i])) return i - added;
    return places.get(line)?.pop() ?? i;
  };
  const ended = lines
    .slice(0, -1)
    .map((line, i) => line + (endings[sourceOf(line, i)] ?? endings.at(-1)));
  return ended.join('') + lines.at(-1);
}
