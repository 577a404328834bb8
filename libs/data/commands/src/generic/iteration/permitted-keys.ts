import { slotCount } from '@kiwi/keyspace';
import { chargeScript, WorkMeter } from '../../limits/work-limit.ts';
import { unitsPerKey } from '../../limits/work.ts';
import type { CommandContext } from '../../table/command-context.ts';
import { globMatch } from '../../table/glob-match.ts';

type KeyTest = (key: string) => boolean;

const unitsPerPattern = 4;
const unitsPerStep = 2;
/** An ordinary user's patterns take less for a key, so no number of keys is too large. */
const allowedUnitsPerKey = 1024;
const allowedUnitsPerByte = 16;
/** A name is copied even if its first byte does not match. */
const copiedBytesPerUnit = 32;

/**
 * Tests whether the caller may see the name of a key, and throws if that takes too much work. It is
 * null if the caller may see all keys of the selected database.
 *
 * Test a key with it before any pattern of the caller, even a prefix. Otherwise the work of a call
 * would tell whether a hidden name matches, and a script can measure its work with TIME.
 */
export function permittedKeys(context: CommandContext): KeyTest | null {
  const patterns = context.permittedPatternsOf?.(context.db.index) ?? null;
  if (patterns === null) return null;
  const meter = new WorkMeter(context, 'Use SCAN, or give the user fewer key patterns.');
  const charge = (steps: number) => meter.charge(unitsPerStep * steps);
  return (key) => {
    meter.allow(allowedUnitsPerKey + allowedUnitsPerByte * key.length);
    meter.charge(unitsPerPattern * patterns.length + Math.floor(key.length / copiedBytesPerUnit));
    return patterns.some((pattern) => globMatch(pattern, key, false, charge));
  };
}

const drawsMax = 16;
const keysPerPage = 256;

/**
 * A random key among the permitted ones. If a few draws find none, it scans from a random slot on,
 * at most once through the database.
 */
export function randomPermittedKey(
  context: CommandContext,
  isPermitted: KeyTest,
  draw: () => string | undefined,
): string | undefined {
  for (let draws = 0; draws < drawsMax; draws++) {
    chargeScript(context, unitsPerKey);
    const key = draw();
    if (key === undefined || isPermitted(key)) return key;
  }
  const start = Math.floor(context.random() * slotCount);
  return (
    searchSlots(context, isPermitted, start, slotCount) ??
    searchSlots(context, isPermitted, 0, start)
  );
}

/** A random permitted key of the first page that has any, from one slot up to another. */
function searchSlots(context: CommandContext, isPermitted: KeyTest, first: number, end: number) {
  let cursor = first;
  do {
    chargeScript(context, (unitsPerKey / 2) * keysPerPage);
    const page = context.db.scan(cursor, keysPerPage);
    const found = page.keys.filter(isPermitted);
    if (found.length > 0) return found[Math.floor(context.random() * found.length)];
    cursor = page.next;
  } while (cursor !== 0 && cursor % slotCount < end);
  return undefined;
}
