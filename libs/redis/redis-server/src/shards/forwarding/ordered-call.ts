import type { RawReply } from '@kiwi/resp-protocol';

/** A call that can take a place in `ReplyOrder`. */
export class OrderedCall {
  requestBytes = 0;
  /** Whether the client had sent nothing after it. */
  endsPipeline = false;
  reply: RawReply | null = null;
  #afterReply: (() => void)[] | null = null;

  /** Whether a shard has sent its reply, or a part of it. */
  get hasReceived(): boolean {
    return this.reply !== null;
  }

  /** Adds something that the client gets right after the reply. */
  afterReply(action: () => void): void {
    (this.#afterReply ??= []).push(action);
  }

  /** The reply is written. */
  delivered(): void {
    this.#afterReply?.forEach((action) => action());
  }
}
