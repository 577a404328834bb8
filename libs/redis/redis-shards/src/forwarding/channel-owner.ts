import type { Publisher } from '@kiwi/redis-server';
import type { Fence } from '@kiwi/state-machine';
import type { ForwardedCall } from './forwarded-call.ts';

/** The client's side of a channel. */
export interface ChannelOwner<Channel> {
  /** Increases whenever `stateFor` may have changed. */
  readonly stateVersion: number;
  readonly publisher?: Publisher;
  /** Whether nobody waits for the replies. The client may send the calls again elsewhere. */
  readonly hasClientLeft?: boolean;
  /** The request that brings a proxy up to date. */
  stateFor(shard: number): string;
  /** The requests that give a new proxy the client's subscriptions. */
  subscriptionsFor(shard: number): readonly Buffer[];
  /** Whether the client needs a proxy even while it sends nothing. */
  needsProxy(shard: number): boolean;
  notice(shard: number, notice: string): void;
  /** Calls may have got their replies. */
  progressed(channel: Channel): void;
  /** A proxy is gone, with everything that it watched and tracked. */
  proxyLost(shard: number): void;
  /** The pop with this name may have taken elements. `proxy` is null if it is not lost itself. */
  popLost?(shard: number, proxy: Fence | null, name: string): void;
  /** A pop has its reply. `settle` hears whether the client gets it. */
  popAnswered?(settle: (isSent: boolean) => void): void;
  /** The call has not run, and must be routed again. */
  turnedBack?(shard: number, call: ForwardedCall): void;
  /** The channel has answered a call itself, because no proxy has. */
  gaveUp(call: ForwardedCall): void;
}
