import type { ServerEnvironment } from '@kiwi/redis-server';
import { typeOf } from '@kiwi/resp-protocol';
import type { Fence } from '@kiwi/state-machine';
import { encodeRequest, proxyRequest } from '../proxy/proxy-protocol.ts';
import type { ShardNetwork } from '../shard-network.ts';
import { ForwardedCall } from './forwarded-call.ts';
import { ShardChannel } from './shard-channel.ts';
import type { ChannelOwner } from './channel-owner.ts';

const retryMs = 1_000;

const ignore = (): void => undefined;
const nobody: ChannelOwner<ShardChannel> = {
  stateVersion: 0,
  stateFor: () => '',
  subscriptionsFor: () => [],
  needsProxy: () => false,
  notice: ignore,
  progressed: ignore,
  proxyLost: ignore,
  gaveUp: ignore,
};

/**
 * Returns what a forwarded pop has taken, after its proxy was lost or its client has left. Only
 * this process knows that the client never got the reply. A lost proxy is fenced first, so the pop
 * takes nothing later. It has a channel of its own, because it must go on without the client.
 */
export function putBackLostPop(
  shard: number,
  proxy: Fence | null,
  name: string,
  network: ShardNetwork,
  environment: Pick<ServerEnvironment, 'clock' | 'random'>,
): void {
  const channel = new ShardChannel(shard, network, nobody, environment);
  if (proxy !== null) channel.lostWrites.add(proxy);
  const ask = (): void => {
    // It may be repeated like a read, because only the first one finds the elements.
    const call = new ForwardedCall('read', encodeRequest(proxyRequest.putBack, name));
    call.onReply = (reply) => {
      if (typeOf(reply) !== '-' || shard >= network.count) channel.close();
      else environment.clock.schedule(retryMs, ask);
    };
    channel.send(call);
  };
  ask();
}
