import { join } from 'node:path';
import { folderPrefixes } from '@kiwi/data-directory';
import type { Disk } from '@kiwi/data-directory';
import type { Logger } from '@kiwi/kernel';
import type { RaftNode } from '@kiwi/raft-core';

interface RecoveringNode {
  readonly configuration: { readonly dataDirectory: string };
  readonly world: { readonly disk: Disk };
  readonly logger: Logger;
}

/** A folder that an operator has renamed does not match, and stays. */
const namePattern = new RegExp(`^${folderPrefixes.damaged}\\d{4}-[\\dT-]{18}Z$`);

/** The name of the folder for the data that a recovery moves aside. Names sort by their time. */
export function damagedFolderName(unixMs: number): string {
  return folderPrefixes.damaged + new Date(unixMs).toISOString().replaceAll(/[:.]/g, '-');
}

/**
 * Deletes the folders of earlier recoveries when this one is complete: the node votes again, and
 * has applied all that the cluster has committed. Until then, any of them may be needed if the
 * other members fail. The newest stays as evidence.
 */
export function pruneAfterRecovery(
  raft: Pick<RaftNode, 'on' | 'readIndex' | 'status'>,
  { configuration: { dataDirectory }, world: { disk }, logger }: RecoveringNode,
): void {
  const isVoter = (): boolean => {
    const { id, membership } = raft.status;
    return membership.members.some((member) => member.id === id && member.role === 'voter');
  };
  let isDone = false;
  const attempt = async (): Promise<void> => {
    if (isDone || !isVoter()) return;
    // While it catches up, the node passes through old memberships in which it was a voter.
    const point = await raft.readIndex().catch(() => null);
    if (isDone || point === null || !isVoter()) return;
    isDone = true;
    const names = (await disk.list(dataDirectory)).filter((name) => namePattern.test(name));
    for (const name of names.sort().slice(0, -1)) {
      await disk.removeAll(join(dataDirectory, name));
      logger.info('damaged_data_deleted', { path: join(dataDirectory, name) });
    }
  };
  const look = () => void attempt().catch((error) => logger.warn('damaged_data_kept', { error }));
  raft.on('membership', look);
  raft.on('leader', look);
}
