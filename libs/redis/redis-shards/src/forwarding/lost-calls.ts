import type { Queue } from '@kiwi/redis-server';
import { retryWindowMs } from '@kiwi/state-machine';
import { notExecuted, outcomeUnknown, positionUnknown } from '../replies.ts';
import type { ChannelOwner } from './channel-owner.ts';
import { cancelWithdrawal } from './forwarded-call.ts';
import type { ForwardedCall } from './forwarded-call.ts';
import type { LostWrites } from './lost-writes.ts';
import type { Stranding } from './stranding.ts';

/** A read that is slow enough makes each member look lost, and must not go round forever. */
const silencesMax = 3;

/** A `ShardChannel` that has not dropped its lost proxy yet. */
interface Channel {
  readonly shard: number;
  readonly network: { readonly count: number };
  readonly owner: Pick<ChannelOwner<never>, 'popLost' | 'gaveUp'>;
  readonly calls: Queue<ForwardedCall>;
  readonly sent: number;
  readonly isAccepted: boolean;
  readonly lostWrites: LostWrites;
  readonly stranding: Stranding;
  turnBack(call: ForwardedCall): void;
}

/**
 * Answers or turns back the calls of a channel whose stream has ended, and leaves it those that go
 * to another member.
 */
export function settleLostCalls(channel: Channel, isOrderly: boolean, nowMs: number): void {
  const { shard, owner, lostWrites } = channel;
  const calls = channel.calls.takeAll();
  const inFlight = isOrderly ? 0 : channel.sent;
  const lastChange = calls.slice(0, inFlight).findLastIndex(({ kind }) => kind !== 'read');
  if (lastChange >= 0) lostWrites.leftWithProxy();
  channel.stranding.proxyLost(calls, nowMs, isOrderly && channel.isAccepted);
  for (const [position, call] of calls.entries()) {
    if (position < inFlight && call.kind !== 'read') call.isInDoubt = true;
    if (call.isInDoubt && call.popName !== '' && lostWrites.proxy !== null)
      owner.popLost?.(shard, lostWrites.proxy, call.popName);
    const mayHaveBegun = channel.isAccepted && position < channel.sent;
    if (mayHaveBegun && position === 0 && !isOrderly) call.silences++;
    const isOvertaken = call.kind === 'read' && position < lastChange;
    if (!call.hasWaited) cancelWithdrawal(call);
    if (mayHaveBegun && call.dependsOnStart) call.replyIfDropped ??= positionUnknown(shard);
    const reply = isOvertaken ? notExecuted(shard) : finalReplyTo(channel, call, nowMs);
    // A shard that is retired never answers, and has no keys.
    const isInVain = shard >= channel.network.count && call.routedAt !== null;
    if (reply === null && isInVain && !call.isInDoubt && channel.calls.length === 0) {
      channel.turnBack(call);
    } else if (reply === null) channel.calls.push(call);
    else {
      call.answer(reply);
      owner.gaveUp(call);
    }
  }
}

/** Returns null when the call goes to another member. */
function finalReplyTo(
  { shard, stranding }: Channel,
  call: ForwardedCall,
  nowMs: number,
): string | null {
  const isLate = stranding.isLate(call, nowMs);
  if (!call.isInDoubt) {
    const isInVain = isLate || call.silences >= silencesMax;
    return call.replyIfDropped ?? (isInVain ? notExecuted(shard) : null);
  }
  const mayRetry = call.sequence > 0 && !isLate && nowMs - call.firstSentMs < retryWindowMs;
  return mayRetry ? null : outcomeUnknown(shard);
}
