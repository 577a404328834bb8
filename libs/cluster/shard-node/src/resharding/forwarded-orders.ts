import { ClusterError, clusterErrorReason } from '@kiwi/admin-api';
import { messageOf } from '@kiwi/kernel';
import { allShards } from '@kiwi/sharding';
import type { ReshardAnswer, ReshardProgress, ReshardRequest, SlotTable } from '@kiwi/sharding';
import type { ReshardOrder, ReshardResult } from '../control/resharding-messages.ts';
import { isUnknownCall } from '../control/shard-calls.ts';
import type { ShardPeers } from '../shard-peers.ts';
import { answerOf, nothingFor, ownersOf } from './assessment.ts';
import { shareOf } from './progress.ts';
import { checkedRequest } from './resharding-routes.ts';
import type { ReshardingPort } from './resharding-routes.ts';

const timeoutsMs = { progress: 2_500, start: 25_000, stop: 8_000 };

/** Passes the requests of operators to the leader of shard 0, so that any process answers them. */
export class ForwardedOrders implements ReshardingPort {
  readonly #peers: Pick<ShardPeers, 'callLeader' | 'map'>;
  readonly #known: { readonly table: SlotTable };

  constructor(peers: Pick<ShardPeers, 'callLeader' | 'map'>, known: { readonly table: SlotTable }) {
    this.#peers = peers;
    this.#known = known;
  }

  progress(): Promise<ReshardProgress> {
    return this.#progressAfter({ action: 'progress', body: null, client: '' });
  }

  stop(client: string): Promise<ReshardProgress> {
    return this.#progressAfter({ action: 'stop', body: null, client });
  }

  async start(request: ReshardRequest, client: string): Promise<ReshardAnswer> {
    const order = { action: 'start', body: request, client } as const;
    const answer = await this.#forward(order, request.dry_run !== true);
    if (answer !== null) return answer as ReshardAnswer;
    const message = 'The leader of shard 0 runs an earlier release. Upgrade all machines first.';
    const nothing = nothingFor(ownersOf(this.#known.table), request.shards);
    return answerOf({ ...nothing, refusals: [{ code: 'machines', message }] }, request);
  }

  async #progressAfter(order: ReshardOrder): Promise<ReshardProgress> {
    const progress = await this.#forward(order, order.action === 'stop');
    if (progress !== null) return progress as ReshardProgress;
    const { table } = this.#known;
    return { change: null, shards: allShards(table.count).map((one) => shareOf(table, one, null)) };
  }

  /** Resolves with null if the leader runs an earlier release. */
  async #forward(order: ReshardOrder, isChange: boolean): Promise<unknown> {
    const hasLeader = (this.#peers.map.shards[0]?.leader ?? null) !== null;
    let result: ReshardResult;
    try {
      result = await this.#peers.callLeader(0, 'reshard', order, timeoutsMs[order.action]);
    } catch (cause) {
      if (isUnknownCall(cause)) return null;
      const text = `shard 0, which conducts the change, does not answer: ${messageOf(cause)}`;
      if (!isChange || !hasLeader) throw new ClusterError('no_leader', text, { cause });
      throw new ClusterError('indeterminate', `${text}; repeat the request`, { cause });
    }
    const { body, error } = result;
    if (error === null) return body;
    throw new ClusterError(clusterErrorReason(error.reason) ?? 'refused', error.message);
  }
}

/** @param desk null unless this process leads shard 0 */
export async function executeOrder(
  desk: ReshardingPort | null,
  { action, body, client }: ReshardOrder,
): Promise<ReshardResult> {
  try {
    if (desk === null) throw new Error('its leader changes');
    if (action === 'progress') return { body: await desk.progress(), error: null };
    if (action === 'stop') return { body: await desk.stop(client), error: null };
    return { body: await desk.start(checkedRequest(body), client), error: null };
  } catch (error) {
    // The desk says so itself if it may have logged something.
    const { reason, message } =
      error instanceof ClusterError
        ? error
        : { reason: 'no_leader', message: `shard 0 cannot answer now: ${messageOf(error)}` };
    return { body: null, error: { reason, message } };
  }
}
