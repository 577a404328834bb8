import { wholeValueBytesMax } from '@kiwi/keyspace';
import { keyArguments } from '../table/command-keys.ts';
import type { DataCommand, SizeCheck } from '../table/command.ts';
import { isIndexedType, typeGrownWholeBy } from '../table/value-types.ts';
import { quoted, sizeLimit } from './size-budget.ts';

/** About what an argument takes in a collection beyond its bytes. */
const argumentOverheadBytes = 32;

/** Null for a command that cannot grow a value of those types. */
export function growthCheckOf(command: DataCommand): SizeCheck | null {
  const type = typeGrownWholeBy(command.group);
  const grows = command.flags.includes('denyoom') || command.grownKeysOf !== undefined;
  if (type === undefined || !grows) return null;
  const grownKeys = command.grownKeysOf ?? grownKeysOf(command);
  return (db, args, hugeValueAt) => {
    const added = command.demandOf?.(db, args).bytes ?? bytesOf(args);
    // A filter that has room for its items takes no more memory.
    if (added === 0) return null;
    for (const key of grownKeys(args)) {
      if (added <= wholeValueBytesMax) {
        const value = hugeValueAt(db, key);
        if (value?.type !== type || added + value.bytes <= wholeValueBytesMax) continue;
      }
      return valueTooLarge(key);
    }
    return null;
  };
}

export function valueTooLarge(key: string): string {
  return `OOM the value of ${quoted(key)} would take more than ${sizeLimit}. Remove elements, or spread them over several keys.`;
}

/** A command that replaces its key limits the new value itself. */
function grownKeysOf(command: DataCommand): (args: readonly string[]) => readonly string[] {
  const [spec, ...others] = command.keys;
  if (spec?.type === 'range' && spec.first === spec.last && others.length === 0) {
    return (args) => [args[spec.first] as string];
  }
  return (args) =>
    (keyArguments(command, args) ?? [])
      .filter(({ flags }) => flags.includes('RW'))
      .map(({ key }) => key);
}

function bytesOf(args: readonly string[]): number {
  let bytes = 0;
  for (let i = 2; i < args.length; i++) bytes += (args[i] as string).length + argumentOverheadBytes;
  return bytes;
}

const checks = new WeakMap<DataCommand, SizeCheck | null>();

export function checkOf(command: DataCommand): SizeCheck | null {
  let check = checks.get(command);
  if (check === undefined) {
    const growsFreely = isIndexedType(typeGrownWholeBy(command.group));
    check = command.sizeCheck ?? (growsFreely ? null : growthCheckOf(command));
    checks.set(command, check);
  }
  return check;
}
