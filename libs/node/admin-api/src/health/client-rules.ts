import type { Members } from './cluster-view.ts';
import type { Finding } from './finding.ts';
import { namesOf, warning } from './finding.ts';

/** Whether a library behaves differently than it would with a single Redis. */
export function discoveryFinding({ members }: Members): Finding | null {
  const serving = members.filter(
    ({ metrics }) => (metrics?.get('kiwi_cluster_detecting_clients') ?? 0) > 0,
  );
  if (serving.length === 0) return null;
  return warning(
    'cluster_detected',
    `${namesOf(serving)} can look like a Redis Cluster to connected rueidis or valkey-go clients.`,
    'They then reject cross-slot commands, and applications may change their key names.',
    'If these applications were migrated from a standalone Redis, set ' +
      'server.cluster_discovery = false and restart them. See docs/using/clients.md.',
  );
}
