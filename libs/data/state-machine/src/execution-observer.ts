import type { DataCommand } from '@kiwi/commands';
import type { RewindableReply } from './rewindable-reply.ts';

/**
 * Receives the commands of this node's clients as they run, for statistics. It must not change
 * replicated state.
 */
export interface ExecutionObserver {
  begin(command: DataCommand, args: readonly string[], reply: RewindableReply): void;
  end(command: DataCommand, args: readonly string[], reply: RewindableReply): void;
  /**
   * Called instead of `end` when the command has no reply yet and runs again: it waits for a key or
   * for the clock of the log, or has paused.
   */
  suspend(args: readonly string[], reply: RewindableReply): void;
  /** The running command has an error that it does not write to the reply of its client. */
  failed(line: string): void;
  /** These two surround a logged command whose client is on another node. */
  beginReplicated(command: DataCommand, args: readonly string[]): void;
  endReplicated(args: readonly string[], isPaused: boolean): void;
}
