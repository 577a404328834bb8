import { operationError } from '@kiwi/kernel';

/** The moment to which a backup is restored. */
export type RestorePoint =
  | { readonly type: 'end' }
  /** Includes the writes of this millisecond. With `orEarlier`, as many as the backup has. */
  | { readonly type: 'time'; readonly timeMs: number; readonly orEarlier?: boolean }
  /** Includes this entry of the log. */
  | { readonly type: 'entry'; readonly index: number }
  /** Just before the last command that begins with these words. */
  | { readonly type: 'command'; readonly words: readonly string[] }
  /** Before a command as the list of `--dry-run` names it: its entry, and how many precede it. */
  | {
      readonly type: 'position';
      readonly index: number;
      readonly commandCount: number;
      readonly shard?: number;
      /** Tells the groups of a shard apart that was added to the running cluster. */
      readonly generation?: number;
    };

/** @throws KiwiError when the options do not name one moment */
export function restorePointOf(flags: { to?: string; at?: string; before?: string }): RestorePoint {
  const { to, at, before } = flags;
  if ([to, at, before].filter((option) => option !== undefined).length > 1) {
    throw operationError('--to, --at and --before exclude each other.');
  }
  if (to !== undefined && /^\d+$/.test(to)) return { type: 'entry', index: Number(to) };
  if (to !== undefined) return { type: 'time', timeMs: parseTime('--to', to) };
  if (at !== undefined) return { type: 'time', timeMs: parseTime('--at', at) };
  if (before === undefined) return { type: 'end' };
  const words = before.split(/\s+/).filter((word) => word !== '');
  const [first = ''] = words;
  if (first === '') throw operationError('--before needs a command, such as FLUSHALL.');
  const position = /^(?:(\d+)(?:\.(\d+))?\/)?(\d+):(\d+)$/.exec(first);
  if (position === null) return { type: 'command', words };
  const [, shard, generation, index, commandCount] = position;
  return {
    type: 'position',
    index: Number(index),
    commandCount: Number(commandCount),
    ...(shard !== undefined && { shard: Number(shard) }),
    ...(generation !== undefined && { generation: Number(generation) }),
  };
}

/**
 * Reads an ISO time or Unix seconds. Without a zone, it is the time of this machine. A time without
 * fractions means the whole second.
 */
function parseTime(flag: string, text: string): number {
  const isSeconds = /^\d{9,11}(?:\.\d+)?$/.test(text);
  const isIso = /^\d{4}-\d\d-\d\d[ T]\d\d:\d\d/.test(text);
  const timeMs = isSeconds
    ? Math.round(Number(text) * 1000)
    : isIso
      ? Date.parse(text.replace(' ', 'T'))
      : NaN;
  if (Number.isNaN(timeMs)) {
    throw operationError(`${flag} ${text}: use a time such as "2026-12-18 14:03:20".`);
  }
  return text.includes('.') ? timeMs : timeMs + 999;
}

/** Formats a time in the zone of this machine, as `--at` reads it. */
export function formatTime(timeMs: number): string {
  const offsetMs = new Date(timeMs).getTimezoneOffset() * 60_000;
  return new Date(timeMs - offsetMs).toISOString().slice(0, -1).replace('T', ' ');
}
