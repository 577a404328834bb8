import type { ReplyEncoder, ReplySink } from '@kiwi/resp-protocol';

/** A reply that can be truncated to the start of a command's output. */
export interface RewindableReply
  extends ReplySink, Partial<Pick<ReplyEncoder, 'limit' | 'length'>> {
  /** Whether its client is gone. No limit counts such output, so it must not pile up. */
  readonly isAbandoned?: boolean;
  /** The current end of the output. */
  mark(): number;
  /** Drops everything written after the mark. */
  rewind(mark: number): void;
}
