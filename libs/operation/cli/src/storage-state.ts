import type { ClusterView, MemberView } from './cluster-view.ts';
import { table } from './output.ts';

const mebibyte = 1024 * 1024;

/** A member with data on disk, as `kiwi status --json` shows it. Counts are since its start. */
export interface StorageState {
  /** `waiting_for_upgrade`: its budget is not in force, because a member runs an older release. */
  readonly state: 'on_disk' | 'waiting_for_upgrade';
  readonly budget_bytes: number;
  readonly data_bytes: number;
  readonly stored_bytes: number;
  /** The share of lookups that found their key in memory. It is null before the first one. */
  readonly hit_rate: number | null;
  readonly reads: number;
  readonly merge_backlog_bytes: number;
  readonly runs_per_stack: number;
}

/** Returns null for a member that keeps all data in memory, still loads them, or does not tell. */
export function storageStateOf({ metrics }: MemberView): StorageState | null {
  if (metrics?.has('kiwi_storage_on_disk') !== true) return null;
  if (metrics.get('kiwi_loading') === 1) return null;
  const figure = (name: string): number => metrics.get(`kiwi_storage_${name}`) ?? 0;
  const lookups = figure('hits_total') + figure('misses_total');
  return {
    state: figure('on_disk') === 1 ? 'on_disk' : 'waiting_for_upgrade',
    budget_bytes: figure('budget_bytes'),
    data_bytes: figure('data_bytes'),
    stored_bytes: figure('stored_bytes'),
    hit_rate: lookups === 0 ? null : figure('hits_total') / lookups,
    reads: figure('reads_total'),
    merge_backlog_bytes: figure('merge_backlog_bytes'),
    runs_per_stack: figure('runs_per_stack'),
  };
}

/** A table of the members with data on disk. It is null if there are none. */
export function storageTable({ members }: ClusterView): string | null {
  const rows = members.flatMap((one) => {
    const storage = storageStateOf(one);
    return storage === null ? [] : [[String(one.member.node_id), ...cellsOf(storage)]];
  });
  const heading = ['ID', 'STORAGE', 'BUDGET', 'DATA', 'ON DISK', 'HIT RATE', 'READS', 'TO MERGE'];
  return rows.length === 0 ? null : table([heading, ...rows]);
}

function cellsOf(storage: StorageState): string[] {
  return [
    storage.state.replaceAll('_', ' '),
    ...[storage.budget_bytes, storage.data_bytes, storage.stored_bytes].map(sizeOf),
    storage.hit_rate === null ? '-' : `${Math.round(storage.hit_rate * 100)} %`,
    String(storage.reads),
    sizeOf(storage.merge_backlog_bytes),
  ];
}

const sizeOf = (bytes: number): string => `${Math.round(bytes / mebibyte)} MiB`;
