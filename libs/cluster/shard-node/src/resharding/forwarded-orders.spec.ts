import { expect, it } from '@jest/globals';
import { ClusterError } from '@kiwi/admin-api';
import { withShard } from '@kiwi/sharding';
import type { ShardRecord } from '@kiwi/sharding';
import type { ShardPeers } from '../shard-peers.ts';
import { foundedMap } from '../testing/virtual-machines.ts';
import { executeOrder, ForwardedOrders } from './forwarded-orders.ts';
import type { ReshardOrder } from './resharding-calls.ts';
import type { ReshardingPort } from './resharding-routes.ts';

const record = foundedMap.shards[0] as ShardRecord;
const map = withShard(foundedMap, 0, { ...record, term: 1, leader: 2 });

function ordersTo(leader: (request: unknown) => unknown): ForwardedOrders {
  const callLeader = async (_shard: number, _call: unknown, request: unknown) => leader(request);
  const peers = { map, callLeader: callLeader as ShardPeers['callLeader'] };
  return new ForwardedOrders(peers);
}

function ordersAt(admin: ReshardingPort | null): ForwardedOrders {
  return ordersTo((order) => executeOrder(admin, order as ReshardOrder));
}

it('a lost answer leaves the outcome of a change open, but not that of a question', async () => {
  const orders = ordersTo(() => Promise.reject(new Error('it did not answer in time')));
  const open = { reason: 'indeterminate' };
  const failed = { reason: 'no_leader' };
  await expect(orders.start({ shards: 4 }, '')).rejects.toMatchObject(open);
  await expect(orders.stop('')).rejects.toMatchObject(open);
  await expect(orders.start({ shards: 4, dry_run: true }, '')).rejects.toMatchObject(failed);
  await expect(orders.progress()).rejects.toMatchObject(failed);
});

it('the errors of the leader keep their reason', async () => {
  await expect(ordersAt(null).stop('')).rejects.toMatchObject({ reason: 'no_leader' });
  const fail = () => Promise.reject(new ClusterError('indeterminate', 'repeat it'));
  const orders = ordersAt({ progress: fail, start: fail, stop: fail });
  await expect(orders.start({ shards: 4 }, '')).rejects.toMatchObject({ reason: 'indeterminate' });
});
