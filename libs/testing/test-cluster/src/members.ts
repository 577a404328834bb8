export interface ClusterStatus {
  readonly node_id: number;
  readonly version: string;
  readonly role: string;
  readonly term: number;
  readonly leader_id: number | null;
  readonly commit_index: number;
  readonly last_applied: number;
}

/** The flags of member `id`, counted from 1. Each has its own folder in `directory`. */
export function memberFlags(id: number, ports: readonly number[], directory: string): string[] {
  return [
    '--cluster-enabled=true',
    `--cluster-node-id=${id}`,
    `--cluster-members=${ports.map((port, i) => `${i + 1}:127.0.0.1:${port}`).join()}`,
    `--cluster-data-dir=${directory}`,
  ];
}

/** What a node reports, or null when it does not answer within a second. */
export async function clusterStatus(port: number): Promise<ClusterStatus | null> {
  const request = { signal: AbortSignal.timeout(1_000), headers: { connection: 'close' } };
  return fetch(`http://127.0.0.1:${port}/cluster/status`, request)
    .then((response) => (response.ok ? (response.json() as Promise<ClusterStatus>) : null))
    .catch(() => null);
}

/** The leader that a majority follows in its term. A deposed one may still claim to lead. */
export async function findLeader(ports: readonly number[]): Promise<ClusterStatus | null> {
  const answers = (await Promise.all(ports.map(clusterStatus))).filter((one) => one !== null);
  const [leader] = answers.filter(({ role }) => role === 'leader').sort((a, b) => b.term - a.term);
  if (leader === undefined) return null;
  const agreeing = answers.filter((a) => a.leader_id === leader.node_id && a.term === leader.term);
  return agreeing.length * 2 > ports.length ? leader : null;
}
