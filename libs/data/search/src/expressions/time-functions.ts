import { CommandError } from '@kiwi/commands';
import { unshared } from '@kiwi/datatypes';
import { numberOf } from '../rows/value.ts';
import type { Value } from '../rows/value.ts';
import { checkBuiltLength, expectString, scalarFunction } from './evaluation.ts';
import type { ScalarFunction } from './evaluation.ts';

// Times are seconds since 1970, in UTC, and names are English.

const secondsPerDay = 86_400;
/** A byte of a format costs as much as copying this many. */
const formatEffort = 64;
const months =
  'January February March April May June July August September October November December'.split(
    ' ',
  );
const weekdays = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');

export const timeFunctions: Readonly<Record<string, ScalarFunction>> = {
  minute: dateFunction((date) => roundedDown(date, 60)),
  hour: dateFunction((date) => roundedDown(date, 3600)),
  day: dateFunction((date) => roundedDown(date, secondsPerDay)),
  month: dateFunction((date) => Date.UTC(date.getUTCFullYear(), date.getUTCMonth()) / 1000),
  dayofweek: dateFunction((date) => date.getUTCDay()),
  dayofmonth: dateFunction((date) => date.getUTCDate()),
  dayofyear: dateFunction(dayOfYear),
  monthofyear: dateFunction((date) => date.getUTCMonth()),
  year: dateFunction((date) => date.getUTCFullYear()),
  timefmt: scalarFunction(1, 2, ([time, format = '%FT%TZ'], effort) => {
    const text = expectString(format, 'timefmt');
    effort.spend(formatEffort * text.length);
    const date = dateOf(time);
    return date === null || text === '' ? null : formatTime(date, text);
  }),
  parsetime: scalarFunction(2, 2, ([time, format], effort) => {
    const text = expectString(time, 'parsetime');
    const pattern = expectString(format, 'parsetime');
    effort.spend(formatEffort * pattern.length);
    return parseTime(text, pattern);
  }),
};

function dateOf(value: Value | undefined): Date | null {
  const date = new Date(1000 * Math.trunc(numberOf(value ?? null) ?? NaN));
  return Number.isNaN(date.getTime()) ? null : date;
}

/** As in Redis, a time before 1970 gives null. */
function dateFunction(partOf: (date: Date) => number): ScalarFunction {
  return scalarFunction(1, 1, ([time = null]) => {
    const date = (numberOf(time) ?? -1) < 0 ? null : dateOf(time);
    return date === null ? null : partOf(date);
  });
}

function roundedDown(date: Date, seconds: number): number {
  return Math.floor(date.getTime() / 1000 / seconds) * seconds;
}

/** It begins with 0. */
function dayOfYear(date: Date): number {
  const first = new Date(date).setUTCMonth(0, 1);
  return (date.getTime() - first) / 1000 / secondsPerDay;
}

const abbreviations: Readonly<Record<string, string>> = {
  D: '%m/%d/%y',
  F: '%Y-%m-%d',
  R: '%H:%M',
  T: '%H:%M:%S',
  X: '%H:%M:%S',
  c: '%a %b %e %H:%M:%S %Y',
  h: '%b',
  n: '\n',
  r: '%I:%M:%S %p',
  t: '\t',
  x: '%m/%d/%y',
};

function expanded(format: string): string {
  return format.replace(/%([^])/g, (mark, letter: string) => abbreviations[letter] ?? mark);
}

function unknownMark(letter: string, user: string): CommandError {
  return new CommandError(`ERR %${letter} in the format of ${user} is not supported`);
}

function padded(number: number, length = 2, padding = '0'): string {
  return String(number).padStart(length, padding);
}

const writers: Readonly<Record<string, (date: Date) => string>> = {
  '%': () => '%',
  A: (date) => weekdays[date.getUTCDay()] as string,
  B: (date) => months[date.getUTCMonth()] as string,
  H: (date) => padded(date.getUTCHours()),
  I: (date) => padded(date.getUTCHours() % 12 || 12),
  M: (date) => padded(date.getUTCMinutes()),
  S: (date) => padded(date.getUTCSeconds()),
  U: (date) => padded(Math.floor((dayOfYear(date) + 7 - date.getUTCDay()) / 7)),
  W: (date) => padded(Math.floor((dayOfYear(date) + 7 - ((date.getUTCDay() + 6) % 7)) / 7)),
  Y: (date) => String(date.getUTCFullYear()),
  Z: () => 'GMT',
  a: (date) => (weekdays[date.getUTCDay()] as string).slice(0, 3),
  b: (date) => (months[date.getUTCMonth()] as string).slice(0, 3),
  d: (date) => padded(date.getUTCDate()),
  e: (date) => padded(date.getUTCDate(), 2, ' '),
  j: (date) => padded(dayOfYear(date) + 1, 3),
  m: (date) => padded(date.getUTCMonth() + 1),
  p: (date) => (date.getUTCHours() < 12 ? 'AM' : 'PM'),
  s: (date) => String(date.getTime() / 1000),
  u: (date) => String(date.getUTCDay() || 7),
  w: (date) => String(date.getUTCDay()),
  y: (date) => padded(((date.getUTCFullYear() % 100) + 100) % 100),
  z: () => '+0000',
};

function formatTime(date: Date, format: string): string {
  const text = expanded(format).replace(/%([^]?)/g, (_, letter: string) => {
    const write = writers[letter];
    if (write === undefined) throw unknownMark(letter, 'timefmt');
    return write(date);
  });
  checkBuiltLength(text.length);
  return unshared(text);
}

/** What a format does not name stays as in C's empty `struct tm`. */
const noTime = { year: 1900, month: 1, day: 0, hour: 0, minute: 0, second: 0, pm: 0, zone: 0 };

/** `valueOf` gives NaN for a text that is out of range. */
type Reader = readonly [
  pattern: RegExp,
  part: keyof typeof noTime | null,
  valueOf: (text: string) => number,
];

function digits(part: keyof typeof noTime, min: number, max: number, convert = (n: number) => n) {
  const valueOf = (text: string) => (+text >= min && +text <= max ? convert(+text) : NaN);
  return [new RegExp(` *\\d{1,${String(max).length}}`, 'y'), part, valueOf] as const;
}

function names(part: 'month' | null, list: readonly string[]): Reader {
  const starts = list.map((name) => name.slice(0, 3).toLowerCase());
  const pattern = new RegExp([...list, ...starts].join('|'), 'iy');
  return [pattern, part, (text) => 1 + starts.indexOf(text.slice(0, 3).toLowerCase())];
}

function zoneSeconds(text: string): number {
  const hours = text.slice(1, 3);
  const minutes = text.slice(3).replace(':', '');
  return (text.startsWith('-') ? -60 : 60) * (60 * Number(hours) + Number(minutes));
}

const readers: Readonly<Record<string, Reader>> = {
  '%': [/%/y, null, () => 0],
  A: names(null, weekdays),
  B: names('month', months),
  H: digits('hour', 0, 23),
  I: digits('hour', 1, 12, (hour) => hour % 12),
  M: digits('minute', 0, 59),
  S: digits('second', 0, 61),
  Y: digits('year', 0, 9999),
  a: names(null, weekdays),
  b: names('month', months),
  d: digits('day', 1, 31),
  e: digits('day', 1, 31),
  j: digits('day', 1, 366),
  m: digits('month', 1, 12),
  p: [/[ap]m/iy, 'pm', (text) => Number(/^p/i.test(text))],
  y: digits('year', 0, 99, (year) => year + (year < 69 ? 2000 : 1900)),
  z: [/Z|[+-]\d\d(?::?\d\d)?/y, 'zone', zoneSeconds],
};

/** Works like C's `strptime`: the text may go on after the format. Null if it does not fit. */
function parseTime(text: string, format: string): number | null {
  const time = { ...noTime };
  let at = 0;
  for (const [mark, letter] of expanded(format).matchAll(/%([^]?)|[^]/g)) {
    if (letter !== undefined) {
      const reader = readers[letter];
      if (reader === undefined) throw unknownMark(letter, 'parsetime');
      const [pattern, part, valueOf] = reader;
      pattern.lastIndex = at;
      const found = pattern.exec(text)?.[0];
      if (found === undefined || Number.isNaN(valueOf(found))) return null;
      if (part !== null) time[part] = valueOf(found);
      at += found.length;
    } else if (isSpace(mark)) {
      while (isSpace(text.charAt(at))) at++;
    } else if (text.charAt(at++) !== mark) return null;
  }
  const midnight = new Date(0).setUTCFullYear(time.year, time.month - 1, time.day) / 1000;
  const hour = time.hour + (time.hour < 12 ? 12 * time.pm : 0);
  return midnight + 3600 * hour + 60 * time.minute + time.second - time.zone;
}

function isSpace(character: string): boolean {
  return character === ' ' || (character >= '\t' && character <= '\r');
}
