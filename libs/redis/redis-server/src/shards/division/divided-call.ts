import type { DataCommand } from '@kiwi/commands';
import { encodeCommand } from '@kiwi/resp-protocol';
import type { RawReply } from '@kiwi/resp-protocol';
import type { RegisteredCommand } from '../../commands/command-registry.ts';
import type { Session } from '../../session/session.ts';
import { ForwardedCall } from '../forwarding/forwarded-call.ts';
import { OrderedCall } from '../forwarding/ordered-call.ts';
import type { SessionRouter } from '../routing/session-router.ts';
import type { Division } from './division.ts';
import { joinedReply } from './joined-reply.ts';

/**
 * A command whose parts are on their way to several shards. Each part is an ordinary forwarded
 * call, also that for the shard of this process. So it runs exactly once and in the client's order,
 * and later commands need not wait for it. Together, the parts take one place among the replies.
 */
export class DividedCall extends OrderedCall {
  readonly #division: Division;
  readonly #parts: readonly ForwardedCall[];
  #unanswered: number;

  constructor(division: Division, isWrite: boolean) {
    super();
    this.#division = division;
    this.#unanswered = division.parts.length;
    const onReply = () => {
      if (--this.#unanswered > 0) return;
      const replies = this.#parts.map(({ reply }) => reply as RawReply);
      this.reply = joinedReply(division, replies, isWrite);
    };
    this.#parts = division.parts.map(({ args }) => {
      const part = new ForwardedCall(isWrite ? 'write' : 'read', encodeCommand(args));
      part.onReply = onReply;
      part.place = this;
      this.requestBytes += part.requestBytes;
      return part;
    });
  }

  override get hasReceived(): boolean {
    return this.#unanswered < this.#parts.length;
  }

  send(session: Session, { channels, network }: SessionRouter, command: RegisteredCommand): void {
    const { tracking } = session;
    channels.order.add(this);
    for (const [position, { shard, args }] of this.#division.parts.entries()) {
      const part = this.#parts[position] as ForwardedCall;
      part.isCachingGiven = tracking?.isCachingGiven === true;
      // A guest in this process tracks nothing. So the keys are tracked here from before the read,
      // and their invalidations wait until the client has the values that they concern.
      if (tracking !== null && shard === network.index && !command.write) {
        if (network.isServing) tracking.remember(command.data as DataCommand, args);
        this.afterReply(tracking.holdInvalidations());
      }
      channels.send(shard, part);
    }
    tracking?.ended();
  }
}
