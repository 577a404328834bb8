import type { Choice } from './choice.ts';

/** Generates random calls of one group's commands. */
export interface Grammar {
  /** Name of the group, and prefix of its keys. */
  readonly group: string;
  /**
   * Generates the arguments of a call, by lower-case command name. Mostly valid ones with all
   * options, sometimes invalid ones.
   */
  readonly commands: Readonly<Record<string, (pick: Choice) => readonly string[]>>;
  /**
   * Commands whose replies together show everything stored at a key of this group's type. They
   * reply with errors for other types.
   */
  state(key: string): string[][];
  /** Whether no call may lose or gain an argument, because releases have other errors for that. */
  readonly isAlwaysWellFormed?: boolean;
  /** Commands to run before such a call, so that its result is deterministic. */
  readonly before?: (name: string, args: readonly string[]) => readonly string[][];
}
