import assert from 'node:assert/strict';
import { join } from 'node:path';
import { decodeCheckpointMeta, encodeCheckpointMeta } from '@kiwi/checkpoint';
import type { CheckpointMeta } from '@kiwi/checkpoint';
import { dataFiles } from '@kiwi/data-directory';
import { agedHeader } from '@kiwi/keyspace/testing';
import type { Ages } from '../plan/ages.ts';
import { ageCheckpoint, agedSnapshot, ageLog } from './aged-files.ts';

/**
 * Raises the counters in the directory of a stopped member, whose checkpoint covers its whole log.
 * It works on a real disk too.
 * @param ageState raises counters of the replicated state
 */
export function ageDirectory(
  world: Parameters<typeof ageCheckpoint>[0],
  directory: string,
  ages: Ages,
  ageState = (meta: CheckpointMeta) => meta,
): Promise<void> {
  return ageCheckpoint(world, join(directory, dataFiles.checkpoint), ages, async (current) => {
    const stored = decodeCheckpointMeta(current.meta);
    const young = stored.withLists(new Map());
    const snapshot = agedSnapshot(young.snapshot, ages);
    const { record, lists } = encodeCheckpointMeta({ ...ageState(young), snapshot });
    // A password puts `default` into a page, which stays as it is.
    const others = [...stored.paged, ...lists.keys()].filter((list) => list !== 'users');
    assert(others.length === 0, 'the aging cannot rewrite lists in pages');
    await ageLog(world.disk, join(directory, dataFiles.log), snapshot, ages);
    return { meta: record, header: await agedHeader(current.header, ages) };
  });
}
