import type { ScriptWatches } from '../statistics/script-watch.ts';
import type { RegisteredCommand } from './command-registry.ts';
import type { Session } from './session.ts';

/** It sees each call of a command before it runs on this node, or is queued for that. */
export type CallWatch = (session: Session, args: readonly string[]) => void;

/** Looks at some calls of this node's clients. The other commands pay nothing for it. */
export interface CallWatches extends ScriptWatches {
  /** The server asks once for each command and subcommand. Null: it is of no interest. */
  watchOf(command: RegisteredCommand): CallWatch | null;
  /** The server calls it once a second. */
  tick(): void;
}
