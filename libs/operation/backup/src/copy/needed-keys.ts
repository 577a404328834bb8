import type { BackupTarget } from '../backup-target.ts';
import { neededKeyIds } from '../encryption/key-history.ts';
import { PagedReader } from '../restore/backup-reader.ts';

export interface NeededKeys {
  /** With encryption: the keys that its files need, each with its position in the file, or 0. */
  readonly keys?: readonly { readonly id: string; readonly position: number }[];
}

export async function neededKeys(target: BackupTarget): Promise<NeededKeys> {
  if (target.keys === undefined) return {};
  const { checkpoints, unlisted } = await PagedReader.open(target, {}, false, 1);
  const oldestIndex = unlisted.length === 0 ? (checkpoints[0]?.index ?? 0) : 0;
  const known = target.keys.all.map(({ id }) => id);
  const ids = await neededKeyIds(target, oldestIndex);
  return { keys: ids.map((id) => ({ id, position: known.indexOf(id) + 1 })) };
}
