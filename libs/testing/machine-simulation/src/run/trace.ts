import type { LogRecord } from '../machines/surroundings.ts';

/** Longer values are cut, so that a line stays readable. */
const valueLengthMax = 300;

/** A line of the trace: the true time in seconds, who acts, and what happens. */
export function traceLine(nowMs: number, actor: string, text: string): string {
  return `${(nowMs / 1000).toFixed(4).padStart(9)} ${actor.padEnd(12)} ${text}`;
}

export function describeRecord({ level, event, fields }: LogRecord): string {
  const shown = Object.entries(fields)
    .filter(([name]) => !['component', 'audit', 'shard'].includes(name))
    .map(([name, value]) => `${name}=${describeValue(value).slice(0, valueLengthMax)}`);
  return [level.toUpperCase(), event, ...shown].join(' ');
}

function describeValue(value: unknown): string {
  if (value instanceof Error) return JSON.stringify(value.message);
  return typeof value === 'object' ? JSON.stringify(value) : String(value);
}
