/** English, like the rest of the page. */
const whole = new Intl.NumberFormat('en-GB', { maximumFractionDigits: 0 });
const clock = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });
const day = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' });

const thinSpace = '\u202f';
export const unknown = '–';

export const count = (value: number): string => whole.format(value);

/** Three digits: `12.3k`. */
export function shortCount(value: number): string {
  if (value < 10_000) return count(value);
  const [divisor, unit] = value < 1e6 ? [1e3, 'k'] : value < 1e9 ? [1e6, 'M'] : [1e9, 'G'];
  return `${threeDigits(value / divisor)}${unit}`;
}

export function bytes(value: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let scaled = value;
  let unit = 0;
  while (scaled >= 1000 && unit < units.length - 1) {
    scaled /= 1024;
    unit++;
  }
  return `${unit === 0 ? count(scaled) : threeDigits(scaled)}${thinSpace}${units[unit]}`;
}

export function milliseconds(value: number | null): string {
  if (value === null) return unknown;
  if (value >= 1000) return `${threeDigits(value / 1000)}${thinSpace}s`;
  return `${threeDigits(value)}${thinSpace}ms`;
}

export const percent = (share: number): string =>
  share > 0 && share < 0.01 ? `under 1${thinSpace}%` : `${Math.round(share * 100)}${thinSpace}%`;

/** The two largest units: `3 d 4 h`. */
export function duration(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  const parts = [
    [Math.floor(seconds / 86_400), 'd'],
    [Math.floor(seconds / 3600) % 24, 'h'],
    [Math.floor(seconds / 60) % 60, 'min'],
    [seconds % 60, 's'],
  ] as const;
  const first = parts.findIndex(([value]) => value > 0);
  if (first < 0) return `0${thinSpace}s`;
  return parts
    .slice(first, first + 2)
    .filter(([value]) => value > 0)
    .map(([value, unit]) => `${value}${thinSpace}${unit}`)
    .join(' ');
}

/** The time of day, with the date if it was not today. */
export function time(atMs: number, nowMs: number): string {
  const isToday = new Date(atMs).toDateString() === new Date(nowMs).toDateString();
  return isToday ? clock.format(atMs) : `${day.format(atMs)}, ${clock.format(atMs)}`;
}

/** `1 member`, `3 members`. */
export const plural = (amount: number, noun: string): string =>
  `${count(amount)} ${noun}${amount === 1 ? '' : 's'}`;

function threeDigits(value: number): string {
  if (value >= 99.95) return count(value);
  return value >= 9.995 ? value.toFixed(1) : value.toFixed(2);
}

export const capital = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
