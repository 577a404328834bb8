import { rebuiltHardState } from '../core/rebuild-point.ts';
import type { RebuildPoint } from '../core/rebuild-point.ts';
import { RaftError } from '../errors.ts';
import type { LogStorage } from '../ports/log-storage.ts';

/**
 * Prepares the unused log of a member that has lost its data, which it opens and closes. Until the
 * log reaches the point, the member does not campaign, and supports no node from before the point.
 *
 * @param point the leader's `status`, read after its `changeMembership({ rebuild })` has resolved
 * @throws RaftError `RAFT_REJECTED` if the log was ever used, or `RAFT_INVALID_CONFIG`
 */
export async function prepareRebuild(storage: LogStorage, point: RebuildPoint): Promise<void> {
  for (const name of ['term', 'commitIndex'] as const) {
    if (Number.isSafeInteger(point[name]) && point[name] > 0) continue;
    const text = `the ${name} of a rebuild must be a whole number from 1, not ${point[name]}`;
    throw new RaftError('RAFT_INVALID_CONFIG', text);
  }
  const stored = await storage.open();
  try {
    if (stored.lastIndex > 0 || stored.hardState.term > 0) {
      throw new RaftError('RAFT_REJECTED', 'the log has been used; a rebuild needs an empty one');
    }
    const hardState = rebuiltHardState(point);
    await storage.write({ hardState, reset: null, truncateFrom: null, entries: [] });
  } finally {
    await storage.close();
  }
}
