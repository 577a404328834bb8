import { describeProcesses, setsPassword } from '@kiwi/redis-server';
import type { ShardPeers } from './shard-peers.ts';

/** Repeats a successful CONFIG SET in all processes. Resolves with an error line or null. */
export async function spreadParameters(
  peers: ShardPeers,
  args: readonly string[],
): Promise<string | null> {
  const { processes, processNames, own } = peers;
  const results = await Promise.allSettled(
    processes.map((one) => peers.call(one, 'setParameters', args)),
  );
  const missed = processNames.filter((_, i) => results[i]?.status === 'rejected');
  // A silent machine may still serve clients, and would admit them without the new password.
  if (missed.length > 0 && setsPassword(args)) {
    return `INDETERMINATE No confirmation came from ${describeProcesses(missed)}. The others have the new password`;
  }
  const local = missed.find(({ machine }) => machine === own.id);
  if (local === undefined) return null;
  return `INDETERMINATE The process of shard ${local.shard} did not confirm the change; repeat it`;
}
