import { clusterStatus } from '../../cluster/leader-watch.mjs';
import { pause } from '../common/program.mjs';

const joinTimeoutMs = 600_000;

/** The flags of a new node that asks the leader to add it. */
export function joinFlags(id, port, leaderPort, directory) {
  return [
    ...[`--port=${port}`, '--cluster-enabled=true', `--cluster-node-id=${id}`],
    ...[`--cluster-data-dir=${directory}`, `--cluster-join=127.0.0.1:${leaderPort}`],
  ];
}

/** Waits until a new node votes and has applied what the leader had committed then. */
export async function caughtUp(id, port, leaderPort, begin) {
  let target = null;
  while (performance.now() - begin < joinTimeoutMs) {
    await pause(50);
    if (target === null) {
      const members = await json(leaderPort, '/cluster/members');
      if (members?.find((member) => member.node_id === id)?.role !== 'voter') continue;
      target = (await clusterStatus(leaderPort))?.commit_index ?? null;
    }
    const status = await clusterStatus(port);
    if (target !== null && status !== null && status.last_applied >= target) return;
  }
  throw new Error(`Node ${id} has not caught up within ${joinTimeoutMs / 1000} s.`);
}

export async function leave(id, leaderPort) {
  const body = JSON.stringify({ node_id: id });
  const headers = { 'content-type': 'application/json' };
  const url = `http://127.0.0.1:${leaderPort}/cluster/leave`;
  const response = await fetch(url, { method: 'POST', headers, body });
  if (!response.ok) throw new Error(`Node ${id} could not leave: ${await response.text()}`);
}

async function json(port, path) {
  try {
    const response = await fetch(`http://127.0.0.1:${port}${path}`);
    return response.ok ? await response.json() : null;
  } catch {
    return null;
  }
}
