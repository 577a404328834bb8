import { isWeaker } from '../sources/findings.ts';
import type { MergedSettings } from './merged-settings.ts';

const enabled = 'cluster.enabled';

/**
 * Makes a node with `cluster.members` or `cluster.join` a member. As standalone nodes, those of one
 * list would each serve their own data, and look healthy. So `cluster.enabled = false` counts only
 * if it was written with the list in mind. Call it before anything reads that setting.
 *
 * @param isRedisFile whether the file is a redis.conf, whose `cluster-enabled` is about sharding
 */
export function deriveClusterMode(merged: MergedSettings, isRedisFile: boolean): void {
  const list = listOfPeers(merged);
  if (list === null) return;
  merged.imply(enabled, true, list);
  if (merged.boolean(enabled) || !merged.sound(enabled)) return;
  const origin = merged.origin(enabled);
  const isOfRedis = isRedisFile && origin.kind === 'file';
  if (!isOfRedis && !isWeaker(origin, merged.origin(list))) return;
  merged.refuse(
    enabled,
    `true or no value, because ${list} is set (${merged.origin(list).label}); to run a ` +
      'standalone node, remove that list or pass --cluster-enabled=false',
  );
}

function listOfPeers(merged: MergedSettings): string | null {
  const members = 'cluster.members';
  const join = 'cluster.join';
  if (merged.list(members).length > 0) return members;
  // With an empty list, the node waits to be added.
  return merged.list(join).length > 0 || merged.origin(join).kind !== 'default' ? join : null;
}
