import type { CommandInfo } from '@kiwi/commands';

/** It sees each command that a script calls. */
export type ScriptWatch = (command: CommandInfo, args: readonly string[]) => void;

/** Looks at the scripts that run for this node's clients. It must not change replicated state. */
export interface ScriptWatches {
  /**
   * Returns null if this run is of no interest.
   * @param name the SHA-1 of the script, or the name of the function
   */
  watchOfScript(name: string, keys: readonly string[], db: number): ScriptWatch | null;
}
