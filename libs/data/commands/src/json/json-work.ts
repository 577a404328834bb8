import { RE2JS } from 're2js';
import { revision } from '@kiwi/keyspace';
import { CommandError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import { JsonMemory } from './json-memory.ts';

/** A regular expression of a path, or why it has none. */
export type Program = RE2JS | CommandError;

const unitsMax = 100_000_000;

/**
 * What things cost, in units of about one Lua instruction. All members must end a command at the
 * same place, so any change of a cost needs a new revision.
 */
export const units = {
  /** A value that a path reaches, a condition that it tests, or a pair that is compared. */
  value: 20,
  /** Finding a name in an object or a position in an array of this size. */
  search: (size: number): number => Math.min(size, 128),
  /** A changed copy of an array or object with another value in one place. */
  replacement: 60,
  /** A changed copy with more or fewer places. */
  resizing: 300,
  /** Comparing, copying or searching through a text of this length. */
  text: (length: number): number => length >>> 4,
  /** What a script pays for this many new bytes of documents. */
  growth: (bytes: number): number => Math.floor(bytes / 2),
} as const;

const tooMuchWork = new CommandError(
  `ERR the JSON command needs more than ${unitsMax} units of work; use a narrower path`,
);

/** What parsing and following a path are charged to. */
export type PathWork = Pick<JsonWork, 'charge' | 'paidPatterns' | 'followsRedis88'> & {
  readonly memory: Pick<JsonMemory, 'hold' | 'heldBytes'>;
};

/** Counts the work of one command. The count depends on the content of documents alone. */
export class JsonWork {
  used = 0;
  /** The regular expressions whose compilation this command has paid for. */
  paidPatterns: Map<string, Program> | null = null;
  readonly memory: JsonMemory;
  /** Whether the corrections of the fourth revision are in force. */
  readonly followsRedis88: boolean;

  constructor(context: CommandContext) {
    this.memory = new JsonMemory(context);
    this.followsRedis88 = context.keyspace.revision >= revision.fourth;
  }

  /** Must be called before the work is done. Throws when the command has reached its limit. */
  charge(count: number): void {
    if (this.used + count > unitsMax) throw tooMuchWork;
    this.used += count;
  }
}
