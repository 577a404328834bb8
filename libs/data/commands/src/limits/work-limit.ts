import { revision } from '@kiwi/keyspace';
import { CommandError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';

// A command may visit each of its values once, because the writes that stored them have paid for
// that. This file limits the work beyond it, which arguments can multiply at will. The figures
// follow from content alone, and logs replay with them, so a change needs a new revision.

/** As much as a script may do without a pause. A unit is about one Lua instruction. */
const unitsMax = 500_000_000;
/** So many bytes are copied or compared for a unit. */
export const bytesPerUnit = 8;
/** A command that can repeat a value may reply with so many bytes. */
export const repeatedBytesMax = unitsMax * bytesPerUnit;

/** A followed server has already run its commands, and a migration must lose nothing. */
function isLimited({ keyspace, isRepeating }: CommandContext): boolean {
  return keyspace.revision >= revision.ninth && isRepeating !== true;
}

/**
 * Throws unless a command may do so much work. Call it before any change or reply.
 *
 * @param remedy a sentence for the error
 */
export function checkWork(context: CommandContext, units: number, remedy: string): void {
  if (units <= unitsMax || !isLimited(context)) return;
  throw new CommandError(`ERR the command needs more than ${unitsMax} units of work. ${remedy}`);
}

/** Works like {@link checkWork} for the bytes of a reply that can repeat a value. */
export function checkRepeatedBytes(context: CommandContext, bytes: number): void {
  checkWork(context, bytes / bytesPerUnit, 'Ask for fewer or smaller values.');
}

/** Lets a script pay for work that only the run of its command shows. */
export function chargeScript(context: CommandContext, units: number): void {
  if (context.unpaidWork !== undefined && context.keyspace.revision >= revision.ninth) {
    context.unpaidWork += units;
  }
}

/** Works like {@link checkWork} for a command that learns its work step by step. */
export class WorkMeter {
  readonly #context: CommandContext;
  readonly #remedy: string;
  #units = 0;

  constructor(context: CommandContext, remedy: string) {
    this.#context = context;
    this.#remedy = remedy;
  }

  /** Raises the limit by what one visit of some data may take. */
  allow(units: number): void {
    this.#units -= units;
  }

  charge(units: number): void {
    chargeScript(this.#context, units);
    checkWork(this.#context, (this.#units += units), this.#remedy);
  }
}
