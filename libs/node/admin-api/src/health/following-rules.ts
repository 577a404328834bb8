import type { Members } from './cluster-view.ts';
import type { Finding } from './finding.ts';
import type { MetricName } from './metrics.ts';

const dataMissing: Finding = {
  code: 'following_data_missing',
  severity: 'critical',
  what: 'The cluster is missing data from the Redis that it replicates from.',
  why: 'Cutting over now would lose that data.',
  advice:
    'See kiwi_master_link_fault in INFO replication. Fix the cause, and repeat REPLICAOF with ' +
    'the address of Redis. See docs/operating/migration.md.',
};

const linkDown: Finding = {
  code: 'following_link_down',
  severity: 'warning',
  what: 'The replication link to Redis is down.',
  why: 'Cutting over now would lose the latest writes.',
  advice:
    'Check INFO replication for a full sync in progress (master_sync_in_progress) or an error ' +
    '(kiwi_master_link_fault).',
};

const keysLeftOut: Finding = {
  code: 'following_keys_left_out',
  severity: 'warning',
  what: 'Replication from Redis has skipped keys of unsupported types.',
  why: 'They will be missing after the cutover.',
  advice: 'See kiwi_left_out in INFO replication, and docs/operating/migration.md.',
};

/** Whether the cluster could take over from the Redis that it follows. */
export function followingFindings({ members }: Members): readonly Finding[] {
  const reports = (name: MetricName, value: number) =>
    members.some(({ metrics }) => metrics?.get(name) === value);
  if (reports('kiwi_following_data_missing', 1)) return [dataMissing];
  const hasLeftOut = members.some(
    ({ metrics }) => (metrics?.get('kiwi_following_left_out_keys') ?? 0) > 0,
  );
  return [
    ...(reports('kiwi_following_link_up', 0) ? [linkDown] : []),
    ...(hasLeftOut ? [keysLeftOut] : []),
  ];
}
