import { revision, wholeValueBytesMax } from '@kiwi/keyspace';
import type { Database, Keyspace } from '@kiwi/keyspace';
import { keyArguments } from '../table/command-keys.ts';
import type { CommandContext, DataCommand, HugeValueAt, SizeCheck } from '../table/command.ts';
import { isIndexedType, typeGrownWholeBy } from '../table/value-types.ts';
import { obeysSizeLimits, quoted, sizeLimit } from './size-budget.ts';

/** About what an argument takes in a collection beyond its bytes. */
const argumentOverheadBytes = 32;

/** Null for a command that cannot grow a value of those types. */
function growthCheckOf(command: DataCommand): SizeCheck | null {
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

const byContent: HugeValueAt = (db, key) => db.hugeContent(key);
/** This way loads nothing, but it lags behind the changes of the running entry. */
const byRecords: HugeValueAt = (db, key) => db.hugeValue(key);
const noneHuge: HugeValueAt = () => undefined;

const checks = new WeakMap<DataCommand, SizeCheck | null>();

function checkOf(command: DataCommand): SizeCheck | null {
  let check = checks.get(command);
  if (check === undefined) {
    const growsFreely = isIndexedType(typeGrownWholeBy(command.group));
    check = command.sizeCheck ?? (growsFreely ? null : growthCheckOf(command));
    checks.set(command, check);
  }
  return check;
}

/**
 * An error line if a call that is about to run needs more memory than a member with data on disk
 * can be sure to have, else null. It goes by the content alone, so all members agree. A command
 * whose need only its run shows has a `SizeBudget` instead.
 */
export function refusalOfSize(
  context: CommandContext,
  command: DataCommand,
  args: readonly string[],
): string | null {
  const { db, keyspace, isInScript } = context;
  if (obeysSizeLimits(context)) {
    // These commands know the exact size of their new document; see `JsonMemory`.
    if (command.group === 'json') return null;
    return checkOf(command)?.(db, args, byContent, command) ?? null;
  }
  const hasFormerLimits =
    isInScript === true && keyspace.hasSizeLimits && keyspace.revision < revision.fourth;
  if (!hasFormerLimits) return null;
  return (command.formerSizeCheck ?? command.sizeCheck)?.(db, args, byContent, command) ?? null;
}

/**
 * What the node that receives a call refuses before it is logged. That protects nothing, because
 * the data may change meanwhile. So it is done only where apply would refuse too late or never:
 * for arguments that alone exceed the limit, for a transaction, which then fails as a whole, and
 * while a member runs a release without the fourth revision.
 */
export function refusalOnArrival(
  keyspace: Keyspace,
  db: Database,
  command: DataCommand,
  args: readonly string[],
  isInTransaction: boolean,
): string | null {
  const { disk, hasSizeLimits } = keyspace;
  if (hasSizeLimits && keyspace.revision >= revision.fourth) {
    if (!isInTransaction && command.demandOf !== undefined) return null;
    const hugeValueAt = !isInTransaction ? noneHuge : disk === null ? byContent : byRecords;
    return checkOf(command)?.(db, args, hugeValueAt, command) ?? null;
  }
  if (disk === null) return null;
  const check = command.formerSizeCheck ?? checkOf(command) ?? growthCheckOf(command);
  return check?.(db, args, byRecords, command) ?? null;
}
