import { integer, message, oneOf, orNull, repeated, rpc } from '@kiwi/rpc';
import type { RebalancingStep } from '@kiwi/sharding';
import { clusterMap, shardMember } from './map-messages.ts';

export const stepTimeoutMs = 15_000;

/** The leader of a shard changes its members. It fails with the reason if the step has to wait. */
export const takeStep = rpc(
  'takeStep',
  message<RebalancingStep>({
    shard: integer,
    type: oneOf('add', 'promote', 'demote', 'remove', 'switch'),
    member: integer,
    replaced: orNull(integer),
    basis: repeated(shardMember),
  }),
  clusterMap,
);
