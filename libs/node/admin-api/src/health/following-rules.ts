import type { Members } from './cluster-view.ts';
import type { Finding } from './finding.ts';

const dataMissing: Finding = {
  code: 'following_data_missing',
  severity: 'critical',
  what: 'The cluster lacks data of the Redis that it follows.',
  why: 'A takeover would lose them.',
  advice:
    'INFO replication has the reason (kiwi_master_link_fault). Remove it, and send REPLICAOF ' +
    'with the address again. See docs/operating/migration.md.',
};

const linkDown: Finding = {
  code: 'following_link_down',
  severity: 'warning',
  what: 'The cluster does not receive the writes of the Redis that it follows.',
  why: 'A takeover would lose the newest ones.',
  advice:
    'INFO replication shows a full copy in progress (master_sync_in_progress), or the reason ' +
    '(kiwi_master_link_fault).',
};

const keysLeftOut: Finding = {
  code: 'following_keys_left_out',
  severity: 'warning',
  what: 'The cluster follows a Redis without the keys of types that Kiwi lacks.',
  why: 'After a takeover, clients will not find them.',
  advice: 'INFO replication names them (kiwi_left_out). See docs/operating/migration.md.',
};

/** Whether the cluster could take over from the Redis that it follows. */
export function followingFindings({ members }: Members): readonly Finding[] {
  const reports = (name: string, value: number) =>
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
