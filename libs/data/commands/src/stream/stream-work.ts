import { NameSet } from '@kiwi/datatypes';
import type { ReadonlyStreamValue } from '@kiwi/datatypes';
import { reservedBytesOf } from '../limits/reserving.ts';
import { bytesPerUnit, checkWork } from '../limits/work-limit.ts';
import { keysOf } from '../table/command-keys.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { Work } from '../table/command.ts';

/** Work to look an id up in a group. */
export const unitsPerLookup = 10;
/** The options of XADD, XTRIM and XREADGROUP are among this many arguments. */
const optionsMax = 16;

/** Work for each stream of a call. */
export const perStream =
  (work: (stream: ReadonlyStreamValue, args: readonly string[]) => number): Work =>
  ({ db }, args, command) =>
    keysOf(command, args).reduce((sum, key) => {
      const value = db.peek(key);
      return typeof value === 'object' && value.type === 'stream' ? sum + work(value, args) : sum;
    }, 0);

/** Work to write an entry into a reply, beyond its bytes. */
const unitsPerEntry = 50;

/** Throws if a read names its streams so often that all their entries would be too much work. */
export function checkRepeatedStreams(context: CommandContext, keys: readonly string[]): void {
  if (keys.length === 1) return;
  const seen = new NameSet();
  let units = 0;
  for (const key of keys) {
    const value = seen.has(key) ? context.db.peek(key) : undefined;
    seen.add(key);
    if (typeof value !== 'object' || value.type !== 'stream') continue;
    units += unitsPerEntry * value.length + reservedBytesOf(value) / bytesPerUnit;
  }
  checkWork(context, units, 'Name each stream once.');
}

function names(args: readonly string[], option: string): boolean {
  for (let i = 2; i < Math.min(args.length, optionsMax); i++) {
    const arg = args[i] as string;
    if (arg.length === option.length && arg.toLowerCase() === option) return true;
  }
  return false;
}

function pendingOf({ groups }: ReadonlyStreamValue): number {
  return groups.reduce((sum, { pendingCount }) => sum + pendingCount, 0);
}

/** XADD has paid for the entries that go. ACKED may pass over every pending one, in each call. */
const passingGroups = perStream((stream, args) => {
  if (names(args, 'acked')) return unitsPerLookup * (stream.groups.length + pendingOf(stream));
  return names(args, 'delref') ? unitsPerLookup * stream.groups.length : 0;
});

/** Most calls name no policy, and need not look their stream up. */
export const trimmingWork: Work = (context, args, command) =>
  names(args, 'acked') || names(args, 'delref') ? passingGroups(context, args, command) : 0;

export const deletingWork = perStream(
  ({ groups }, args) => unitsPerLookup * groups.length * args.length,
);

export const claimingWork = perStream((stream, args) =>
  names(args, 'claim') ? pendingOf(stream) / 4 : 0,
);
