import type { CommandReply } from './console-data.ts';

/** A read, and the reply that it must still have. */
export interface Check {
  readonly command: readonly string[];
  readonly reply: CommandReply;
}

/** Commands for one key, which run atomically and only if all checks hold. */
export interface Edit {
  readonly checks: readonly Check[];
  readonly commands: readonly (readonly string[])[];
  /** The reply by which a conditional command, such as SET IFEQ, says that it did nothing. */
  readonly declined?: 0 | null;
}

export interface EditRequest extends Edit {
  /** It makes a repeated request run once. */
  readonly id: string;
  readonly database: number;
  readonly key: string;
}

/** After `conflict` and `refused`, nothing has changed. */
export type EditResult =
  | { readonly outcome: 'done' }
  | { readonly outcome: 'conflict' }
  | { readonly outcome: 'refused' | 'unknown'; readonly reason: string };
