import { packedUsageBytes } from '@kiwi/datatypes';
import type { ReadonlyValue } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { CommandError } from '../table/command-error.ts';
import { keyedIn, keysOf } from '../table/command-keys.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { DataCommand } from '../table/command.ts';

// Logs replay with these figures and with those of the callers, so a change needs a new revision.

/** A command may always hold this much, so that a full node still serves reads and pops. */
export const harmlessBytes = 1024 * 1024;
/** What a string takes in memory beyond its bytes. */
export const stringOverheadBytes = 48;
/** The index of the deadlines in a hash, while it is empty. */
const fieldDeadlinesBytes = 800;
/** The elements at the ends of a list are not packed. */
const openEndsBytesMax = 8192;
/** What a script pays for `Room.reclaim`. */
const reclaimingUnits = 20_000;

export const insufficientMemory = new CommandError(
  'OOM the command needs more memory than is free. Use fewer or smaller keys, or delete some first.',
);

/** The same error for a command that may have begun its reply, so that it must not run again. */
export const outOfMemoryMidway = new CommandError(insufficientMemory.message);

/** About the memory of a value. It follows from the content, so it is the same on every member. */
export function reservedBytesOf(value: ReadonlyValue | undefined): number {
  if (value === undefined) return 0;
  if (typeof value !== 'object') return stringOverheadBytes + String(value).length;
  const bytes = stringOverheadBytes + packedUsageBytes(value);
  if (value.type === 'list') return Math.ceil(bytes + Math.min(value.size * 20, openEndsBytesMax));
  if (value.type !== 'hash' || value.expiring === 0) return Math.ceil(bytes);
  // The index holds the name of each such field a second time.
  return Math.ceil(fieldDeadlinesBytes + bytes * (1 + value.expiring / value.size));
}

/** Throws unless a command may hold so much while it runs. Call it before any change or reply. */
export function needMemory({ capacity }: CommandContext, bytes: number, isOnHeap = true): void {
  if (bytes > harmlessBytes && capacity?.fits(bytes, isOnHeap) === false) throw insufficientMemory;
}

/** Works like {@link needMemory} for a command that learns its need piece by piece. */
export class WorkingMemory {
  readonly #context: CommandContext;
  #bytes = 0;
  #bytesMax = harmlessBytes;

  constructor(context: CommandContext) {
    this.#context = context;
  }

  hold(bytes: number): void {
    if ((this.#bytes += bytes) <= this.#bytesMax) return;
    this.#bytesMax = this.#context.capacity?.freeBytes ?? Infinity;
    needMemory(this.#context, this.#bytes);
  }
}

/** Reserves the memory of a result that is about to replace a key of the selected database. */
export function reserveResult(
  { db, capacity }: CommandContext,
  key: string,
  value: ReadonlyValue,
): void {
  capacity?.reserve(db, key, reservedBytesOf(value));
}

/**
 * Runs a handler. One that finds no room has changed nothing, so it runs again if earlier results
 * have been deleted meanwhile, or if feeds give way. So deletions pay nothing for the bookkeeping.
 *
 * @param addsArguments whether a script has made up arguments that the command may store
 */
export function runWithRoom(
  command: DataCommand,
  context: CommandContext,
  args: readonly string[],
  reply: ReplySink,
  addsArguments = false,
): void {
  try {
    if (addsArguments) reserveArguments(command, context, args);
    command.handler(context, args, reply);
  } catch (error) {
    if (error !== insufficientMemory) throw error;
    runAgain(command, context, args, reply, addsArguments);
  } finally {
    context.capacity?.commandEnded?.();
  }
}

function runAgain(
  ...[command, context, args, reply, addsArguments]: Parameters<typeof runWithRoom>
): void {
  const { capacity } = context;
  if (context.unpaidWork !== undefined) context.unpaidWork += reclaimingUnits;
  let hasMore = capacity?.reclaim() === true;
  for (; hasMore || capacity?.trimFeeds() === true; hasMore = false) {
    try {
      if (addsArguments === true) reserveArguments(command, context, args);
      return command.handler(context, args, reply);
    } catch (error) {
      if (error !== insufficientMemory) throw error;
      // Only the reservations of this attempt come back.
      capacity?.reclaim();
    }
  }
  throw insufficientMemory;
}

function reserveArguments(
  command: DataCommand,
  { db, keyspace, capacity }: CommandContext,
  args: readonly string[],
): void {
  let bytes = 0;
  for (let i = 1; i < args.length; i++) bytes += (args[i] as string).length + stringOverheadBytes;
  if (capacity?.scriptWrites(bytes) !== true) return;
  const keys = keysOf(keyedIn(keyspace.revision, command), args);
  for (const key of keys) capacity.reserve(db, key, bytes / keys.length);
}
