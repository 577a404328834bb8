import { CommandError, refusalOnArrival } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { StorageError } from '@kiwi/kernel';
import { isUnreadable, unreadableLine } from '@kiwi/keyspace';
import type { Database } from '@kiwi/keyspace';
import { waitingBytes } from '@kiwi/state-machine';
import { runsScript } from './command-traits.ts';
import type { CommandTraits } from './command-traits.ts';
import type { Services } from './server-context.ts';

interface Sender {
  readonly context: Services<'coordinator' | 'keyspace' | 'memory'>;
  readonly db: number;
  readonly isRetry: boolean;
  readonly once: object | null;
  readonly transactions: {
    readonly isOpen: boolean;
    readonly queued: { readonly memoryBytes: number } | null;
  };
}

/** An error line if this node has no memory for a call, else null. */
export function refusalOfMemory(
  session: Sender,
  command: CommandTraits,
  args: readonly string[],
): string | null {
  if (command.data === null) return refusalOfGrowth(session, command, args);
  const { coordinator, keyspace } = session.context;
  const { memory } = coordinator;
  if (memory.refusal !== null && (command.denyOom || session.transactions.isOpen)) {
    return memory.refusal;
  }
  let refusal = command.demandOf === undefined ? null : refusalOfDemand(session, command, args);
  if (keyspace.disk !== null || keyspace.hasSizeLimits)
    refusal ??= refusalOfValues(session, command.data, args);
  if (refusal !== null) return refusal;
  const mayGrow = command.logFeature !== undefined || command.blocking;
  return mayGrow ? refusalOfGrowth(session, command, args) : null;
}

/** Whether deleting other data could let a call succeed that would fail now. */
export function lacksMemory(
  session: Sender,
  command: CommandTraits,
  args: readonly string[],
): boolean {
  if (!session.context.coordinator.memory.isFull) {
    return refusalOfDemand(session, command, args) !== null;
  }
  const isQueued = session.transactions.isOpen && command.info.name !== 'discard';
  const hasToken = session.once !== null && command.data !== null;
  return command.denyOom || runsScript(command) || isQueued || hasToken;
}

/** An error line if a command asks for a value that would not fit, else null. */
function refusalOfDemand(
  session: Sender,
  command: CommandTraits,
  args: readonly string[],
): string | null {
  const { context, db } = session;
  if (!command.denyOom || command.demandOf === undefined) return null;
  try {
    const { bytes } = command.demandOf(context.keyspace.databases[db] as Database, args);
    return bytes > 0 ? context.coordinator.memory.refusalOf(bytes) : null;
  } catch (error) {
    if (isUnreadable(error)) return unreadableLine(error);
    throw error;
  }
}

/** An error line if the values of a call exceed the limits for data on disk, else null. */
function refusalOfValues(
  session: Sender,
  data: DataCommand,
  args: readonly string[],
): string | null {
  const { keyspace } = session.context;
  // The first attempt may have been executed, and an error would deny that.
  if (session.isRetry) return null;
  const db = keyspace.databases[session.db] as Database;
  try {
    return refusalOnArrival(keyspace, db, data, args, session.transactions.isOpen);
  } catch (error) {
    // The command meets the failing disk itself, where the node knows what to do about it.
    if (error instanceof StorageError) return null;
    throw error;
  }
}

/** Smaller commands may always wait. Each connection has only one, and it may free memory. */
const freeWaitBytes = 4096;

/**
 * An error line if a call would add more scripts, users or waiting commands than there is memory
 * for, else null. Calls that add nothing always run, such as SCRIPT LOAD of a known script.
 */
function refusalOfGrowth(
  session: Sender,
  command: CommandTraits,
  args: readonly string[],
): string | null {
  // The first attempt may have been executed, and an error would deny that.
  if (session.isRetry) return null;
  const { accounts } = session.context.memory;
  const { scripts } = session.context.coordinator.stateMachine;
  // The commands before it in its transaction may add as much as they hold.
  const withQueued = (bytes: number) =>
    bytes <= 0 ? 0 : bytes + (session.transactions.queued?.memoryBytes ?? 0);
  switch (command.info.name) {
    case 'script|load': {
      const growth = scripts?.store.growthBy(args[2] as string) ?? 0;
      return accounts.scripts.refusalOf(withQueued(growth));
    }
    case 'function|load':
    case 'function|restore': {
      const length = args.reduce((sum, arg) => sum + arg.length, 0);
      return accounts.scripts.refusalOf(withQueued(length));
    }
    case 'acl|setuser':
      return accounts.users.refusalOf(withQueued(growthOfUser(session, args)));
    default: {
      const bytes = command.mayBlock(args) ? waitingBytes(args) : 0;
      return bytes <= freeWaitBytes ? null : accounts.watches.refusalOf(bytes);
    }
  }
}

function growthOfUser({ context }: Sender, [, , name = '', ...rules]: readonly string[]): number {
  const { users } = context.coordinator.stateMachine;
  try {
    return users.growthBy(users.changed(name, rules, null));
  } catch (error) {
    // The command reports its invalid rule itself.
    if (error instanceof CommandError) return 0;
    throw error;
  }
}
