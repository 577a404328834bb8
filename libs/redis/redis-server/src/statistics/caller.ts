import type { RegisteredCommand } from '../commands/command-registry.ts';
import type { SlowLogClient } from './slow-log.ts';

/** A call that ran without a reply and will run again. It counts once, when it replies. */
export interface SuspendedCall {
  readonly command: RegisteredCommand;
  readonly args: readonly string[];
  /** How long it has run so far. */
  readonly ms: number;
}

/** The client that sent a command, as the statistics need it. */
export interface Caller extends SlowLogClient {
  /** Its commands do not count as use of the keys (CLIENT NO-TOUCH). */
  readonly noTouch: boolean;
  suspendedCall: SuspendedCall | null;
}
