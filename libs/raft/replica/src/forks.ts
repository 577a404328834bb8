import { onAbort } from './abort.ts';
import { ReplicaError } from './errors.ts';
import type { Parts } from './parts.ts';
import { memberIdOf } from './members/node-id.ts';

/**
 * Reports a member that has committed other entries than this one. The side with a quorum goes on.
 * A member on the other side stops and keeps its files, which may hold the only copy of a write.
 */
export function watchForks({ node, settings, life }: Parts): void {
  const reported = new Set<string>();
  let isStopping = false;
  node.on('fork', ({ peer, index, isLeader }) => {
    const text = `${memberIdOf(peer)} has another history from entry ${index} on, because old copies of directories have elected a leader`;
    if (!reported.has(peer)) settings.warn(text);
    reported.add(peer);
    if (!isLeader || node.leader !== null || isStopping) return;
    isStopping = true;
    const error = new ReplicaError('REPLICA_DIVERGED', `${text}; this directory is unchanged`);
    // Its greetings tell the others meanwhile.
    const stop = () => void life.stop(error);
    onAbort(life.signal, settings.world.clock.schedule(settings.electionTimeoutMs, stop));
  });
}
