// The empty files `keys/<index>-<id>` say from which log entry on a key was in use.
import type { LogIndex } from '@kiwi/raft-core';
import type { BackupTarget } from '../backup-target.ts';
import { indexOfName, keyFolder, namePrefix } from '../format/names.ts';

async function changesIn(target: BackupTarget) {
  const names = (await target.list(keyFolder)).filter((name) => /^\d{15}-[0-9a-f]{16}$/.test(name));
  return names.map((name) => ({ index: indexOfName(name) ?? 0, id: name.slice(-16) }));
}

/** Call it before the present key encrypts any log or checkpoint. */
export async function recordKey(target: BackupTarget, nextIndex: LogIndex): Promise<void> {
  if (target.keys === undefined) return;
  const { id } = target.keys.current;
  const last = (await changesIn(target)).at(-1);
  if (last?.id === id) return;
  const index = Math.max(nextIndex, (last?.index ?? 0) + 1);
  await target.write(`${keyFolder}/${namePrefix(index)}-${id}`, Buffer.alloc(0));
}

/** The ids of the keys that the oldest checkpoint and all later files need, the newest first. */
export async function neededKeyIds(target: BackupTarget, oldestIndex: LogIndex): Promise<string[]> {
  const changes = await changesIn(target);
  const first = changes.findLastIndex(({ index }) => index <= oldestIndex);
  const ids = changes.slice(Math.max(0, first)).map(({ id }) => id);
  return [...new Set(ids.reverse())];
}
