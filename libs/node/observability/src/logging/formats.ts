import { styleText } from 'node:util';
import { errorCode, errorFields, errorLine, isError } from './error-fields.ts';
import type { LogRecord } from './log-record.ts';

const reserved = new Set(['timestamp', 'level', 'event']);

/**
 * Formats a record as one JSON object without line breaks: timestamp (ISO 8601, UTC), level, event,
 * then the fields in the given order. A field with the name of one of the first three gets a
 * trailing underscore. Never throws, whatever the fields contain.
 */
export function renderJson(record: LogRecord): string {
  const line: Record<string, unknown> = {
    timestamp: new Date(record.timeMs).toISOString(),
    level: record.level,
    event: record.event,
  };
  for (const [key, value] of Object.entries(record.fields)) {
    line[reserved.has(key) ? `${key}_` : key] = value;
  }
  return escaped(stringify(line));
}

/**
 * Like `JSON.stringify`, but accepts cycles and bigints, and shows the content of errors, maps and
 * sets instead of `{}`.
 */
function stringify(value: unknown): string {
  const ancestors: object[] = [];
  try {
    return (
      JSON.stringify(value, function replace(this: object, _key, item: unknown) {
        if (typeof item === 'bigint') return item.toString();
        if (typeof item !== 'object' || item === null) return item;
        // JSON.stringify descends depth first and passes the parent as `this`, so the ancestors end
        // with it.
        while (ancestors.length > 0 && ancestors.at(-1) !== this) ancestors.pop();
        if (ancestors.includes(item)) return '[Circular]';
        const shown = showable(item);
        ancestors.push(shown);
        return shown;
      }) ?? 'null'
    );
  } catch (error) {
    // After a throwing getter or toJSON, the fields are lost, but not the log line.
    return JSON.stringify({ unprintable: isError(error) ? error.message : String(error) });
  }
}

function showable(item: object): object {
  if (isError(item)) return errorFields(item);
  if (item instanceof Map) return Object.fromEntries(item);
  if (item instanceof Set) return [...item];
  return item;
}

const colours = { debug: 'gray', info: 'green', warn: 'yellow', error: 'red' } as const;

/**
 * Formats a record as one readable line: `12:00:01.234 INFO raft leader elected term=3 leader=2`
 * (local time; the field `component` precedes the event). Errors without a stable code are bugs, so
 * their stack follows on indented lines.
 */
export function renderText(record: LogRecord, colour: boolean): string {
  const { component, ...fields } = record.fields;
  const styled = (style: Parameters<typeof styleText>[0], text: string): string =>
    colour ? styleText(style, text, { validateStream: false }) : text;
  const level = styled(colours[record.level], record.level.toUpperCase().padEnd(5));
  const time = styled('dim', clockTime(record.timeMs));
  const event = oneLine(record.event);
  const head = component === undefined ? event : `${escaped(plain(component))} ${event}`;
  const tail = Object.entries(fields)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => ` ${styled('dim', `${key}=`)}${escaped(plain(value))}`)
    .join('');
  const stacks = Object.values(fields)
    .filter((value) => isError(value) && errorCode(value) === null)
    .map((value) => stackLines(value as Error))
    .join('');
  return `${time} ${level} ${head}${tail}${stacks}`;
}

/** A value as one word. It is quoted if it could be taken for several. */
function plain(value: unknown): string {
  if (isError(value)) return JSON.stringify(errorLine(value));
  if (typeof value === 'string') return /^[\w.:/@+-]+$/.test(value) ? value : JSON.stringify(value);
  if (typeof value === 'object' && value !== null) return stringify(value);
  return String(value);
}

/** These could forge a second line, reorder the text or drive the terminal. */
const controls = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;

/** `JSON.stringify` escapes only the control characters below U+0020. */
function escaped(text: string): string {
  return text.replaceAll(
    controls,
    (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

function oneLine(text: string): string {
  return text.replaceAll(controls, ' ');
}

function stackLines(error: Error): string {
  const frames = (error.stack ?? '')
    .split('\n')
    .filter((line) => line.trimStart().startsWith('at '));
  return frames.map((line) => `\n    ${escaped(line.trim())}`).join('');
}

function clockTime(timeMs: number): string {
  const date = new Date(timeMs);
  const two = (n: number): string => String(n).padStart(2, '0');
  return `${two(date.getHours())}:${two(date.getMinutes())}:${two(date.getSeconds())}.${String(date.getMilliseconds()).padStart(3, '0')}`;
}
