import { isOutageError } from '@kiwi/redis-server';
import { textOf } from '@kiwi/resp-protocol';
import type { RawReply } from '@kiwi/resp-protocol';
import type { ChannelOwner } from './channel-owner.ts';
import type { ForwardedCall } from './forwarded-call.ts';

/** A silent member uses up most of a call's time. The next one still gets this much. */
const lastAttemptMs = 700;
/** A proxy knows better whether a call has run, so its own time-out may come first. */
const slackMs = 300;
/** A member that only moves or restarts is replaced within this time. */
const passingMs = 1_000;

type Owner = Pick<ChannelOwner<never>, 'hasClientLeft'>;

/**
 * Limits how long the calls of a channel wait, counted from their arrival. A proxy has time-outs of
 * its own, which tell an outage from much work. So the limit holds only between the loss of a proxy
 * and the next reply. All times are monotonic ms.
 */
export class Stranding {
  private readonly limits: { readonly requestTimeoutMs: number };
  private readonly owner: Owner;
  /** The first tick since calls wait without any reply. */
  private quietSinceMs: number | null = null;
  /** The first loss of a proxy since the last reply. */
  private lostMs: number | null = null;

  constructor(limits: { readonly requestTimeoutMs: number }, owner: Owner) {
    this.limits = limits;
    this.owner = owner;
  }

  get isLimiting(): boolean {
    return this.lostMs !== null;
  }

  /** A proxy has answered, or no call waits. */
  end(): void {
    this.quietSinceMs = this.lostMs = null;
  }

  /** Call it ten times a second while calls wait. */
  tick(nowMs: number): void {
    this.quietSinceMs ??= nowMs;
  }

  /** @param wasDismissed whether a member has served the channel, and has ended it in order */
  proxyLost(calls: readonly ForwardedCall[], nowMs: number, wasDismissed: boolean): void {
    if (wasDismissed) this.end();
    const earliestMs = nowMs - Math.max(0, this.limits.requestTimeoutMs - lastAttemptMs);
    const sinceMs = Math.max(this.quietSinceMs ?? nowMs, earliestMs);
    for (const call of calls) {
      if (this.lostMs === null) call.strandedSinceMs = call.hasWaited ? nowMs : sinceMs;
    }
    if (!wasDismissed) this.lostMs ??= nowMs;
  }

  /** Whether a call without a proxy must not go to another one. */
  isLate({ strandedSinceMs }: ForwardedCall, nowMs: number): boolean {
    if (this.lostMs === null) return false;
    if (this.owner.hasClientLeft === true && nowMs - this.lostMs >= passingMs) return true;
    return nowMs - (strandedSinceMs ?? nowMs) >= this.limits.requestTimeoutMs;
  }

  /** Whether a call must not even wait for the proxy that it has. */
  isOverdue(call: ForwardedCall, nowMs: number): boolean {
    return this.isLate(call, nowMs - slackMs);
  }

  /** Whether an error has taken so long that the calls behind it have no time left. */
  isTimeOut(error: RawReply, nowMs: number): boolean {
    const isLate = nowMs - (this.quietSinceMs ?? nowMs) >= passingMs;
    return isLate && isOutageError(textOf(error).slice(1));
  }
}
