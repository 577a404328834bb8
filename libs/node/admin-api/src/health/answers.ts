import type { NameTrouble } from '@kiwi/kernel/names';

/** A member as `GET /cluster/status` describes it. */
export interface Member {
  readonly node_id: number;
  readonly address: string;
  readonly role: string;
  readonly health: string;
  readonly last_contact_ms: number | null;
  readonly match_index: number | null;
  readonly is_leader: boolean;
  readonly is_rebuilding?: boolean;
  readonly is_standby?: boolean;
  /** The leader tells it for a standby. */
  readonly lag_seconds?: number | null;
}

export interface NodeStatus {
  readonly node_id: number;
  readonly address: string;
  readonly version: string;
  readonly mode: string;
  /** Only a cluster with shards reports it. */
  readonly shard?: { readonly index: number; readonly count: number; readonly machine: number };
  readonly role: string;
  readonly term: number;
  readonly leader_id: number | null;
  readonly leader_address: string | null;
  readonly last_applied: number;
  readonly last_index: number;
  readonly last_term?: number;
  readonly uptime_ms: number;
  readonly members: readonly Member[];
  readonly removed_ids?: readonly number[];
  readonly rebuild?: { readonly reason: string; readonly obstacle: string | null };
  readonly waiting?: string;
  readonly other_cluster?: readonly number[];
  readonly forks?: readonly { readonly node_id: number; readonly index: number }[];
  readonly bootstraps_alone?: boolean;
  readonly upgrade_held_since_ms?: number;
  readonly differences?: readonly Difference[];
  readonly damage?: { readonly error: string; readonly obstacle: string | null };
  readonly disk_shortage?: string;
  readonly memory_shortage?: string;
  readonly checkpoint_failures?: { readonly count: number; readonly error: string };
  readonly leader_preference?: {
    readonly preferred: readonly number[];
    readonly obstacle: string | null;
  };
  readonly lookups?: readonly NameTrouble[];
  readonly indexes?: readonly IndexState[];
}

/** A search index on one member. */
export interface IndexState {
  readonly name: string;
  readonly state: string;
  readonly backfill_ratio: number;
  readonly documents: number;
  readonly unindexed_documents: number;
  readonly bytes: number;
  readonly fault: string | null;
}

/** A member whose data differs from the others'. */
export interface Difference {
  readonly node_id: number;
  readonly area: string;
  readonly is_outvoted: boolean;
}

export interface Readiness {
  readonly status: string;
  readonly reason?: string;
  readonly warnings?: readonly string[];
}

/** The values of `GET /metrics` by name. */
export type Metrics = ReadonlyMap<string, number>;

/** Sums the values of each metric over its labels. Feeds and certificate faults keep them. */
export function metricsOf(
  series: Iterable<readonly [name: string, labels: string, value: number]>,
): Metrics {
  const sums = new Map<string, number>();
  for (const [name, labels, value] of series) {
    const key = /^kiwi_(feed_|certificate_(refused|kept))/.test(name) ? name + labels : name;
    sums.set(key, (sums.get(key) ?? 0) + value);
  }
  return sums;
}
