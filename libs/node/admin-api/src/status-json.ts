import type { Condition, MemberStatus, NodeStatus } from './admin-port.ts';

/** One member in the JSON of `GET /cluster/members`. */
export function memberJson(member: MemberStatus) {
  return {
    node_id: member.nodeId,
    address: member.address,
    role: member.role,
    health: member.health,
    last_contact_ms: rounded(member.lastContactMs),
    match_index: member.matchIndex,
    round_trip_ms: rounded(member.roundTripMs),
    is_leader: member.isLeader,
    is_self: member.isSelf,
    ...(member.isRebuilding === true && { is_rebuilding: true }),
    ...(member.standby && { is_standby: true, lag_seconds: seconds(member.standby.lagMs) }),
  };
}

/** The JSON of `GET /cluster/status`. */
export function statusJson(status: NodeStatus, members: readonly MemberStatus[]) {
  const { shard } = status;
  return {
    node_id: status.nodeId,
    address: status.address,
    version: status.version,
    mode: status.mode,
    ...(shard && { shard: { index: shard.index, count: shard.count, machine: shard.machine } }),
    role: snakeCase(status.role),
    term: status.term,
    leader_id: status.leaderId,
    leader_address: status.leaderAddress,
    commit_index: status.commitIndex,
    last_applied: status.lastApplied,
    last_index: status.lastIndex,
    ...(status.lastTerm !== undefined && { last_term: status.lastTerm }),
    uptime_ms: Math.round(status.uptimeMs),
    members: members.map(memberJson),
    ...(Boolean(status.removedIds?.length) && { removed_ids: status.removedIds }),
    ...(status.rebuild !== undefined && { rebuild: status.rebuild }),
    ...(status.waiting !== undefined && { waiting: status.waiting }),
    ...(status.foreignPeers !== undefined && { other_cluster: status.foreignPeers }),
    ...(status.forks !== undefined && {
      forks: status.forks.map(({ nodeId, index }) => ({ node_id: nodeId, index })),
    }),
    ...(status.bootstrapsAlone === true && { bootstraps_alone: true }),
    ...(Boolean(status.upgradeHeldSinceMs) && { upgrade_held_since_ms: status.upgradeHeldSinceMs }),
    ...(status.damage !== undefined && { damage: status.damage }),
    ...(status.diskShortage !== undefined && { disk_shortage: status.diskShortage }),
    ...(status.memoryShortage !== undefined && { memory_shortage: status.memoryShortage }),
    ...(status.checkpointFailures && { checkpoint_failures: status.checkpointFailures }),
    ...(status.leaderPreference !== undefined && { leader_preference: status.leaderPreference }),
    ...(status.lookups !== undefined && { lookups: status.lookups }),
    ...(status.indexes !== undefined && {
      indexes: status.indexes.map(
        ({ name, state, progress, documents, failures, bytes, fault }) => ({
          name,
          state,
          backfill_ratio: progress,
          documents,
          unindexed_documents: failures,
          bytes,
          fault,
        }),
      ),
    }),
    ...(status.differences !== undefined && {
      differences: status.differences.map(({ nodeId, area, index, isOutvoted }) => ({
        node_id: nodeId,
        area,
        index,
        is_outvoted: isOutvoted,
      })),
    }),
  };
}

/** For a caller without a login, indexes have numbers. A fault may quote a definition or a key. */
export function withoutIndexNames({ indexes = [], ...status }: NodeStatus): NodeStatus {
  const fault = 'Log in to see the reason.';
  return {
    ...status,
    indexes: indexes.map((one, i) => ({ ...one, name: `#${i + 1}`, fault: one.fault && fault })),
  };
}

/** The JSON of `GET /readyz`, and with other words that of `GET /healthz`. */
export function readinessJson(condition: Condition, good = 'ready', bad = 'not_ready') {
  const { ok, reason, loading, warnings = [] } = condition;
  return {
    status: loading === undefined ? (ok ? good : bad) : 'loading',
    ...(!ok && { reason: reason ?? 'unknown' }),
    ...(loading !== undefined && {
      loaded_bytes: loading.loadedBytes,
      total_bytes: loading.totalBytes,
    }),
    ...(warnings.length > 0 && { warnings }),
  };
}

function snakeCase(word: string): string {
  return word.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}

/** Rounds to microseconds, because round trips cannot be measured more precisely. */
function rounded(ms: number | null): number | null {
  return ms === null ? null : Math.round(ms * 1000) / 1000;
}

function seconds(ms: number | null): number | null {
  return ms === null ? null : Math.round(ms) / 1000;
}
