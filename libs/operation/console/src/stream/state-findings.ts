import { examineMember } from '@kiwi/admin-api/health';
import type { Readiness } from '@kiwi/admin-api/health';
import type { NodeState } from '../browser/console-data.ts';

/** What a node knows of its readiness without asking the leader. */
export function readinessOf(
  state: Pick<NodeState, 'loading' | 'suspended' | 'warnings'>,
): Readiness {
  const { loading, suspended, warnings } = state;
  const reason = loading ? 'it is loading its data' : suspended;
  return reason === null
    ? { status: 'ready', warnings }
    : { status: 'not_ready', reason, warnings };
}

/** Applies the rules of health to the figures of a node that sends no findings, such as 1.0. */
export function withFindings(
  state: NodeState | null,
  id: number,
  address: string,
): NodeState | null {
  if (state === null || Array.isArray(state.findings)) return state;
  const figures = {
    kiwi_loading: Number(state.loading),
    kiwi_disk_used_bytes: state.diskUsedBytes ?? 0,
    kiwi_disk_bytes: state.diskBytes ?? 0,
    kiwi_keyspace_bytes: state.memoryBytes,
    kiwi_keyspace_max_bytes: state.memoryBytesMax ?? 0,
    ...(state.storage && { kiwi_storage_on_disk: Number(state.storage.isOnDisk) }),
  };
  const unknown = { role: 'unknown', health: 'unknown', last_contact_ms: null, match_index: null };
  const member = { ...unknown, node_id: id, address, is_leader: false };
  const metrics = new Map(Object.entries(figures));
  const view = { member, status: null, readiness: readinessOf(state), metrics, refusal: null };
  // No rule about these figures depends on the time.
  return { ...state, findings: examineMember(view, 0) };
}
