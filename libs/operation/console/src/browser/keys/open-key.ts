import type { ConsoleCommand } from '../console-data.ts';
import type { Check } from '../edit-data.ts';
import type { TypedKey } from '../edits/send-edit.ts';

/** The key on the page. */
export interface OpenKey extends TypedKey {
  readonly may: (command: ConsoleCommand) => boolean;
  /** Reads the key again, and tells the user what was done. */
  readonly reload: (notice?: string) => void;
}

export interface ValueView {
  readonly root: HTMLElement;
  /** The reads behind what the user sees. */
  readonly seen: readonly Check[];
  /** How much the key holds: `3 fields`. */
  readonly amount?: string | undefined;
  readonly actions?: readonly HTMLElement[];
}
