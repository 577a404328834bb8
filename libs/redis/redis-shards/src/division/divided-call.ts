import type { DataCommand } from '@kiwi/commands';
import type { RegisteredCommand, Session } from '@kiwi/redis-server';
import { encodeCommand } from '@kiwi/resp-protocol';
import type { RawReply } from '@kiwi/resp-protocol';
import { ForwardedCall, OrderedCall } from '../forwarding/forwarded-call.ts';
import type { SessionChannels } from '../forwarding/session-channels.ts';
import type { Division } from './division.ts';
import { joinedReply } from './joined-reply.ts';

/** What one shard gets: the call, and the commands in it. */
interface ShardCall {
  readonly shard: number;
  readonly commands: readonly (readonly string[])[];
  readonly call: ForwardedCall;
}

/**
 * A command or transaction whose subcalls are on their way to several shards. Each subcall is an
 * ordinary forwarded call, also that for the shard of this process. So it runs exactly once and in
 * the client's order, and later commands need not wait for it. Together, the subcalls take one
 * place among the replies.
 */
export class DividedCall extends OrderedCall {
  /** They are dropped once sent, so that the garbage collector need not copy their keys. */
  #unsent: readonly ShardCall[];
  readonly #subcallCount: number;
  #unanswered: number;

  /** @param join makes the client's reply from those of the subcalls, in their order */
  constructor(subcalls: readonly ShardCall[], join: (replies: readonly RawReply[]) => RawReply) {
    super();
    this.#unsent = subcalls;
    this.#unanswered = this.#subcallCount = subcalls.length;
    const calls = subcalls.map(({ call }) => call);
    const onReply = () => {
      if (--this.#unanswered > 0) return;
      this.answer(join(calls.map((call) => call.reply as RawReply)));
    };
    for (const call of calls) {
      call.onReply = onReply;
      call.place = this;
      this.requestBytes += call.requestBytes;
    }
  }

  static ofCommand(division: Division, isWrite: boolean): DividedCall {
    const subcalls = division.subcalls.map(({ shard, args }) => ({
      shard,
      commands: [args],
      call: new ForwardedCall(isWrite ? 'write' : 'read', encodeCommand(args)),
    }));
    const plan = { ...division, subcalls: subcalls.map(({ shard }) => ({ shard })) };
    return new DividedCall(subcalls, (replies) => joinedReply(plan, replies, isWrite));
  }

  override get hasReceived(): boolean {
    return this.#unanswered < this.#subcallCount;
  }

  /** @param command the first one. If it only reads, the subcalls contain no other. */
  send(session: Session, channels: SessionChannels, command: RegisteredCommand): void {
    const { tracking } = session;
    const { network } = channels;
    channels.order.add(this);
    for (const { shard, commands, call } of this.#unsent) {
      call.isCachingGiven = tracking?.isCachingGiven === true;
      // A proxy in this process tracks nothing. So the keys are tracked here from before the read,
      // and their invalidations wait until the client has the values that they concern.
      if (tracking !== null && shard === network.index && !command.write) {
        if (network.isServing) {
          for (const args of commands) tracking.remember(command.data as DataCommand, args);
        }
        this.afterReply(tracking.holdInvalidations());
      }
      // A shard's first epoch turns back everything that was routed before it.
      call.isWideRead = call.kind === 'read' && channels.table.epochOf(shard) > 0;
      call.turnedBackMs = this.turnedBackMs;
      channels.send(shard, call);
    }
    this.#unsent = [];
    tracking?.ended();
  }
}
