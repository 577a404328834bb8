import { ClusterError, clusterErrorReason } from '@kiwi/admin-api';
import { messageOf } from '@kiwi/kernel';
import type { ReshardAnswer, ReshardProgress, ReshardRequest } from '@kiwi/sharding';
import type { ShardPeers } from '../shard-peers.ts';
import { reshard } from './resharding-calls.ts';
import type { ReshardOrder, ReshardResult } from './resharding-calls.ts';
import { checkedRequest } from './resharding-routes.ts';
import type { ReshardingPort } from './resharding-routes.ts';

const timeoutsMs = { progress: 2_500, start: 25_000, stop: 8_000 };

/** Passes the requests of operators to the leader of shard 0, so that any process answers them. */
export class ForwardedOrders implements ReshardingPort {
  readonly #peers: Pick<ShardPeers, 'callLeader' | 'map'>;

  constructor(peers: Pick<ShardPeers, 'callLeader' | 'map'>) {
    this.#peers = peers;
  }

  progress(): Promise<ReshardProgress> {
    return this.#forward({ action: 'progress', body: null, client: '' }, false);
  }

  stop(client: string): Promise<ReshardProgress> {
    return this.#forward({ action: 'stop', body: null, client }, true);
  }

  start(request: ReshardRequest, client: string): Promise<ReshardAnswer> {
    return this.#forward({ action: 'start', body: request, client }, request.dry_run !== true);
  }

  async #forward<Body>(order: ReshardOrder, isChange: boolean): Promise<Body> {
    const hasLeader = (this.#peers.map.shards[0]?.leader ?? null) !== null;
    let result: ReshardResult;
    try {
      result = await this.#peers.callLeader(0, reshard, order, timeoutsMs[order.action]);
    } catch (cause) {
      const text = `shard 0, which coordinates the change, does not answer: ${messageOf(cause)}`;
      if (!isChange || !hasLeader) throw new ClusterError('no_leader', text, { cause });
      throw new ClusterError('indeterminate', `${text}; repeat the request`, { cause });
    }
    const { body, error } = result;
    if (error === null) return body as Body;
    throw new ClusterError(clusterErrorReason(error.reason) ?? 'refused', error.message);
  }
}

/** @param admin null unless this process leads shard 0 */
export async function executeOrder(
  admin: ReshardingPort | null,
  { action, body, client }: ReshardOrder,
): Promise<ReshardResult> {
  try {
    if (admin === null) throw new Error('its leader changes');
    if (action === 'progress') return { body: await admin.progress(), error: null };
    if (action === 'stop') return { body: await admin.stop(client), error: null };
    return { body: await admin.start(checkedRequest(body), client), error: null };
  } catch (error) {
    // The admin API says so itself if it may have logged something.
    const { reason, message } =
      error instanceof ClusterError
        ? error
        : { reason: 'no_leader', message: `shard 0 cannot answer now: ${messageOf(error)}` };
    return { body: null, error: { reason, message } };
  }
}
