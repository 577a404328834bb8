import { revision } from '@kiwi/keyspace';
import type { Database, Keyspace } from '@kiwi/keyspace';
import { formerSizeChecks } from './former/size-checks.ts';
import { checkOf, growthCheckOf } from './limits/growth-checks.ts';
import { obeysSizeLimits } from './limits/size-budget.ts';
import type { CommandContext } from './table/command-context.ts';
import type { DataCommand, HugeValueAt } from './table/command.ts';

const byContent: HugeValueAt = (db, key) => db.sizes.hugeContent(key);
/** This way loads nothing, but it lags behind the changes of the running entry. */
const byRecords: HugeValueAt = (db, key) => db.sizes.hugeValue(key);
const noneHuge: HugeValueAt = () => undefined;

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
  const check = formerSizeChecks.get(command.name) ?? command.sizeCheck;
  return check?.(db, args, byContent, command) ?? null;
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
  const check = formerSizeChecks.get(command.name) ?? checkOf(command) ?? growthCheckOf(command);
  return check?.(db, args, byRecords, command) ?? null;
}
